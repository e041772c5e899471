// This file chooses among the names that a file of an import can have in the wiki.
//
// The name of a web page, or of a file of Notion, depends on the other files of its source, and has changed between
// releases. So a source offers all possible names, and the import asks the wiki under which of them it has the file.
// For example, "a.html" with the title "Plan" offers "Plan" and "a". If the wiki has it as "a", it keeps that name.

package inventory

import (
	"cmp"
	"slices"

	"github.com/erwik/erwik/wiki/page"
)

// NameChoice is a name that a file can have.
type NameChoice struct {
	Name      string
	Exclusive bool // no other file of the source can get it
}

// NameTable has the possible names of the files that have a choice. It is used by one goroutine.
type NameTable struct {
	choices map[string][]NameChoice // by file; the first is for a file that is new
	kept    map[string]string       // by file: the name that it has in the wiki
}

// NewNameTable returns an empty table.
func NewNameTable() *NameTable {
	return &NameTable{choices: map[string][]NameChoice{}, kept: map[string]string{}}
}

// Choices returns the valid names that were last offered for a file.
func (t *NameTable) Choices(file string) []NameChoice { return t.choices[file] }

// Keep records the name under which the wiki has a file already.
func (t *NameTable) Keep(file, name string) { t.kept[file] = name }

// Kept returns the name that was given to Keep, or "".
func (t *NameTable) Kept(file string) string { return t.kept[file] }

// Choose returns the name of a file: the one that it has in the wiki, or else the first valid choice.
func (t *NameTable) Choose(file string, choices []NameChoice) string {
	var valid []NameChoice
	for _, c := range choices {
		_, err := page.ParseName(c.Name)
		if err == nil && !slices.ContainsFunc(valid, func(v NameChoice) bool { return v.Name == c.Name }) {
			valid = append(valid, c)
		}
	}
	t.choices[file] = valid
	if len(valid) == 0 {
		return choices[len(choices)-1].Name // the node says what is wrong with it
	}
	return cmp.Or(t.kept[file], valid[0].Name)
}
