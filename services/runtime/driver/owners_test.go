package driver

import (
	"fmt"
	"testing"
)

func TestUserOfAnImage(t *testing.T) {
	files := map[string]string{
		"/etc/passwd": "root:x:0:0::/root:/bin/sh\nshort:x\nnode:x:1000:1001::/home/node:/bin/sh\n",
		"/etc/group":  "staff:x:50:node\n",
	}
	for user, want := range map[string]string{
		"1234":       "{1234 0}",
		"1234:5":     "{1234 5}",
		"node":       "{1000 1001}",
		"node:staff": "{1000 50}",
		"short":      `/etc/passwd of the image lacks "short"`,
		"7:nobody":   `/etc/group of the image lacks "nobody"`,
	} {
		owner, err := parseUser(user, func(file string) (string, error) { return files[file], nil })
		got := fmt.Sprint(owner)
		if err != nil {
			got = err.Error()
		}
		if got != want {
			t.Errorf("%s: got %s, want %s", user, got, want)
		}
	}
}
