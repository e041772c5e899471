// Package frontmatter finds the properties at the start of a page. It is the one place that decides where they end,
// so that the renderer, the search, templates and imports agree on it.
package frontmatter

import (
	"bytes"
	"errors"
	"io"
	"regexp"
	"slices"

	"go.yaml.in/yaml/v3"
)

// MaxBytes is the size of the longest front matter that a parser is given.
const MaxBytes = 64 << 10

const byteOrderMark = "\uFEFF"

// Notation is the language in which front matter is written.
type Notation int

const (
	None Notation = iota
	YAML          // between --- and --- or ...
	TOML          // between +++ and +++
)

// Parts are consecutive slices of a text. Without front matter, all but Body are empty. A byte order mark is in none.
type Parts struct {
	Notation Notation
	Open     []byte // the line of the first fence
	Data     []byte // the lines between the fences
	Close    []byte // the line of the second fence
	Body     []byte
}

var (
	// yamlKey captures the name that begins a line, with its colon. Behind a single word, the space may be missing.
	yamlKey = regexp.MustCompile(`^(?:((?:"[^"]*"|'[^']*'|[^\s:#'"\[{|>&*!%@-][^:]*):)(?:[\s\p{Zs}]|$)|([\pL_][\pL\pN_-]*:)[^:/])`)
	// tomlKey captures the name that begins a line, with its equals sign.
	tomlKey = regexp.MustCompile(`^((?:"(?:[^"\\]|\\.)*"|'[^']*'|[\pL\pN_. \t-])+=)`)
	// blankLines matches what parts two paragraphs.
	blankLines = regexp.MustCompile(`\n\s*\n`)
)

// Cut splits a text around its front matter. That is what stands between two fences at its start, if it is a map of its
// notation, or at least begins with a property. Otherwise the first fence is a rule of Markdown.
func Cut(text []byte) Parts {
	text = bytes.TrimPrefix(text, []byte(byteOrderMark))
	parts := fenced(text)
	if parts.Notation == None || !parts.hasData() {
		return Parts{Body: text}
	}
	return parts
}

// Length returns the number of bytes before the body of a text.
func Length(text []byte) int { return len(text) - len(Cut(text).Body) }

// fenced splits a text at its fences, whatever stands between them. The result is zero without both.
func fenced(text []byte) Parts {
	var notation Notation
	var closers []string
	start, at := 0, 0 // of the data, and of the line
	for whole := range bytes.Lines(text) {
		line := bytes.TrimRight(whole, " \t\r\n")
		switch {
		case at == 0 && string(line) == "---":
			notation, closers, start = YAML, []string{"---", "..."}, len(whole)
		case at == 0 && string(line) == "+++":
			notation, closers, start = TOML, []string{"+++"}, len(whole)
		case at == 0:
			return Parts{}
		case len(line) == len("---") && slices.Contains(closers, string(line)):
			return Parts{notation, text[:start], text[start:at], whole, text[at+len(whole):]}
		}
		at += len(whole)
	}
	return Parts{}
}

// hasData tells front matter from prose between two rules.
func (p Parts) hasData() bool {
	first := firstEntry(p.Data)
	switch {
	case first == nil: // "# Words" is a comment, but beside a blank line it is a heading
		return !blankLines.Match(slices.Concat([]byte("\n"), p.Data))
	case p.Notation == TOML: // its grammar allows no other start, so its parser need not be asked
		return p.KeyLength(first) > 0 || first[0] == '['
	case !beginsBlank(p.Data) && p.KeyLength(first) > 0:
		return true
	}
	if fields, isValid := YAMLFields(p.Data); isValid {
		return len(fields) > 0
	}
	// A rule usually has a blank line behind it, and prose may begin with "Note:". So one property is too little here.
	for _, paragraph := range blankLines.Split(string(bytes.TrimSpace(p.Data)), -1) {
		if p.KeyLength(firstEntry([]byte(paragraph))) == 0 {
			return false
		}
	}
	return true
}

func beginsBlank(data []byte) bool {
	line, _, _ := bytes.Cut(data, []byte("\n"))
	return len(bytes.TrimSpace(line)) == 0
}

// firstLine returns the first line that is neither blank nor a comment, or nil.
func firstLine(data []byte) []byte {
	for line := range bytes.Lines(data) {
		if words := bytes.TrimLeft(line, " \t\r\n"); len(words) > 0 && words[0] != '#' {
			return line
		}
	}
	return nil
}

// firstEntry is [firstLine] without its indentation.
func firstEntry(data []byte) []byte { return bytes.TrimLeft(firstLine(data), " \t\r") }

// Margin returns the indentation of the first property, which pasted text has on all lines.
func (p Parts) Margin() []byte {
	line := firstLine(p.Data)
	return line[:len(line)-len(bytes.TrimLeft(line, " \t"))]
}

// KeyLength returns the length of the name with which a line of Data begins, up to and with its colon or equals sign.
// It is 0 if the line sets no property.
func (p Parts) KeyLength(line []byte) int {
	key := yamlKey
	if p.Notation == TOML {
		key = tomlKey
	}
	found := key.FindSubmatchIndex(line)
	if found == nil {
		return 0
	}
	return slices.Max(found[2:])
}

// YAMLFields returns the keys and values of a map, in turns. It reports false for anything but one map or mere comments,
// and for more than [MaxBytes].
func YAMLFields(data []byte) (fields []*yaml.Node, isValid bool) {
	if len(data) > MaxBytes {
		return nil, false
	}
	decoder := yaml.NewDecoder(bytes.NewReader(data))
	var root, rest yaml.Node
	if err := decoder.Decode(&root); err != nil {
		return nil, errors.Is(err, io.EOF)
	}
	if err := decoder.Decode(&rest); !errors.Is(err, io.EOF) { // a line with less indentation than the first ends the map
		return nil, false
	}
	return root.Content[0].Content, root.Content[0].Kind == yaml.MappingNode
}
