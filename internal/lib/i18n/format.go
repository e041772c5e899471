package i18n

import (
	"fmt"
	"html/template"
	"regexp"
	"strings"
	"time"
)

// verb matches a placeholder of a message, with its index if it has one, or "%%".
var verb = regexp.MustCompile(`%(?:\[([1-9])\])?((?:\.\d+)?[sdqvwfU])|%%`)

// expand replaces each placeholder of a format by what write returns for its argument and its plain verb.
func expand(format string, write func(arg int, verb string) string) string {
	if !strings.Contains(format, "%") {
		return format
	}
	next := 0
	return verb.ReplaceAllStringFunc(format, func(found string) string {
		if found == "%%" {
			return "%"
		}
		parts := verb.FindStringSubmatch(found)
		if parts[1] != "" {
			next = int(parts[1][0] - '1')
		}
		next++
		return write(next-1, "%"+parts[2])
	})
}

// Mark returns a message as it is, for the catalogue of [Pages]. Pass it to [Language.T] later.
func Mark(message string) string { return message }

// T returns a message in the language, with its arguments.
func (l Language) T(message string, args ...any) string {
	c := catalogs(l)
	return expand(c.text(message, args), func(i int, verb string) string { return c.write(verb, args, i) })
}

// Markup is T for HTML. It escapes the message and its arguments, except those of type template.HTML.
func (l Language) Markup(message string, args ...any) template.HTML {
	c := catalogs(l)
	return template.HTML(expand(template.HTMLEscapeString(c.text(message, args)), func(i int, verb string) string {
		if i < len(args) {
			if markup, safe := args[i].(template.HTML); safe {
				return string(markup)
			}
		}
		return template.HTMLEscapeString(c.write(verb, args, i))
	}))
}

// text returns the format of a message for its arguments.
func (c *catalog) text(message string, args []any) string {
	translation, found := c.pages[message]
	if !found {
		return message
	}
	for _, arg := range args {
		switch count := arg.(type) {
		case int:
			return c.form(translation, count)
		case int64:
			return c.form(translation, int(count))
		case uint64:
			return c.form(translation, int(count))
		}
	}
	return translation["other"]
}

func (c *catalog) write(verb string, args []any, i int) string {
	switch {
	case i >= len(args):
		return verb
	case strings.HasSuffix(verb, "d"), strings.HasSuffix(verb, "f"):
		return c.numbers.Sprintf(verb, args[i])
	}
	return fmt.Sprintf(verb, args[i])
}

// Number returns an integer with the language's separators, such as "4,612".
func (l Language) Number(n int) string { return catalogs(l).numbers.Sprintf("%d", n) }

// DecimalSign returns what stands between the whole part of a number and its fraction.
func (l Language) DecimalSign() string {
	return strings.Trim(catalogs(l).numbers.Sprintf("%.1f", 0.0), "0")
}

// List joins words as in "a, b and c".
func (l Language) List(words []string) string {
	if len(words) < 2 {
		return strings.Join(words, "")
	}
	last := len(words) - 1
	return l.T("%s and %s", strings.Join(words[:last], l.T(", ")), words[last])
}

// Date returns the day of a time, in the time's zone. Browsers replace it by the reader's own.
func (l Language) Date(t time.Time) string {
	switch l {
	case German:
		return t.Format("2.1.2006")
	case Spanish:
		return t.Format("2/1/2006")
	case French:
		return t.Format("02/01/2006")
	case Chinese:
		return t.Format("2006年1月2日")
	case Pseudo:
		return t.Format(time.DateOnly)
	}
	return t.Format("2 Jan 2006")
}
