package docx

import (
	"strconv"
	"strings"
	"unicode"

	"github.com/beevik/etree"
)

// dingbats are the ticks, boxes, arrows and faces of the fonts that draw a picture for a letter.
var dingbats = map[string]map[rune]rune{
	"Wingdings": {
		0x28: '☎', 0x2A: '✉', 0x46: '☞', 0x4A: '☺', 0x4B: '😐', 0x4C: '☹', 0x6C: '●', 0x6E: '■', 0x6F: '☐', 0x70: '☐', 0x71: '❑',
		0x72: '❒', 0x78: '☒', 0x9F: '•', 0xA1: '○', 0xA7: '▪', 0xA8: '☐', 0xAB: '★', 0xD8: '➢', 0xDF: '←', 0xE0: '→', 0xE1: '↑',
		0xE2: '↓', 0xE7: '⬅', 0xE8: '➡', 0xEF: '⇦', 0xF0: '⇨', 0xF3: '⬄', 0xFB: '✗', 0xFC: '✓', 0xFD: '☒', 0xFE: '☑',
	},
	"Wingdings 2": {0x2A: '☐', 0x4F: '✗', 0x50: '✓', 0x51: '☒', 0x52: '☑', 0x53: '☒', 0x54: '☒', 0xA3: '☐'},
	"Wingdings 3": {},
	"Webdings":    {0x61: '✔', 0x63: '☐', 0x72: '✕'},
}

// privateCodes is where such fonts have their 256 signs a second time.
const privateCodes = 0xF000

// inUnicode returns what a font draws for a text, with U+FFFD for the signs that are not known.
func inUnicode(font, written string) string {
	signs, draws := dingbats[font]
	if !draws {
		return written
	}
	return strings.Map(func(r rune) rune {
		if r&^0xFF == privateCodes {
			r -= privateCodes
		}
		switch {
		case signs[r] != 0:
			return signs[r]
		case r > 0xFF || unicode.IsSpace(r):
			return r
		}
		return unicode.ReplacementChar
	}, written)
}

func fontOf(run *etree.Element) string { return attribute(child(run, "w:rPr", "w:rFonts"), "w:ascii") }

// spellOut is the rule that replaces signs and rare kinds of breaks. pandoc itself knows the font Symbol.
func (r *reducer) spellOut(e *etree.Element) []*etree.Element {
	switch e.FullTag() {
	case "w:cr", "w:br":
		return keep(etree.NewElement("w:br"))
	case "w:ptab":
		return keep(etree.NewElement("w:tab"))
	case "w:sym":
		code, err := strconv.ParseUint(attribute(e, "w:char"), 16, 16)
		if font := attribute(e, "w:font"); err == nil && font != "Symbol" {
			return keep(text(r.signs(font, string(rune(code)))))
		}
	case "w:r":
		if t := child(e, "w:t"); t != nil && dingbats[fontOf(e)] != nil {
			t.SetText(r.signs(fontOf(e), t.Text()))
			remove(properties(e), "w:rFonts")
		}
	}
	return keep(e)
}

// signs is inUnicode, and counts the unknown signs.
func (r *reducer) signs(font, written string) string {
	drawn := inUnicode(font, written)
	const unknown = string(unicode.ReplacementChar)
	if n := strings.Count(drawn, unknown) - strings.Count(written, unknown); n > 0 {
		r.Dropped[unknownSigns] += n
	}
	return drawn
}
