package pagequery

import (
	"errors"
	"slices"
	"strings"

	"golang.org/x/text/unicode/norm"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/calendar"
	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/property"
)

// test is a condition whose value has been read.
type test struct {
	api.Condition
	column *column
	kind   kind
	plain  string // the value without marks
	text   string // the same, folded
	isLink bool

	moment  moment
	number  number
	version string // see [versionKey]

	links   *links
	holder  page.Name
	isOwner func(owners []string) bool // is nil unless it asks for an owner
}

// newTest reads the value of a condition as the type of its column demands. The error is a refusal for the user.
func newTest(c api.Condition, of *column, today calendar.Date) (t test, err error) {
	t = test{Condition: c, column: of, plain: property.Plain(c.Value)}
	t.text, t.version = fold(t.plain), versionKey(t.plain)
	_, _, t.isLink = property.Link(c.Value)
	asksForOrder := isOrder(c.Operator)
	if t.version != "" && of.kind == aVersion {
		t.kind = aVersion
		return t, nil
	}
	t.moment, err = momentOf(c.Value, today)
	isDay := err == nil && of.kind == aMoment
	isName := !asksForOrder && (isTags(c.Name) || t.isLink && !isDay) // even if it looks like a date or a number
	switch {
	case isName:
	case err == nil:
		t.kind = aMoment
		return t, nil
	case !errors.Is(err, calendar.ErrNoDate):
		return t, err
	}
	var isNumber bool
	t.number, isNumber = parseNumber(c.Value, of.notation)
	switch {
	case isNumber && !isName && (asksForOrder || of.kind == aNumber):
		t.kind = aNumber
	case asksForOrder && t.version != "":
		t.kind = aVersion
	case asksForOrder:
		return t, api.Refuse(badRequest, code, "compare words with = or !=", "%.100q is neither a number nor a date", c.Value)
	case c.Value == "":
		t.kind = nothing
	}
	return t, nil
}

// isOrder reports whether an operator asks for less or greater.
func isOrder(operator string) bool { return operator != "=" && operator != "!=" }

func isTags(name string) bool { return property.SameName(name, property.TagsName) }

// fold returns the same text for those that differ in capitals or in the form of their letters.
func fold(text string) string { return strings.ToLower(norm.NFKC.String(strings.TrimSpace(text))) }

// verdict says whether a page meets a condition.
type verdict int

const (
	fails verdict = iota
	// unknown is for a value that cannot be compared, such as an ambiguous date. It meets no condition.
	unknown
	holds
)

func verdictOf(isTrue bool) verdict {
	if isTrue {
		return holds
	}
	return fails
}

// of judges a page. One of its values must meet the condition, except that none may be equal for !=.
func (t *test) of(p *property.Page) verdict {
	if isEqual, isDecided := t.byMeaning(p); isDecided {
		return verdictOf(isEqual == (t.Operator == "="))
	}
	values := p.Values(t.Name)
	if t.kind == nothing {
		return verdictOf((len(values) == 0) == (t.Operator == "="))
	}
	result := verdictOf(t.Operator == "!=")
	for _, value := range values {
		order, compared := t.compare(value, page.Name(p.Name))
		switch {
		case compared == unknown, compared == fails && isOrder(t.Operator):
			result = unknown
		case compared == fails:
		case t.Operator == "!=" && order == 0:
			return fails
		case t.Operator != "!=" && meets(order, t.Operator):
			return holds
		}
	}
	return result
}

// byMeaning answers = for the names that mean something elsewhere: as the banner, the search and My work do.
func (t *test) byMeaning(p *property.Page) (isEqual, isDecided bool) {
	switch {
	case isOrder(t.Operator) || t.kind == nothing:
		return false, false
	case property.SameName(t.Name, property.ArchivedName) && property.IsTruthValue(t.plain):
		return p.Archived == property.IsTrue(t.plain), true
	case isTags(t.Name):
		isEqual = slices.ContainsFunc(p.Tags, func(tag string) bool { return strings.HasPrefix(fold(tag), t.text+"/") })
	case t.isOwner != nil:
		owners := p.Owners()
		isEqual = slices.ContainsFunc(owners, func(owner string) bool { return fold(owner) == t.text }) || t.isOwner(owners)
	}
	return isEqual, isEqual
}

func meets(order int, operator string) bool {
	return order == 0 && strings.Contains(operator, "=") || order < 0 && operator[0] == '<' || order > 0 && operator[0] == '>'
}

// compare orders a value of a page before, at or behind that of the condition. With [fails], they differ but have no
// order, as a word and a date do. With [unknown], not even that is known.
func (t *test) compare(value string, in page.Name) (order int, compared verdict) {
	switch t.kind {
	case aMoment:
		return t.compareMoment(wordsOf(value))
	case aNumber:
		n, isNumber := parseNumber(wordsOf(value), t.column.notation)
		if !isNumber {
			return 0, fails
		}
		return t.column.units.compare(n, t.number)
	case aVersion:
		key := versionKey(wordsOf(value))
		return strings.Compare(key, t.version), verdictOf(key != "")
	case aText, nothing:
	}
	if target, label, isLink := property.Link(value); isLink {
		return 0, verdictOf(t.isLinkTo(target, label, in))
	}
	return 0, verdictOf(fold(property.Plain(value)) == t.text)
}

func (t *test) compareMoment(value string) (order int, compared verdict) {
	m, err := parseMoment(value, t.column.dayOrder)
	if errors.Is(err, calendar.ErrNoDate) {
		return 0, fails
	}
	order, isKnown := m.compareTo(t.moment)
	if err != nil || !isKnown {
		return 0, unknown
	}
	return order, holds
}
