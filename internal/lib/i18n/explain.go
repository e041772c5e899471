package i18n

import (
	"cmp"
	"slices"
	"strings"
)

// This file alone translates by matching English text against the keys of [Errors]. That is a guess, since a name can
// look like a part of a format. It is for text that arrives without its key: from another node, from stored data, or
// in a plain string or error. Everything else is a [Message] with a key.

// maxExplained bounds the text that Explain looks at, in bytes.
const maxExplained = 4 << 10

// Text returns the message for a text whose key is not known. It is translated as by [Language.Explain].
func Text(english string) Message { return Message{english: english} }

// Explain translates a text in which it recognizes a key. It does the same with each part of "context: cause", and with
// an argument that is a phrase. What it does not know stays as it is.
func (l Language) Explain(text string) string { return catalogs(l).explainText(text) }

func (c *catalog) explainText(text string) string {
	if len(c.patterns) == 0 || len(text) > maxExplained {
		return text
	}
	return c.explain(text, maxNesting)
}

// maxNesting bounds how deep errors are looked for in errors.
const maxNesting = 6

func (c *catalog) explain(text string, depth int) string {
	if depth == 0 {
		return text
	}
	for _, pattern := range c.patterns {
		args, matches := pattern.match(text)
		if !matches {
			continue
		}
		return expand(pattern.translation, func(i int, verb string) string {
			switch {
			case i >= len(args):
				return verb
			case strings.HasSuffix(verb, "q") || !strings.Contains(args[i], " "):
				return args[i] // a name or a number
			}
			return c.explain(args[i], depth-1)
		})
	}
	if context, cause, found := strings.Cut(text, ": "); found {
		return c.explain(context, depth-1) + ": " + c.explain(cause, depth-1)
	}
	return text
}

// errorPattern is the format of an error, as the texts around its placeholders.
type errorPattern struct {
	literals    []string
	quoted      []bool // by placeholder: its text begins with a quotation mark
	translation string
}

// patternsOf returns the patterns of a catalogue, the most specific first.
func patternsOf(messages map[string]Translation) (patterns []errorPattern) {
	for format, translation := range messages {
		var quoted []bool
		marked := expand(format, func(_ int, verb string) string {
			quoted = append(quoted, strings.HasSuffix(verb, "q"))
			return "\x00"
		})
		patterns = append(patterns, errorPattern{strings.Split(marked, "\x00"), quoted, translation["other"]})
	}
	slices.SortFunc(patterns, func(a, b errorPattern) int {
		first, second := strings.Join(a.literals, ""), strings.Join(b.literals, "")
		return cmp.Or(len(second)-len(first), strings.Compare(first, second), len(a.literals)-len(b.literals))
	})
	return patterns
}

// match returns what stands in a text in place of the placeholders.
func (p errorPattern) match(text string) (args []string, matches bool) {
	last := len(p.literals) - 1
	if last == 0 {
		return nil, text == p.literals[0]
	}
	text, begins := strings.CutPrefix(text, p.literals[0])
	text, ends := strings.CutSuffix(text, p.literals[last])
	if !begins || !ends {
		return nil, false
	}
	for i, literal := range p.literals[1:last] {
		sought := literal
		if p.quoted[i+1] {
			sought += `"`
		}
		at := strings.Index(text, sought)
		if at < 0 {
			return nil, false
		}
		args, text = append(args, text[:at]), text[at+len(literal):]
	}
	return append(args, text), true
}
