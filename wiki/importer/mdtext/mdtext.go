// Package mdtext has the small operations on Markdown that the sources of an import share: escaping text,
// telling prose from blocks of code, and rewriting links. They leave all other bytes of a text as they are.
package mdtext

import (
	"strings"

	"github.com/erwik/erwik/internal/lib/lazyregexp"
)

// FirstLine returns the first line of a text, with its newline.
func FirstLine(text string) string {
	if end := strings.IndexByte(text, '\n'); end >= 0 {
		return text[:end+1]
	}
	return text
}

// fenceStart matches a line that begins or ends a block of code.
var fenceStart = lazyregexp.New("^[ \t>]*(?:[-*+] |\\d+\\. )?(`{3,}|~{3,})([^`]*)$")

// Fence follows the blocks of code in a text, line by line.
type Fence string

// Holds takes the next line, and reports whether it belongs to a block of code.
func (f *Fence) Holds(line string) bool {
	if !strings.Contains(line, "```") && !strings.Contains(line, "~~~") {
		return *f != ""
	}
	found := fenceStart.FindStringSubmatch(line)
	switch {
	case found == nil:
		return *f != ""
	case *f == "":
		*f = Fence(found[1])
	case strings.HasPrefix(found[1], string(*f)) && strings.TrimSpace(found[2]) == "":
		*f = ""
	}
	return true
}

// MapProse changes the lines that are not in blocks of code.
func MapProse(text string, change func(line string) string) string {
	var b strings.Builder
	var code Fence
	for line := range strings.Lines(text) {
		if !code.Holds(line) {
			line = change(line)
		}
		b.WriteString(line)
	}
	return b.String()
}

// MapPassages is like MapProse, but changes all lines between two blocks of code at once.
func MapPassages(text string, change func(prose string) string) string {
	var b, prose strings.Builder
	var code Fence
	for line := range strings.Lines(text) {
		if !code.Holds(line) {
			prose.WriteString(line)
			continue
		}
		b.WriteString(change(prose.String()) + line)
		prose.Reset()
	}
	return b.String() + change(prose.String())
}

var codeSpan = lazyregexp.New("``+.*?``+|`[^`]*`")

// MapOutsideCode changes the parts of a line that are not code.
func MapOutsideCode(line string, change func(words string) string) string {
	var b strings.Builder
	at := 0
	for _, code := range codeSpan.FindAllStringIndex(line, -1) {
		b.WriteString(change(line[at:code[0]]) + line[code[0]:code[1]])
		at = code[1]
	}
	return b.String() + change(line[at:])
}

// RenameLanguage changes the name of a language in the lines that begin blocks of code.
func RenameLanguage(text, from, to string) string {
	var b strings.Builder
	var code Fence
	for line := range strings.Lines(text) {
		wasProse := code == ""
		if code.Holds(line) && wasProse && strings.HasSuffix(strings.TrimSpace(line), string(code)+from) {
			line = strings.Replace(line, from, to, 1)
		}
		b.WriteString(line)
	}
	return b.String()
}

// markupSigns matches what Markdown would not show as it is.
var markupSigns = lazyregexp.New("[\\\\`*\\[\\]<|$~{]|\\b_|_\\b|==|%%|&#?\\w+;|(^|\\s)#")

// Escape returns Markdown that shows a line of text as it is.
func Escape(text string) string {
	return markupSigns.ReplaceAllStringFunc(text, func(sign string) string {
		if strings.HasSuffix(sign, "#") {
			return sign[:len(sign)-1] + `\#`
		}
		return `\` + sign
	})
}
