// Package naming chooses among the names that a file of an import can have in the wiki.
//
// The name of a web page, or of a file of Notion, depends on the other files of its source, and has changed between
// releases. So a source offers all possible names, and the import asks the wiki under which of them it has the file.
// For example, "a.html" with the title "Plan" offers "Plan" and "a". If the wiki has it as "a", it keeps that name.
package naming

import (
	"cmp"
	"slices"

	"github.com/erwik/erwik/wiki/page"
)

// Choice is a name that a file can have.
type Choice struct {
	Name      string
	Exclusive bool // no other file of the source can get it
}

// Table has the possible names of the files that have a choice. It is used by one goroutine.
type Table struct {
	choices map[string][]Choice // by file; the first is for a file that is new
	kept    map[string]string   // by file: the name that it has in the wiki
}

// NewTable returns an empty table.
func NewTable() *Table {
	return &Table{choices: map[string][]Choice{}, kept: map[string]string{}}
}

// Choices returns the valid names that were last offered for a file.
func (t *Table) Choices(file string) []Choice { return t.choices[file] }

// Keep records the name under which the wiki has a file already.
func (t *Table) Keep(file, name string) { t.kept[file] = name }

// Kept returns the name that was given to Keep, or "".
func (t *Table) Kept(file string) string { return t.kept[file] }

// Choose returns the name of a file: the one that it has in the wiki, or else the first valid choice.
func (t *Table) Choose(file string, choices []Choice) string {
	var valid []Choice
	for _, c := range choices {
		_, err := page.ParseName(c.Name)
		if err == nil && !slices.ContainsFunc(valid, func(v Choice) bool { return v.Name == c.Name }) {
			valid = append(valid, c)
		}
	}
	t.choices[file] = valid
	if len(valid) == 0 {
		return choices[len(choices)-1].Name // the node says what is wrong with it
	}
	return cmp.Or(t.kept[file], valid[0].Name)
}
