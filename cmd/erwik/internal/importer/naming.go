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

// nameTable has the possible names of the files that have a choice. It is used by one goroutine.
type nameTable struct {
	choices map[string][]choice // by file; the first is for a file that is new
	kept    map[string]string   // by file: the name that it has in the wiki
}

// newNameTable returns an empty table.
func newNameTable() *nameTable {
	return &nameTable{choices: map[string][]choice{}, kept: map[string]string{}}
}

// Choices returns the valid names that were last offered for a file.
func (t *nameTable) Choices(file string) []choice { return t.choices[file] }

// Keep records the name under which the wiki has a file already.
func (t *nameTable) Keep(file, name string) { t.kept[file] = name }

// Kept returns the name that was given to Keep, or "".
func (t *nameTable) Kept(file string) string { return t.kept[file] }

// choose returns the name of a file: the one that it has in the wiki, or else the first valid choice.
func (t *nameTable) choose(file string, choices []choice) string {
	var valid []choice
	for _, c := range choices {
		_, err := page.ParseName(c.name)
		if err == nil && !slices.ContainsFunc(valid, func(v choice) bool { return v.name == c.name }) {
			valid = append(valid, c)
		}
	}
	t.choices[file] = valid
	if len(valid) == 0 {
		return choices[len(choices)-1].name // the node says what is wrong with it
	}
	return cmp.Or(t.kept[file], valid[0].name)
}
