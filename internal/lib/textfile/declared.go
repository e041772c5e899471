package textfile

import (
	"bufio"
	"bytes"
	"encoding/xml"
	"fmt"
	"io"
	"strings"
	"unicode/utf8"

	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/htmlindex"
	"golang.org/x/text/encoding/ianaindex"
)

// Encoding returns the encoding that browsers know by label. IANA adds the code pages of DOS, which zip archives use.
func Encoding(label string) (encoding.Encoding, error) {
	if found, err := htmlindex.Get(label); err == nil {
		return found, nil
	}
	if found, err := ianaindex.IANA.Encoding(label); err == nil && found != nil {
		return found, nil
	}
	return nil, fmt.Errorf("the encoding %q is unknown; examples are cp850, cp866, gbk, big5, shift_jis and euc-kr", label)
}

// DecodeAs is [Decode] for bytes whose encoding a file or a flag declares by label. A byte order mark counts more,
// because an editor that converts a file leaves the declaration in it.
func DecodeAs(label string, raw []byte) ([]byte, error) {
	declared, err := Encoding(label)
	if err != nil {
		return nil, err
	}
	if MarkOf(raw) != NoMark || isUnicode(declared) {
		return Decode(raw)
	}
	text, err := declared.NewDecoder().Bytes(raw)
	if err != nil || bytes.ContainsRune(text, utf8.RuneError) { // which stands for bytes that the encoding lacks
		return nil, fmt.Errorf("it is not in the encoding %s", label)
	}
	return text, nil
}

// NewXMLDecoder returns a decoder that follows the byte order mark of r, or else its declaration.
// Package xml refuses what is then not UTF-8.
func NewXMLDecoder(r io.Reader) *xml.Decoder {
	buffered := bufio.NewReader(r)
	start, _ := buffered.Peek(len(UTF8Mark)) // the decoder reads again, and reports the error
	isMarked := MarkOf(start) != NoMark
	decoder := xml.NewDecoder(NewUncheckedReader(buffered))
	decoder.CharsetReader = func(label string, input io.Reader) (io.Reader, error) {
		declared, err := Encoding(label)
		if err != nil {
			return nil, err
		}
		if isMarked || isUnicode(declared) {
			return input, nil
		}
		return declared.NewDecoder().Reader(input), nil
	}
	return decoder
}

// isUnicode reports whether e is UTF-8 or UTF-16. Only the byte order mark tells those apart: a declaration that
// could be read without one does not stand in UTF-16.
func isUnicode(e encoding.Encoding) bool {
	name, err := htmlindex.Name(e)
	return err == nil && strings.HasPrefix(name, "utf-")
}
