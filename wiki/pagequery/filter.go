// Package pagequery lists pages by their properties. A [Filter] comes from a pages block, from the API or from an agent,
// and [Select] answers it from the catalog of one reader. Nothing is stored or cached, so a result has only what that
// reader may open now.
package pagequery

import (
	"errors"
	"net/http"
	"strings"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/calendar"
	"github.com/erwik/erwik/internal/lib/lazyregexp"
	"github.com/erwik/erwik/wiki/markdown"
	"github.com/erwik/erwik/wiki/property"
)

// docs/reference/limits.md lists these limits.
const (
	maxConditions = 10
	maxColumns    = 12
	maxBlockBytes = 8 << 10
	// DefaultRows and MaxRows bound the table of a block.
	DefaultRows, MaxRows = 200, 1000
	// MaxScanned is how many pages one request looks at.
	MaxScanned = 100_000
)

// Filter says which pages to list, in which order, and with which properties.
type Filter api.PageFilter

const (
	badRequest = http.StatusBadRequest
	code       = "bad_request"
)

// comparison captures the name, the operator and the value of a condition.
var comparison = lazyregexp.New(`(?s)^("(?:[^"\\]|\\.)*"|'[^']*'|[^=!<>≠≤≥"][^=!<>≠≤≥]*?)\s*(==|!=|<>|<=|>=|[=<>≠≤≥])\s*(.*)$`)

// AddCondition reads a condition such as "review < today". The error is a refusal for the user.
func (f *Filter) AddCondition(text string) error {
	found := comparison.FindStringSubmatch(strings.TrimSpace(text))
	if found == nil {
		return api.Refuse(badRequest, code, "write a name, one of = != < <= > >=, and a value; put a value with a comma in quotes", "%.100q is no condition", text)
	}
	if joined.MatchString(found[3]) {
		return api.Refuse(badRequest, code, "separate conditions with commas, and all must hold; put a value with = < or > in quotes", "%.100q has several comparisons", text)
	}
	if len(f.Where) == maxConditions {
		return api.Refuse(badRequest, code, "remove some first", "there are more than %d conditions", maxConditions)
	}
	c := api.Condition{Name: markdown.Unquote(found[1]), Operator: operatorOf(found[2]), Value: markdown.Unquote(found[3])}
	if _, err := newTest(c, &column{kind: aVersion}, anyDay); err != nil { // no other type takes more
		return err
	}
	f.Where = append(f.Where, c)
	return nil
}

// joined matches a value without quotes in which another comparison stands, as in "a = 1 or a = 2".
var joined = lazyregexp.New(`^[^"'].*[=<>]|^[=<>]`)

// anyDay stands for today where only the form of a condition matters.
const anyDay calendar.Date = 20000101

func operatorOf(typed string) string {
	switch typed {
	case "==":
		return "="
	case "<>", "≠":
		return "!="
	case "≤":
		return "<="
	case "≥":
		return ">="
	}
	return typed
}

// AddColumn adds a property to show. The error is a refusal for the user.
func (f *Filter) AddColumn(name string) error {
	if len(f.Show) == maxColumns {
		return api.Refuse(badRequest, code, "remove some first", "there are more than %d columns", maxColumns)
	}
	if name = markdown.Unquote(name); name != "" {
		f.Show = append(f.Show, name)
	}
	return nil
}

// direction captures a name, and the word behind it that says which way to sort.
var direction = lazyregexp.New(`(?is)^(.*\S)\s+(asc|desc)(?:ending)?$`)

// SetSort reads an order such as "review", "review desc" or "-review".
func (f *Filter) SetSort(text string) {
	text, f.Descending = strings.CutPrefix(strings.TrimSpace(text), "-")
	if found := direction.FindStringSubmatch(text); found != nil {
		text, f.Descending = found[1], strings.EqualFold(found[2], "desc")
	}
	f.Sort = markdown.Unquote(text)
}

// fromToday captures the sign and the period in "today + 30 days".
var fromToday = lazyregexp.New(`(?i)^today(?:\s*([-+−])\s*(.*))?$`)

// momentOf returns the days and the time that the value of a condition means. The error is [calendar.ErrNoDate], or a
// refusal for the user.
func momentOf(value string, today calendar.Date) (m moment, err error) {
	switch strings.ToLower(value) {
	case "tomorrow":
		value = "today + 1 day"
	case "yesterday":
		value = "today - 1 day"
	}
	found := fromToday.FindStringSubmatch(value)
	if found == nil {
		m, err = parseMoment(property.Plain(value), 0)
		if errors.Is(err, calendar.ErrUnclear) {
			err = api.Refuse(badRequest, code, "write it as 2027-01-15", "%.100q is no clear date", value)
		}
		return m, err
	}
	if found[1] == "" {
		return moment{first: today, last: today}, nil
	}
	period, ok := calendar.ParsePeriod(found[2])
	if found[1] != "+" {
		period = period.Negated()
	}
	if day := today.Add(period); ok && day != 0 {
		return moment{first: day, last: day}, nil
	}
	return m, api.Refuse(badRequest, code, "write it as today + 30 days, or today - 1 year", "%.100q is no clear date", value)
}
