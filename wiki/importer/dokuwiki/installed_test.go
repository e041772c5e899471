package dokuwiki

import (
	"slices"
	"strings"
	"testing"
)

func TestInstallations(t *testing.T) {
	for _, c := range []struct{ held, others string }{
		{"a/w/doku.php a/w/VERSION a/w/lib/x/README.md", "a/Note.md a/wiki.php"},
		{"doku.php feed.php inc/a.php conf/local.php data/cache/a", "Note.md notes/a.php"},
		{"w/conf/acl.auth.php w/conf/local.php w/data/pages/a.txt", "w/Note.md conf/a"},
		{"w/data/pages/a.txt w/data/meta/a.changes w/data/x.png w/conf/local.php", "w/Note.md"},
		{"meta/d/pages/a.txt meta/d/attic/a.1400000000.txt.gz meta/d/index/page.idx", "meta/Note.md meta/d/Note.md"},
		{"old/meta/a.changes etc/users.auth.php.bak", "old/pages/a.md"},
		{"", "data/pages/a.txt data/media/a.png data/attic/a.txt conf/local.php"},
	} {
		held := strings.Fields(c.held)
		all := slices.Concat(held, strings.Fields(c.others))
		in := FindInstallations(all)
		for _, file := range all {
			if got := in.Holds(file); got != slices.Contains(held, file) {
				t.Errorf("%s among %v: %t", file, all, got)
			}
		}
	}
}
