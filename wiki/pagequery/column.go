package pagequery

import (
	"errors"
	"strings"
	"unicode"

	"github.com/erwik/erwik/internal/lib/calendar"
	"github.com/erwik/erwik/internal/lib/collate"
	"github.com/erwik/erwik/internal/lib/lazyregexp"
	"github.com/erwik/erwik/wiki/property"
)

// kind is what values are compared as.
type kind int

const (
	aText kind = iota
	aMoment
	aNumber
	aVersion // or an IP address
	nothing  // only in conditions
)

// column is the type of a property, which all its values in a folder decide together. Conditions, the order of a table
// and a click on its heading go by it. sort.js decides the same for other tables, and testdata/orders.json tests both.
type column struct {
	kind     kind
	dayOrder dayOrder
	notation notation
	units    units
}

// cell is a value with a digit, and how often its column has it. Words such as "soon" say nothing about a type.
type cell struct {
	text  string
	count int
}

// columnOf decides the type of a property: the one that at least half of its values with digits have.
func columnOf(pages []property.Page, name string) *column {
	cells, total := cellsOf(pages, name)
	c := &column{}
	moments := c.learnMoments(cells)
	if total > 0 && 2*moments >= total {
		c.kind = aMoment
		return c
	}
	if property.SameName(name, property.TitleName) { // titles that begin with a number stay among the others
		return c
	}
	numbers := c.learnNumbers(cells)
	switch {
	case total == 0:
	case c.hasVersions(cells, total):
		c.kind = aVersion
	case 2*numbers >= total:
		c.kind = aNumber
	}
	return c
}

// cellsOf returns the different values with digits, in the order of their pages, and the sum of their counts.
func cellsOf(pages []property.Page, name string) (cells []cell, total int) {
	places := map[string]int{}
	for i := range pages {
		for _, value := range pages[i].Values(name) {
			if value = wordsOf(value); !hasDigit(value) {
				continue
			}
			at, isKnown := places[value]
			if !isKnown {
				at = len(cells)
				places[value] = at
				cells = append(cells, cell{text: value})
			}
			cells[at].count++
			total++
		}
	}
	return cells, total
}

func hasDigit(text string) bool { return strings.ContainsFunc(text, unicode.IsDigit) }

// wordsOf returns what a value is read and sorted by: what its cell shows, without the marks of a mention or a tag. A link
// to the page of a day stands for that day, whatever its label.
func wordsOf(value string) string {
	plain := property.Plain(value)
	_, label, _ := property.Link(value)
	if label == "" {
		return plain
	}
	if _, err := calendar.Parse(plain); err == nil {
		return plain
	}
	return label
}

// learnMoments notes the order of day and month, and counts the cells that look like dates or times.
func (c *column) learnMoments(cells []cell) (count int) {
	for _, v := range cells {
		if _, err := parseMoment(v.text, 0); !errors.Is(err, calendar.ErrNoDate) {
			count += v.count
			c.dayOrder |= orderShownBy(v.text)
		}
	}
	return count
}

// learnNumbers notes how numbers are written, and counts the cells that are.
func (c *column) learnNumbers(cells []cell) (count int) {
	for _, v := range cells {
		c.notation.learn(v.text)
	}
	counts := map[string]int{}
	for _, v := range cells {
		if n, isNumber := parseNumber(v.text, c.notation); isNumber {
			counts[n.unit] += v.count
		}
	}
	c.units = unitsOf(counts, c.notation.hasLabels)
	return c.units.cells
}

var (
	// version captures the numbers of a version, without the zeros that end it.
	version = lazyregexp.New(`^[vV]?(\d+(?:\.\d+)*?)(?:\.0+)*$`)
	// longVersion matches the start of one with at least three numbers.
	longVersion = lazyregexp.New(`^[vV]?\d+\.\d+\.\d`)
)

// hasVersions reports whether at least half of the cells may be versions, and one can be nothing else.
func (c *column) hasVersions(cells []cell, total int) bool {
	count, isShown := 0, false
	for _, v := range cells {
		if strings.Count(v.text, ".") > 1 && longVersion.MatchString(v.text) {
			_, isNumber := parseNumber(v.text, c.notation)
			_, err := calendar.Parse(v.text)
			isShown = isShown || !isNumber && err != nil
		}
	}
	if !isShown {
		return false
	}
	for _, v := range cells {
		if version.MatchString(v.text) || longVersion.MatchString(v.text) {
			count += v.count
		}
	}
	return 2*count >= total
}

// versionKey returns a text that orders versions, and is the same for 2.0 and v2.0.0. It is "" for anything else.
func versionKey(text string) string {
	found := version.FindStringSubmatch(text)
	if found == nil {
		return ""
	}
	return collate.Key(found[1])
}

// columns types the properties of a folder's pages, each once, and only when asked.
type columns struct {
	pages []property.Page
	typed map[string]*column // by folded name
}

func (c columns) named(name string) *column {
	key := property.FoldName(name)
	if c.typed[key] == nil {
		c.typed[key] = columnOf(c.pages, name)
	}
	return c.typed[key]
}
