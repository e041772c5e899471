package node

import (
	"strings"
	"testing"
)

func TestFolderIsRenamedOnlyAsAWhole(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct{ script, want string }{
		"renamed":                     {"Projects/ Current", "/Current"},
		"most pages leave afterwards": {"Projects/ Current; Current/A Done/A; Current/B Done/B", "/Current"},
		"most pages leave before":     {"Projects/A Done/A; Projects/B Done/B; Projects/ Current", "/Current"},
		"all leave one by one":        {"Projects/A Done/A; Projects/B Done/B; Projects/C Done/C", ""},
		"its next name is reused":     {"Projects/ Current; Current/ Now; Other Current/Other", "/Now"},
		"renamed with other pages":    {"Projects/ Current; Other Current/Other; Current/A A; Current/B B; Current/C C; Current/ Now", "/Now"},
		"renamed out of sight":        {"Projects/ HR/Projects", ""},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			o := newOffice(t, Config{})
			for _, page := range []string{"Projects/A", "Projects/B", "Projects/C", "Other"} {
				o.hana.create(page, "text")
			}
			for step := range strings.SplitSeq(c.script, "; ") {
				from, to, _ := strings.Cut(step, " ")
				o.hana.rename(from, to)
			}
			if err := o.rita.node.wiki.Catalog.Await(t.Context()); err != nil { // it knows the folders
				t.Fatal(err)
			}
			if got := o.rita.send("GET", "/Projects", "").Header().Get("Location"); got != c.want {
				t.Errorf("the old address leads to %q, want %q", got, c.want)
			}
		})
	}
}
