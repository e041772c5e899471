package importer

import (
	"regexp"
	"strings"
)

// firstLine returns the first line of a text, with its newline.
func firstLine(text string) string {
	if end := strings.IndexByte(text, '\n'); end >= 0 {
		return text[:end+1]
	}
	return text
}

// fenceStart matches a line that begins or ends a block of code.
var fenceStart = regexp.MustCompile("^[ \t>]*(?:[-*+] |\\d+\\. )?(`{3,}|~{3,})([^`]*)$")

// fence follows the blocks of code in a text, line by line.
type fence string

// holds takes the next line, and reports whether it belongs to a block of code.
func (f *fence) holds(line string) bool {
	if !strings.Contains(line, "```") && !strings.Contains(line, "~~~") {
		return *f != ""
	}
	found := fenceStart.FindStringSubmatch(line)
	switch {
	case found == nil:
		return *f != ""
	case *f == "":
		*f = fence(found[1])
	case strings.HasPrefix(found[1], string(*f)) && strings.TrimSpace(found[2]) == "":
		*f = ""
	}
	return true
}

// mapProse changes the lines that are not in blocks of code.
func mapProse(text string, change func(line string) string) string {
	var b strings.Builder
	var code fence
	for line := range strings.Lines(text) {
		if !code.holds(line) {
			line = change(line)
		}
		b.WriteString(line)
	}
	return b.String()
}

// markupSigns matches what Markdown would not show as it is.
var markupSigns = regexp.MustCompile("[\\\\`*\\[\\]<|$~{]|\\b_|_\\b|==|%%|&#?\\w+;|(^|\\s)#")

// escapeText returns Markdown that shows a line of text as it is.
func escapeText(text string) string {
	return markupSigns.ReplaceAllStringFunc(text, func(sign string) string {
		if strings.HasSuffix(sign, "#") {
			return sign[:len(sign)-1] + `\#`
		}
		return `\` + sign
	})
}
