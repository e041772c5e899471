package mediawiki

import (
	"net/url"
	"strconv"
	"strings"
	"unicode/utf8"

	"github.com/erwik/erwik/internal/lib/lazyregexp"
	"github.com/erwik/erwik/wiki/importer/draft"
)

// function returns the value of a parser function. It is not known if erwik lacks the function, or if the value
// depends on a call that was not expanded. Only the chosen branch of a condition is expanded.
func (e *expansion) function(call string, parts []part, args arguments) (value string, known bool) {
	name, first, isFunction := strings.Cut(call, ":")
	name, first = strings.ToLower(name), strings.TrimSpace(first)
	branch := func(i int) string {
		if i >= len(parts) {
			return ""
		}
		return e.trimmed(parts[i].whole(), args)
	}
	choose := func(holds bool, then int) (string, bool) {
		if holds {
			return branch(then), true
		}
		return branch(then + 1), true
	}
	switch {
	case !isFunction:
		return "", false
	case name == "#if" && !strings.HasPrefix(first, callStart+"#"): // a missing template shows its name, so it is not empty
		return choose(first != "", 0)
	case isUnknown(first):
		return "", false
	case name == "#ifeq":
		second := branch(0)
		if isUnknown(second) {
			return "", false
		}
		return choose(operandOf(first) == operandOf(second), 1)
	case name == "#ifexist":
		t := e.link(first).title
		isFile := t.namespace == nsMedia || t.namespace == nsFile
		return choose(e.pages[t] != nil || isFile && e.files[t.text] != "", 0)
	case name == "#switch":
		return e.chooseCase(operandOf(first), parts, args)
	}
	return e.textFunction(name, first)
}

func isUnknown(value string) bool { return strings.Contains(value, callStart) }

func (e *expansion) trimmed(nodes []node, args arguments) string {
	return strings.TrimSpace(e.text(nodes, args))
}

var decimal = lazyregexp.New(`^[+-]?(?:\d+\.?\d*|\.\d+)(?:[eE][+-]?\d+)?$`)

// operandOf returns a value in the form in which conditions compare it: 01 equals 1.0, and &amp; equals &.
func operandOf(value string) string {
	value = draft.Unescape(value)
	if !decimal.MatchString(value) {
		return value
	}
	if whole, err := strconv.ParseInt(value, 10, 64); err == nil {
		return strconv.FormatInt(whole, 10)
	}
	if number, err := strconv.ParseFloat(value, 64); err == nil {
		return strconv.FormatFloat(number, 'f', -1, 64)
	}
	return value
}

// chooseCase is #switch. A case without a value shares the next one's, unless it is the last: that is the default.
func (e *expansion) chooseCase(wanted string, cases []part, args arguments) (value string, known bool) {
	var fallback []node
	var matched, isDefault bool
	for i, c := range cases {
		label := c.value
		if c.named {
			label = c.key
		}
		written := e.trimmed(label, args)
		if !c.named && i == len(cases)-1 {
			return written, true
		}
		if isUnknown(written) && !matched {
			return "", false
		}
		matched = matched || operandOf(written) == wanted
		isDefault = isDefault || strings.EqualFold(written, "#default")
		switch {
		case c.named && matched:
			return e.trimmed(c.value, args), true
		case c.named && isDefault:
			fallback, isDefault = c.value, false
		}
	}
	return e.trimmed(fallback, args), true
}

// textFunction has the functions with which templates prepare a value for a condition or a link.
func (e *expansion) textFunction(name, text string) (value string, known bool) {
	_, first := utf8.DecodeRuneInString(text)
	switch name {
	case "lc":
		return strings.ToLower(text), true
	case "uc":
		return strings.ToUpper(text), true
	case "lcfirst":
		return strings.ToLower(text[:first]) + text[first:], true
	case "ucfirst":
		return strings.ToUpper(text[:first]) + text[first:], true
	case "urlencode":
		return strings.ReplaceAll(url.QueryEscape(text), "+", "%20"), true // right in a path and in a query
	case "ns":
		if number, err := strconv.Atoi(text); err == nil {
			return e.folders[number], true
		}
		number, known := e.namespaces[strings.ToLower(spaced(text))]
		return e.folders[number], known
	}
	return "", false
}
