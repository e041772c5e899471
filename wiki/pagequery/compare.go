package pagequery

import (
	"cmp"
	"errors"
	"slices"
	"strings"

	"golang.org/x/text/unicode/norm"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/calendar"
	"github.com/erwik/erwik/internal/lib/collate"
	"github.com/erwik/erwik/wiki/property"
)

// kind is what a value is compared as. Values of different kinds are sorted in this order.
type kind int

const (
	aDate kind = iota
	aNumber
	aText
	nothing
)

// test is a condition whose value has been read.
type test struct {
	api.Condition
	kind        kind
	first, last calendar.Date // of aDate; they differ for a month
	number      number
	decimalMark byte // that the pages use in this property, or 0
	text        string
}

// newTest reads the value of a condition. The error is a refusal for the user.
func newTest(c api.Condition, today calendar.Date) (t test, err error) {
	t = test{Condition: c, kind: aDate, text: foldValue(c.Value)}
	t.first, t.last, err = daysOf(c.Value, today)
	if !errors.Is(err, calendar.ErrNoDate) {
		return t, err
	}
	var isNumber bool
	t.number, isNumber = parseNumber(c.Value, 0)
	switch {
	case isNumber:
		t.kind = aNumber
	case isOrder(c.Operator):
		return t, api.Refuse(badRequest, code, "compare words with = or !=", "%.100q is neither a number nor a date", c.Value)
	case c.Value == "":
		t.kind = nothing
	default:
		t.kind = aText
	}
	return t, nil
}

// isOrder reports whether an operator asks for less or greater.
func isOrder(operator string) bool { return operator != "=" && operator != "!=" }

// foldValue returns the same text for values that differ in capitals, or in the marks of a mention or link.
func foldValue(value string) string { return strings.ToLower(norm.NFKC.String(property.Plain(value))) }

// verdict says whether a page meets a condition.
type verdict int

const (
	fails verdict = iota
	// unknown is for a value that cannot be compared, such as an ambiguous date. It meets no condition.
	unknown
	holds
)

// of judges the values of a property. One of them must meet the condition, except that none may be equal for !=.
func (t *test) of(values []string) verdict {
	if t.kind == nothing {
		return verdictOf((len(values) == 0) == (t.Operator == "="))
	}
	result := verdictOf(t.Operator == "!=")
	for _, value := range values {
		order, isKnown := t.compare(value)
		switch {
		case !isKnown:
			result = unknown
		case t.Operator == "!=" && order == 0:
			return fails
		case t.Operator != "!=" && meets(order, t.Operator):
			return holds
		}
	}
	return result
}

func verdictOf(isTrue bool) verdict {
	if isTrue {
		return holds
	}
	return fails
}

func meets(order int, operator string) bool {
	return order == 0 && strings.Contains(operator, "=") || order < 0 && operator[0] == '<' || order > 0 && operator[0] == '>'
}

// compare orders the value of a page before, at or behind that of the condition. Words are not equal to a date or a
// number, but neither less nor greater.
func (t *test) compare(value string) (order int, isKnown bool) {
	asksForOrder := isOrder(t.Operator)
	switch t.kind {
	case aDate:
		day, err := calendar.Parse(property.Plain(value))
		if err != nil {
			return 1, !asksForOrder && errors.Is(err, calendar.ErrNoDate)
		}
		return cmp.Compare(day, min(max(day, t.first), t.last)), true
	case aNumber:
		n, isNumber := parseNumber(value, t.decimalMark)
		if !isNumber || n.unit != t.number.unit && (!asksForOrder || n.unit != "") && t.number.unit != "" {
			return 1, !asksForOrder
		}
		return cmp.Compare(n.amount, t.number.amount), true
	}
	return strings.Compare(foldValue(value), t.text), true
}

// usualMark returns the decimal mark of the first value of a property that shows one, or 0.
func usualMark(pages []property.Page, name string) byte {
	for i := range pages {
		for _, value := range pages[i].Values(name) {
			if mark := decimalMarkOf(value); mark != 0 {
				return mark
			}
		}
	}
	return 0
}

// sortKey places a page by the first value of a property.
type sortKey struct {
	page   *property.Page
	kind   kind
	amount float64
	text   string
}

func sortKeyOf(p *property.Page, name string, decimalMark byte) sortKey {
	values := p.Values(name)
	if len(values) == 0 {
		return sortKey{page: p, kind: nothing}
	}
	value := property.Plain(values[0])
	if !property.SameName(name, property.TitleName) { // titles that begin with a number stay among the others
		day, err := calendar.Parse(value)
		if err == nil {
			return sortKey{page: p, kind: aDate, amount: float64(day), text: value} // the text orders the times of one day
		}
		if n, isNumber := parseNumber(value, decimalMark); isNumber && errors.Is(err, calendar.ErrNoDate) {
			return sortKey{page: p, kind: aNumber, amount: n.amount}
		}
	}
	return sortKey{page: p, kind: aText, text: collate.Key(value)}
}

// sorted returns pages in the order of a property. Words among dates or numbers, and then pages without a value, come
// last in both directions. Equal pages keep their order.
func sorted(pages []property.Page, name string, descending bool) []property.Page {
	mark := usualMark(pages, name)
	keys := make([]sortKey, len(pages))
	for i := range pages {
		keys[i] = sortKeyOf(&pages[i], name, mark)
	}
	slices.SortStableFunc(keys, func(a, b sortKey) int {
		order := cmp.Or(cmp.Compare(a.amount, b.amount), strings.Compare(a.text, b.text))
		if descending {
			order = -order
		}
		return cmp.Or(cmp.Compare(a.kind, b.kind), order)
	})
	return api.Map(keys, func(key sortKey) property.Page { return *key.page })
}
