package editing

import (
	"bytes"
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"go.yaml.in/yaml/v3"

	"github.com/erwik/erwik/internal/lib/frontmatter"
	"github.com/erwik/erwik/internal/lib/lazyregexp"
)

var (
	// templateField matches a field such as {{title}} or {{date:YYYY}}, and captures its name and its format.
	templateField = lazyregexp.New(`(?i)\{\{ *(title|date|time) *(?::([^{}\n]{1,100}))?\}\}`)
	// fieldToken stands for a field while YAML is parsed.
	fieldToken = lazyregexp.New(`erwikField(\d+)x`)
	// dateToken matches the parts of a format of Moment.js, which Obsidian's templates use.
	dateToken = lazyregexp.New(`\[[^\]]*\]|YYYY|YY|GGGG|gggg|Q|M{1,4}|DDDD|Do|DD?|dddd?|WW?|ww?|HH?|hh?|mm?|ss?|A|a|ZZ?|X`)
	// dateLayouts are the parts that package time knows.
	dateLayouts = map[string]string{
		"YYYY": "2006", "YY": "06", "MMMM": "January", "MMM": "Jan", "MM": "01", "M": "1", "DDDD": "002", "DD": "02", "D": "2",
		"dddd": "Monday", "ddd": "Mon", "HH": "15", "hh": "03", "h": "3", "mm": "04", "m": "4", "ss": "05", "s": "5",
		"A": "PM", "a": "pm", "Z": "-07:00", "ZZ": "-0700",
	}
)

// fillTemplate returns template with {{title}} replaced by title, and {{date}} and {{time}} by the given time. Unknown
// fields stay.
//
// A title such as "A: b" would break YAML front matter if it were simply pasted in. So each field is first replaced
// with a harmless token, which lets the front matter be parsed, and values are quoted where YAML needs it.
func fillTemplate(template, title string, now time.Time) string {
	var values []string
	marked := templateField.ReplaceAllStringFunc(template, func(field string) string {
		values = append(values, fieldValue(field, title, now))
		return fmt.Sprintf("erwikField%dx", len(values)-1)
	})
	fill := func(text string) string {
		return fieldToken.ReplaceAllStringFunc(text, func(token string) string {
			i, err := strconv.Atoi(fieldToken.FindStringSubmatch(token)[1])
			if err != nil || i >= len(values) {
				return token
			}
			return values[i]
		})
	}
	parts := frontmatter.Cut([]byte(marked))
	if parts.Notation != frontmatter.YAML {
		return fill(marked)
	}
	return string(parts.Open) + fillProperties(string(parts.Data), fill) + string(parts.Close) + fill(string(parts.Body))
}

// fieldValue returns the replacement for one placeholder in a page template: the title for {{title}}, and the given
// time for {{date}} and {{time}}. These two take a format after a colon, as in {{date:D MMM}}; the defaults are
// YYYY-MM-DD and HH:mm.
func fieldValue(field, title string, now time.Time) string {
	found := templateField.FindStringSubmatch(field)
	format := strings.TrimSpace(found[2])
	switch strings.ToLower(found[1]) {
	case "date":
		return formatDate(now, cmp.Or(format, "YYYY-MM-DD"))
	case "time":
		return formatDate(now, cmp.Or(format, "HH:mm"))
	}
	return title
}

// fillProperties returns properties, the YAML front matter of a template, with its placeholders for title, date and
// time replaced by the function fill. It prefers a plain replacement in the text, which keeps the author's layout. If
// the result would parse to other values than intended, as with "title: A: b", it encodes the YAML anew, with the
// necessary quotes. Invalid YAML gets the plain replacement.
func fillProperties(properties string, fill func(string) string) string {
	inPlace := fill(properties)
	var want, got yaml.Node
	if err := yaml.Unmarshal([]byte(properties), &want); err != nil {
		return inPlace
	}
	fillNode(&want, fill)
	if err := yaml.Unmarshal([]byte(inPlace), &got); err == nil && sameValues(&want, &got) {
		return inPlace
	}
	var b bytes.Buffer
	encoder := yaml.NewEncoder(&b)
	encoder.SetIndent(2)
	if err := encoder.Encode(&want); err != nil {
		return inPlace
	}
	return b.String()
}

// fillNode applies the fill function, which expands a template's placeholders, to the value and the comments of the
// YAML node n and of all nodes below n.
func fillNode(n *yaml.Node, fill func(string) string) {
	n.Value = fill(n.Value)
	n.HeadComment, n.LineComment, n.FootComment = fill(n.HeadComment), fill(n.LineComment), fill(n.FootComment)
	for _, child := range n.Content {
		fillNode(child, fill)
	}
}

// sameValues reports whether the YAML trees a and b have the same structure and the same values. Quoting, layout and
// comments do not count.
func sameValues(a, b *yaml.Node) bool {
	return a.Kind == b.Kind && a.Value == b.Value && slices.EqualFunc(a.Content, b.Content, sameValues)
}

// formatDate formats t by format, which uses the tokens of Moment.js as Obsidian's templates do: "Do MMM [at] HH:mm"
// gives "2nd Jan at 21:05". Names are English, and weeks follow ISO 8601.
func formatDate(t time.Time, format string) string {
	year, week := t.ISOWeek()
	return dateToken.ReplaceAllStringFunc(format, func(token string) string {
		switch token {
		case "GGGG", "gggg":
			return strconv.Itoa(year)
		case "WW", "ww":
			return fmt.Sprintf("%02d", week)
		case "W", "w":
			return strconv.Itoa(week)
		case "Q":
			return strconv.Itoa((int(t.Month()) + 2) / 3)
		case "Do":
			return ordinal(t.Day())
		case "H":
			return strconv.Itoa(t.Hour())
		case "X":
			return strconv.FormatInt(t.Unix(), 10)
		}
		if layout, known := dateLayouts[token]; known {
			return t.Format(layout)
		}
		return token[1 : len(token)-1] // text in brackets
	})
}

// ordinal returns day, a day of the month, as an English ordinal number, such as "1st", "12th" or "22nd".
func ordinal(day int) string {
	ending := "th"
	if day/10 != 1 && 1 <= day%10 && day%10 <= 3 {
		ending = []string{"st", "nd", "rd"}[day%10-1]
	}
	return strconv.Itoa(day) + ending
}
