package importer

import (
	"cmp"
	"slices"

	"github.com/erwik/erwik/wiki/page"
)

// choice is a name that a file can have.
type choice struct {
	name      string
	exclusive bool // no other file of the source can get it
}

// naming has the names of the files that have a choice.
type naming struct {
	choices map[string][]choice // by file; the first is for a file that is new
	kept    map[string]string   // by file: the name that it has in the wiki
	flat    bool                // Confluence's pages were imported without their tree
}

// choose returns the name of a file: the one that it has in the wiki, or else the first valid choice.
func (f *sourceFolder) choose(file string, choices []choice) string {
	var valid []choice
	for _, c := range choices {
		_, err := page.ParseName(c.name)
		if err == nil && !slices.ContainsFunc(valid, func(v choice) bool { return v.name == c.name }) {
			valid = append(valid, c)
		}
	}
	f.naming.choices[file] = valid
	if len(valid) == 0 {
		return choices[len(choices)-1].name // the node says what is wrong with it
	}
	return cmp.Or(f.naming.kept[file], valid[0].name)
}
