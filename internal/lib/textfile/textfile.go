// Package textfile is the one place where bytes become text.
//
// A text is UTF-8, or UTF-16 with a byte order mark. Another encoding is read only if a file or a flag declares it.
// Nothing is guessed, because a wrong guess stores gibberish without a word.
package textfile

import (
	"bytes"
	"errors"
	"io"

	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"
)

// These errors say why bytes are no text. The caller puts the name of the file before them.
var (
	ErrNotUTF8 = errors.New("it is not UTF-8; save it as UTF-8")
	// ErrNUL also catches UTF-16 without a byte order mark, in which ASCII is valid UTF-8.
	ErrNUL = errors.New("it holds a NUL byte, so it is not UTF-8 text; save it as UTF-8")
)

// Decode returns the text in raw as UTF-8, without its byte order mark. The error is [ErrNotUTF8] or [ErrNUL].
func Decode(raw []byte) ([]byte, error) {
	text, _, err := transform.Bytes(transform.Chain(followMark(), encoding.UTF8Validator), raw)
	if err != nil || isDamagedUTF16(raw, text) {
		return nil, ErrNotUTF8
	}
	if bytes.IndexByte(text, 0) >= 0 {
		return nil, ErrNUL
	}
	return text, nil
}

// isDamagedUTF16 reports whether raw is UTF-16 with an odd byte or half a surrogate pair. The decoder puts U+FFFD into
// text for those. A file may also have that character itself, but only then does text encode to the same bytes.
func isDamagedUTF16(raw, text []byte) bool {
	mark := MarkOf(raw)
	isUTF16 := mark == UTF16LEMark || mark == UTF16BEMark
	if !isUTF16 || !bytes.Contains(text, []byte("\uFFFD")) {
		return false
	}
	again, err := mark.Encode(text)
	return err != nil || !bytes.Equal(again, raw)
}

// Unchecked is [Decode] without its refusals: what has no byte order mark stays as it is. It is for content that
// need not be text throughout, such as a secret or git's own files, and for content that the caller checks.
func Unchecked(raw []byte) []byte {
	text, _, _ := transform.Bytes(followMark(), raw) // only the validator fails
	return text
}

// NewUncheckedReader is [Unchecked] for a stream.
func NewUncheckedReader(r io.Reader) io.Reader { return transform.NewReader(r, followMark()) }

func followMark() transform.Transformer { return unicode.BOMOverride(transform.Nop) }
