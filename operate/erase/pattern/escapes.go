package pattern

import (
	"bytes"
	"encoding/hex"
	"html"
	"strings"
	"unicode"
	"unicode/utf16"
	"unicode/utf8"

	"golang.org/x/text/encoding/charmap"
)

// The functions of this file read one character at the beginning of some bytes. A size of 0 means that there is none.

// maxEscape is the length of the longest entity of HTML.
const maxEscape = len("&CounterClockwiseContourIntegral;")

// literal takes a byte that is no UTF-8 for Windows-1252, in which spreadsheets are often saved.
func literal(b []byte) (r rune, size int) {
	r, size = utf8.DecodeRune(b)
	if r == utf8.RuneError && size == 1 {
		r = charmap.Windows1252.DecodeByte(b[0])
	}
	return r, size
}

// isInsideCharacter reports whether an offset splits a character of UTF-8.
func isInsideCharacter(content []byte, at int) bool {
	for back := 1; back < utf8.UTFMax && back <= at; back++ {
		if _, size := utf8.DecodeRune(content[at-back:]); size > back {
			return true
		}
	}
	return false
}

func escape(b []byte) (r rune, size int) {
	if len(b) < 2 {
		return 0, 0
	}
	switch b[0] {
	case '%':
		return percentEscape(b)
	case '&':
		return entity(b)
	case '\\':
		return backslashEscape(b)
	}
	return 0, 0
}

func percentEscape(b []byte) (r rune, size int) {
	var decoded [utf8.UTFMax]byte
	count := 0
	for ; count < len(decoded) && len(b) >= 3 && b[0] == '%'; count++ {
		if _, err := hex.Decode(decoded[count:], b[1:3]); err != nil {
			break
		}
		b = b[3:]
	}
	r, size = literal(decoded[:count])
	return r, 3 * size
}

func entity(b []byte) (r rune, size int) {
	size = bytes.IndexByte(b[:min(len(b), maxEscape)], ';') + 1
	text := html.UnescapeString(string(b[:size]))
	r, length := utf8.DecodeRuneInString(text)
	if length != len(text) {
		return 0, 0
	}
	return r, size
}

// backslashEscape reads those of Markdown and JSON.
func backslashEscape(b []byte) (r rune, size int) {
	r = rune(b[1])
	if r < utf8.RuneSelf && (unicode.IsPunct(r) || unicode.IsSymbol(r)) {
		return r, 2
	}
	if strings.ContainsRune("nrt\r\n", r) {
		return ' ', 2
	}
	r, size = codeUnit(b)
	if low, lowSize := codeUnit(b[size:]); utf16.IsSurrogate(r) {
		return utf16.DecodeRune(r, low), size + lowSize
	}
	return r, size
}

func codeUnit(b []byte) (r rune, size int) {
	const length = len(`\u0000`)
	if len(b) < length || !bytes.HasPrefix(b, []byte(`\u`)) {
		return 0, 0
	}
	var unit [2]byte
	if _, err := hex.Decode(unit[:], b[2:length]); err != nil {
		return 0, 0
	}
	return rune(unit[0])<<8 | rune(unit[1]), length
}

// firstCharacter prefers an escape.
func firstCharacter(b []byte) (r rune, size int) {
	if r, size = escape(b); size > 0 {
		return r, size
	}
	return literal(b)
}

// lastCharacter is firstCharacter for the end of some bytes.
func lastCharacter(b []byte) (r rune, size int) {
	for at := max(0, len(b)-maxEscape); at < len(b); at++ {
		if r, size = escape(b[at:]); at+size == len(b) {
			return r, size
		}
	}
	_, size = utf8.DecodeLastRune(b)
	return literal(b[len(b)-size:])
}

// Unescape returns a text with characters in the place of escapes.
func Unescape(text string) string {
	var plain strings.Builder
	for rest := []byte(text); len(rest) > 0; {
		r, size := firstCharacter(rest)
		plain.WriteRune(r)
		rest = rest[size:]
	}
	return plain.String()
}

// appendGapEnds adds the offsets at which a word may follow the blanks that begin at one. In a quote, the signs at the
// beginning of a line count as blanks.
func appendGapEnds(ends []int, content []byte, at int) []int {
	for beginsLine := false; ; {
		size := blank(content[at:])
		if beginsLine && bytes.HasPrefix(content[at:], []byte(">")) {
			size = 1
		}
		if size == 0 {
			return ends
		}
		at += size
		beginsLine = beginsLine || content[at-1] == '\n'
		if r, _ := literal(content[at:]); !unicode.IsSpace(r) {
			ends = append(ends, at)
		}
	}
}

// blank returns the size of a space or line break, also as HTML and the queries of URLs write them.
func blank(b []byte) int {
	if r, size := firstCharacter(b); unicode.IsSpace(r) {
		return size
	}
	for _, spelling := range []string{"+", "<br>", "<br/>", "<br />"} {
		if bytes.EqualFold(b[:min(len(b), len(spelling))], []byte(spelling)) {
			return len(spelling)
		}
	}
	return 0
}
