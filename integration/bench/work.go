//go:build linux

package main

import (
	"cmp"
	"encoding/json"
	"fmt"
	"path/filepath"
	"strings"

	"github.com/erwik/erwik/internal/api"
)

const (
	ownTasks = 20

	workMethod = "Wikis of 2,260 and 22,600 short pages, each page with an open task. In both, one user has saved 20 of the pages, " +
		"whose tasks mention that user. One client asks for that user's *My work*."
)

func (b *bench) work() error {
	var sides []func() (result, error)
	for _, pages := range []int{22_600, 2_260} {
		name := fmt.Sprint("work-", pages)
		folder := filepath.Join(b.dir, name+"-input")
		for i := range pages - ownTasks {
			if err := writeFile(filepath.Join(folder, pageName(i)+".md"), fmt.Sprintf("- [ ] @u%d does job %d\n", i%100, i)); err != nil {
				return err
			}
		}
		node, err := b.nodeWith(name, folder)
		if err != nil {
			return err
		}
		defer node.stop()
		token, err := b.operatorOf(node, name).addUserWithTasks()
		if err != nil {
			return err
		}
		node.rest()
		sides = append(sides, b.loading(node, 1, func(_, _ int, buf []byte) []byte {
			return fmt.Appendf(buf, "GET /-/work HTTP/1.1\r\nHost: localhost\r\nAuthorization: Bearer %s\r\n\r\n", token)
		}))
	}
	large, small, err := b.alternate(sides[0], sides[1])
	if err != nil {
		return err
	}
	b.add(row{"*My work* with 22,600 pages, median", ms(large.p50), "ms", "2,260 pages", ms(small.p50), atMost(2)})
	return nil
}

// addUserWithTasks returns the user's token.
func (o *operator) addUserWithTasks() (string, error) {
	o.send("POST", "users", `{"name": "ann", "role": "editor"}`)
	var token api.Token
	err := json.Unmarshal(o.send("POST", "users/ann/tokens", "{}"), &token)
	ann := operator{o.address, token.Secret, cmp.Or(o.err, err)}
	for i := range ownTasks {
		ann.send("PUT", fmt.Sprintf("pages/f%d/own", i), `{"text": "- [ ] @ann does it"}`)
	}
	if listed := strings.Count(string(ann.send("GET", "tasks", "")), "@ann"); listed != ownTasks {
		return "", cmp.Or(ann.err, fmt.Errorf("%d tasks are listed, want %d", listed, ownTasks))
	}
	return token.Secret, nil
}
