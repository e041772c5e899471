package notion

import (
	"fmt"
	"path"
	"slices"
	"strconv"
	"strings"

	"github.com/erwik/erwik/internal/lib/calendar"
	"github.com/erwik/erwik/internal/lib/lazyregexp"
	"github.com/erwik/erwik/wiki/markdown"
)

// This file makes properties of the cells of a row.

// The properties of a larger row stay a list in its text, since the wiki would not read them all.
const (
	maxFieldBytes  = 48 << 10
	maxFieldValues = 1000
)

// field is a cell of a row, under the name of its column.
type field struct {
	name   string
	values []string // none for an empty cell
	isList bool
}

var (
	// wholeDay matches Notion's formats of a date without a time or an end.
	wholeDay = lazyregexp.New(`^(\pL+\.? \d\d?, \d{4}|\d\d?(\.| de)? \pL+(\.| de)? \d{4}|\d{4}/\d\d/\d\d|\d\d?/\d\d?/\d{4}|` +
		`\d{4}年\d\d?月\d\d?日)$`)
	// plainScalar matches what YAML reads as it is written, except for "null".
	plainScalar = lazyregexp.New(`^[\pL\pN]([\pL\pM\pN ._/%()+-]*[\pL\pM\pN._%)+])?$`)
)

// isoIfDate writes a date as ISO 8601 does, if that says no more and no less.
func isoIfDate(value string) string {
	if !wholeDay.MatchString(value) {
		return value
	}
	day, err := calendar.Parse(value)
	if err != nil {
		return value
	}
	return day.String()
}

func isTags(column string) bool {
	return strings.EqualFold(column, "tags") || strings.EqualFold(column, "tag")
}

// propertyNames returns the names of the properties for some columns. Each differs from the others, and from those
// that would change the title, language or place of a page, or the targets of links. Tags, owners, reviews and archived
// mean the same in both programs.
func propertyNames(columns []string) (names []string) {
	fold := strings.NewReplacer(" ", "_", "-", "_")
	taken := map[string]int{}
	for _, column := range columns {
		name := strings.Join(strings.Fields(column), " ")
		key := fold.Replace(strings.ToLower(name))
		switch key {
		case "", "title", "alias", "aliases", "lang", "order", "weight", "nav_order", "sidebar_position":
			name = strings.TrimSpace(name + " (Notion)")
		}
		if taken[key]++; taken[key] > 1 {
			name = fmt.Sprintf("%s (%d)", name, taken[key])
		}
		names = append(names, name)
	}
	return names
}

// frontMatterOf writes the fields that have values. It reports false if they are too large for properties.
func frontMatterOf(fields []field) (text string, fits bool) {
	var columns []string
	for _, f := range fields {
		columns = append(columns, f.name)
	}
	var b strings.Builder
	count := 0
	for i, name := range propertyNames(columns) {
		if len(fields[i].values) > 0 {
			b.WriteString(scalarOf(name) + ": " + fields[i].yaml() + "\n")
		}
		count += len(fields[i].values)
	}
	if count == 0 {
		return "", true
	}
	return "---\n" + b.String() + "---\n", count <= maxFieldValues && b.Len() <= maxFieldBytes
}

func (f field) yaml() string {
	var scalars []string
	for _, value := range f.values {
		if isTags(f.name) && f.isList && !strings.HasPrefix(value, "[[") { // a space would make two tags
			value = strings.Join(strings.Fields(value), "-")
		}
		scalars = append(scalars, scalarOf(isoIfDate(value)))
	}
	if !f.isList && len(scalars) == 1 {
		return scalars[0]
	}
	return "[" + strings.Join(scalars, ", ") + "]"
}

func scalarOf(value string) string {
	if plainScalar.MatchString(value) && !strings.EqualFold(value, "null") {
		return value
	}
	return strconv.Quote(value) // YAML has all of Go's escapes
}

// anyID matches the ID at the end of an address of a page.
var anyID = lazyregexp.New(`([0-9a-f]{32})(?:(?:_all)?\.(?:md|csv|html))?(?:[?#].*)?$`)

// pageAt returns the page of the export to which an address leads, or nil.
func (n *Export) pageAt(address string) *exportPage {
	found := anyID.FindStringSubmatch(address)
	if found == nil {
		return nil
	}
	return n.byID[found[1]]
}

// nameAt returns the name of the page or attachment to which an address in a file leads, or "".
func (n *Export) nameAt(file, address string) string {
	if p := n.pageAt(address); p != nil {
		return n.inv.NameOf(p.file)
	}
	return n.inv.NameOf(n.Find(path.Join(decodeName(path.Dir(file)), decodeName(address))))
}

// linkOf returns a link in a file as a property can hold it.
func (n *Export) linkOf(file, words, address string) string {
	name := n.nameAt(file, address)
	switch {
	case name == "" && slices.Contains([]string{"", address}, words):
		return address
	case name == "" && slices.Contains([]string{"mailto:" + words, "tel:" + words}, address):
		return words
	case name == "":
		return words + " <" + address + ">"
	case words == "":
		words = path.Base(name)
	}
	words = strings.NewReplacer("[", "(", "]", ")", "\n", " ").Replace(words)
	if words == name {
		return "[[" + markdown.WikiTarget(name) + "]]"
	}
	return "[[" + markdown.WikiTarget(name) + "|" + words + "]]"
}
