package textfile

import (
	"bytes"

	"golang.org/x/text/encoding/unicode"
)

// Mark is the byte order mark with which a file begins. It lets a program write a text back as it found it.
type Mark string

// The marks that [Decode] follows.
const (
	NoMark      Mark = ""
	UTF8Mark    Mark = "\xef\xbb\xbf"
	UTF16LEMark Mark = "\xff\xfe"
	UTF16BEMark Mark = "\xfe\xff"
)

// MarkOf returns the mark of a file that begins with raw.
func MarkOf(raw []byte) Mark {
	for _, mark := range []Mark{UTF8Mark, UTF16LEMark, UTF16BEMark} {
		if bytes.HasPrefix(raw, []byte(mark)) {
			return mark
		}
	}
	return NoMark
}

// Encode is the reverse of [Decode]: it returns a file that begins with m, and has text in that encoding.
func (m Mark) Encode(text []byte) ([]byte, error) {
	switch m {
	case UTF16LEMark:
		return unicode.UTF16(unicode.LittleEndian, unicode.UseBOM).NewEncoder().Bytes(text)
	case UTF16BEMark:
		return unicode.UTF16(unicode.BigEndian, unicode.UseBOM).NewEncoder().Bytes(text)
	}
	return append([]byte(m), text...), nil
}
