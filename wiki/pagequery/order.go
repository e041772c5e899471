package pagequery

import (
	"cmp"
	"errors"
	"slices"
	"strings"

	"github.com/erwik/erwik/internal/lib/calendar"
	"github.com/erwik/erwik/internal/lib/collate"
	"github.com/erwik/erwik/internal/lib/lazyregexp"
	"github.com/erwik/erwik/wiki/property"
)

// tier is a part of an order. The parts keep their places in both directions.
type tier int

const (
	typed tier = iota // values of the column's type
	words
	empty
)

// sortKey places a page by the first value of a property.
type sortKey struct {
	tier      tier
	instant   int64
	number    number
	scale     int64 // of the number, or 0 without one
	text      string
	isUnclear bool // it is a date that stands among the words
}

func (c *column) keyOf(values []string) sortKey {
	if len(values) == 0 {
		return sortKey{tier: empty}
	}
	value, isUnclear := wordsOf(values[0]), false
	switch c.kind {
	case aMoment:
		m, err := parseMoment(value, c.dayOrder)
		if err == nil {
			return sortKey{instant: m.instant()}
		}
		isUnclear = errors.Is(err, calendar.ErrUnclear)
	case aNumber:
		n, isNumber := parseNumber(value, c.notation)
		if isNumber {
			return sortKey{number: n, scale: c.units.scaleOf(n.unit), text: n.unit} // 12 comes before 12a
		}
	case aText, aVersion, nothing: // the key of a text orders the numbers in it
	}
	return sortKey{tier: words, text: collate.Key(value), isUnclear: isUnclear}
}

func (c *column) keysOf(pages []property.Page, name string) []sortKey {
	keys := make([]sortKey, len(pages))
	for i := range pages {
		keys[i] = c.keyOf(pages[i].Values(name))
	}
	return keys
}

// orderOf returns the indexes of keys, sorted. Equal ones keep their order.
func orderOf(keys []sortKey, descending bool) []int {
	indexes := make([]int, len(keys))
	for i := range indexes {
		indexes[i] = i
	}
	slices.SortFunc(indexes, func(i, j int) int {
		a, b := &keys[i], &keys[j]
		if a.tier != b.tier {
			return cmp.Compare(a.tier, b.tier)
		}
		order := cmp.Or(cmp.Compare(a.instant, b.instant), a.number.compareTo(b.number, a.scale, b.scale), strings.Compare(a.text, b.text))
		if descending {
			order = -order
		}
		return cmp.Or(order, i-j)
	})
	return indexes
}

// sort puts the pages of a result into the order of a property, and notes those whose place is unclear.
func (r *Result) sort(name string, descending bool) {
	keys := r.columns.named(name).keysOf(r.Pages, name)
	sorted := make([]property.Page, len(keys))
	for place, i := range orderOf(keys, descending) {
		sorted[place] = r.Pages[i]
		if keys[i].isUnclear {
			r.Unsorted = append(r.Unsorted, r.Pages[i])
		}
	}
	r.Pages = sorted
}

// Orders returns the indexes of the first rows pages in the two orders of a property, for a click on its heading. The
// browser cannot find those by itself, since pages that it does not see may decide the type. They are nil where that
// makes no difference.
func (r *Result) Orders(name string, rows int) (ascending, descending []int) {
	shown := r.Pages[:rows]
	if rows < 2 || isSelfEvident(shown, name) {
		return nil, nil
	}
	keys := r.columnFor(shown, name).keysOf(shown, name)
	return orderOf(keys, false), orderOf(keys, true)
}

// columnFor returns a type that orders some of the pages as that of their folder does. Nobody may ever click, so it
// reads the other pages only if they matter, and only up to a limit.
func (r *Result) columnFor(shown []property.Page, name string) *column {
	if c := r.columns.typed[property.FoldName(name)]; c != nil {
		return c
	}
	cells, _ := cellsOf(shown, name)
	mayHaveType := func(v cell) bool {
		_, err := parseMoment(v.text, 0)
		return !errors.Is(err, calendar.ErrNoDate) || partsOf(v.text) != nil
	}
	switch {
	case !slices.ContainsFunc(cells, mayHaveType): // such as "Policy 12", which is words in any column
		return &column{}
	case len(r.columns.pages) > MaxSampled:
		return columnOf(shown, name)
	}
	return r.columns.named(name)
}

var (
	isoDay      = lazyregexp.New(`^\d{4}-\d\d-\d\d$`)
	wholeNumber = lazyregexp.New(`^\d{1,15}$`)
)

// isSelfEvident reports whether the pages have only words, or beside them only ISO dates or only whole numbers.
func isSelfEvident(pages []property.Page, name string) bool {
	var form *lazyregexp.Regexp
	for i := range pages {
		values := pages[i].Values(name)
		if !slices.ContainsFunc(values, hasDigit) {
			continue
		}
		if form == nil {
			form = wholeNumber
			if isoDay.MatchString(values[0]) {
				form = isoDay
			}
		}
		if len(values) > 1 || !form.MatchString(values[0]) {
			return false
		}
	}
	return true
}
