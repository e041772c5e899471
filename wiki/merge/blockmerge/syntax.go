package blockmerge

import "strings"

// syntax says how the lines of a text are read. It is less exact than the renderer, but keeps every byte, and gives
// each line of a list or paragraph a block of its own.
type syntax struct {
	quotes int  // how many quotations the text is in
	isCode bool // or front matter
}

// bare returns a line without its marks of quotation and its outer spaces, and the width of its indent.
func (x syntax) bare(line string) (rest string, indent int) {
	for range x.quotes {
		line = strings.TrimPrefix(strings.TrimLeft(line, " \t"), ">")
		line = strings.TrimPrefix(line, " ")
	}
	rest = strings.TrimLeft(line, " \t")
	spaces := line[:len(line)-len(rest)]
	return strings.TrimRight(rest, " \t\r\n"), len(spaces) + 3*strings.Count(spaces, "\t")
}

// lengthWhile returns the length of the first lines of a text whose bare form passes a test.
func (x syntax) lengthWhile(text string, passes func(bare string) bool) int {
	length := 0
	for line := range strings.Lines(text) {
		if bare, _ := x.bare(line); !passes(bare) {
			break
		}
		length += len(line)
	}
	return length
}

func firstLine(text string) string { return text[:strings.IndexByte(text, '\n')+1] }

func lastLine(text string) string {
	return text[strings.LastIndexByte(strings.TrimSuffix(text, "\n"), '\n')+1:]
}

func isEmpty(bare string) bool { return bare == "" }

func isQuoted(bare string) bool { return strings.HasPrefix(bare, ">") }

// underlineLevel returns the level of the heading that a line underlines, or 0.
func underlineLevel(bare string) int {
	switch {
	case len(bare) < 3:
		return 0
	case strings.Trim(bare, "=") == "":
		return 1
	case strings.Trim(bare, "-") == "":
		return 2
	}
	return 0
}

// isSection reports whether a line of code begins a section, as in TOML and INI files.
func isSection(bare string) bool {
	return bare[0] == '[' && strings.HasSuffix(bare, "]") && !strings.Contains(bare, ",")
}

// isLabel reports whether a line names the list below it, as "Has a key:" does.
func isLabel(bare string) bool { return strings.HasSuffix(bare, ":") || strings.HasSuffix(bare, "：") }

func isBold(bare string) bool {
	bare = strings.TrimSuffix(bare, ":")
	return len(bare) > 4 && strings.HasPrefix(bare, "**") && strings.Index(bare[2:], "**") == len(bare)-4
}

// isMarkup reports whether a line says nothing at its place: a rule, HTML tags such as an anchor, or the definition
// of a link or footnote.
func isMarkup(bare string) bool {
	if label, rest, _ := strings.Cut(bare, "]"); strings.HasPrefix(label, "[") && strings.HasPrefix(rest, ":") {
		return true
	}
	for strings.HasPrefix(bare, "<") {
		tag, rest, isClosed := strings.Cut(bare, ">")
		if !isClosed || strings.HasPrefix(tag, "<img") || strings.HasPrefix(tag, "<http") {
			return false
		}
		bare = rest
	}
	return strings.Trim(bare, "-*_ ") == ""
}
