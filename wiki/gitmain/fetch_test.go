package gitmain

import (
	"fmt"
	"strings"
	"testing"
)

// A thin pack must not bring back an object that it has used as a base: git index-pack would meet it twice.
func TestPullAfterARevert(t *testing.T) {
	t.Parallel()
	w := newWiki(t)
	text := strings.Repeat("a line that stays\n", 30)
	for i, ending := range []string{"", "kept\n", "a mistake\n", "kept\n"} {
		w.save("Home", text+ending)
		w.clone(fmt.Sprint(i))
	}
	for _, clone := range []string{"0", "1", "2"} {
		w.git(clone, "-c", "fetch.unpackLimit=1", "pull", "-q")
		w.git(clone, "fsck", "--full")
		if got := w.read(clone, "Home.md"); got != text+"kept\n" {
			t.Errorf("clone %s has %q", clone, got)
		}
	}
}
