package editing

import (
	"bytes"
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"go.yaml.in/yaml/v3"

	"github.com/erwik/erwik/internal/lib/frontmatter"
)

var (
	templateField = regexp.MustCompile(`(?i)\{\{ *(title|date|time) *(?::([^{}\n]{1,100}))?\}\}`)
	// fieldToken stands for a field while YAML is parsed.
	fieldToken = regexp.MustCompile(`erwikField(\d+)x`)
	// dateToken matches the parts of a format of Moment.js, which Obsidian's templates use.
	dateToken = regexp.MustCompile(`\[[^\]]*\]|YYYY|YY|GGGG|gggg|Q|M{1,4}|DDDD|Do|DD?|dddd?|WW?|ww?|HH?|hh?|mm?|ss?|A|a|ZZ?|X`)
	// dateLayouts are the parts that package time knows.
	dateLayouts = map[string]string{
		"YYYY": "2006", "YY": "06", "MMMM": "January", "MMM": "Jan", "MM": "01", "M": "1", "DDDD": "002", "DD": "02", "D": "2",
		"dddd": "Monday", "ddd": "Mon", "HH": "15", "hh": "03", "h": "3", "mm": "04", "m": "4", "ss": "05", "s": "5",
		"A": "PM", "a": "pm", "Z": "-07:00", "ZZ": "-0700",
	}
)

// fillTemplate replaces the fields of a template. Its properties stay valid YAML, whatever the title is.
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

// fillProperties fills YAML in place if that gives the intended values. Otherwise it writes the YAML anew.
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

func fillNode(n *yaml.Node, fill func(string) string) {
	n.Value = fill(n.Value)
	n.HeadComment, n.LineComment, n.FootComment = fill(n.HeadComment), fill(n.LineComment), fill(n.FootComment)
	for _, child := range n.Content {
		fillNode(child, fill)
	}
}

func sameValues(a, b *yaml.Node) bool {
	return a.Kind == b.Kind && a.Value == b.Value && slices.EqualFunc(a.Content, b.Content, sameValues)
}

// formatDate writes a time in a format of Moment.js, in English. Weeks are those of ISO 8601.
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

func ordinal(day int) string {
	ending := "th"
	if day/10 != 1 && 1 <= day%10 && day%10 <= 3 {
		ending = []string{"st", "nd", "rd"}[day%10-1]
	}
	return strconv.Itoa(day) + ending
}
