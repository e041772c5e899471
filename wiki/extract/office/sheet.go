package office

import (
	"regexp"
	"strconv"
	"strings"
	"sync"

	"github.com/erwik/erwik/internal/lib/doctext"
)

// maxStrings bounds the memory of a workbook's shared strings, each of which also
// costs stringCost bytes.
const (
	maxStrings = 32 << 20
	stringCost = 32
)

// workbook holds what the sheets of an Excel file share.
type workbook struct {
	shared  []sharedString
	size    int // of shared
	formats numberFormats
}

type sharedString struct {
	text   string
	isUsed bool
}

// readStrings reads the texts to which cells refer by number, from the part name of d.
func (b *workbook) readStrings(d *document, name string) {
	var current strings.Builder
	d.walk(name, ignored, visitor{
		start: func(e *element) {
			if e.name == "si" {
				current.Reset()
				b.size += stringCost
			}
		},
		text: func(e *element, text string) {
			if e.name == "t" && e.parent.name != "rPh" && b.size <= maxStrings {
				current.WriteString(text)
				b.size += len(text)
			}
		},
		end: func(e *element) {
			if e.name == "si" && b.size <= maxStrings {
				b.shared = append(b.shared, sharedString{text: unescapeCell(current.String())})
			}
		},
	})
	if b.size > maxStrings {
		d.out.Lose(doctext.TooLong)
	}
}

// noteUnused adds the strings that no cell has to the hidden text of d.
func (b *workbook) noteUnused(d *document) {
	for _, s := range b.shared {
		if !s.isUsed {
			d.out.Note(s.text)
		}
	}
}

// unescapeCell replaces sequences such as _x000D_ in text by their characters.
func unescapeCell(text string) string {
	var result strings.Builder
	for {
		before, after, found := strings.Cut(text, "_x")
		if !found {
			return result.String() + text
		}
		result.WriteString(before)
		digits, rest, isClosed := strings.Cut(after, "_")
		if code, err := strconv.ParseUint(digits, 16, 16); err == nil && isClosed && len(digits) == 4 {
			result.WriteRune(rune(code))
			text = rest
		} else {
			result.WriteString("_x")
			text = after
		}
	}
}

// sheet reads a worksheet, with a line for each row. Filtered and hidden rows and columns
// count as shown: they are one way to look at the table, which a click changes.
type sheet struct{ *markup }

func (s *sheet) visitor() visitor { return visitor{start: s.start, end: s.end, text: s.text} }

func (s *sheet) text(e *element, text string) {
	switch {
	case e.name == "v":
		s.write(e, s.valueOf(e.parent, text))
	case e.name == "t":
		s.write(e, unescapeCell(text))
	case e.parent.name == "headerFooter":
		s.write(e, headerCodes().ReplaceAllString(text, " $1")+"\n")
	default:
		s.markup.text(e, text)
	}
}

// headerCodes matches the fonts, colours, sizes and fields in a header. Its group
// is a literal ampersand.
var headerCodes = sync.OnceValue(func() *regexp.Regexp {
	return regexp.MustCompile(`&(?:(&)|"[^"]*"|K.{6}|\d+|.)`)
})

// valueOf returns what cell shows for its stored value.
func (s *sheet) valueOf(cell *element, value string) string {
	switch cell.attr("t") {
	case "s":
		index, err := strconv.Atoi(strings.TrimSpace(value))
		if err != nil || index < 0 || index >= len(s.book.shared) {
			s.out.Lose(doctext.Damaged)
			return ""
		}
		s.book.shared[index].isUsed = true
		return s.book.shared[index].text
	case "b":
		return strings.ToUpper(strconv.FormatBool(isTrue(value)))
	case "", "n":
		return s.book.formats.apply(cell.number("s", 0), value)
	}
	return unescapeCell(value)
}

func (s *sheet) end(e *element) {
	switch e.name {
	case "c":
		s.write(e, " ")
	case "row":
		s.write(e, "\n")
	}
}
