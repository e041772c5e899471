package codepage

import (
	"bytes"
	"slices"
	"unicode/utf8"

	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/charmap"
	utf "golang.org/x/text/encoding/unicode"
)

// sampleSize is how many bytes of a text decide on its code page.
const sampleSize = 4 << 10

// Unlike names, texts have punctuation and symbols.
const anyIdeographText = `^[[:ascii:]\p{Han}\p{P}\p{S}\p{N}\x{3000}-\x{30FF}\x{FF01}-\x{FF5E}]*$`

// textGuesses has the code pages in which Windows saves texts.
var textGuesses = []guess{
	{label: "shift_jis", like: `[ぁ-ヶー]{2}`, unlike: `\x{FFFD}`},
	{label: "windows-1250", like: `[A-Za-z][a-z][łąźżťě][a-z]|[a-z]ří`, unlike: `[^[:ascii:]]{6}|\x{FFFD}`},
	{label: "windows-1252", unlike: noLatinWord},
	{label: "euc-kr", like: `[가-힣]{2}`, unlike: `[\p{Han}\x{FFFD}]`, paired: true},
	{label: "gbk", like: anyIdeographText, unlike: `\x{FFFD}`, paired: true},
	{label: "windows-1251", like: `[А-я]{3}`, unlike: `[а-я][А-Я][А-Я]|[а-я][А-Я][а-я][А-Я]|[A-Za-z][А-я]+[A-Za-z]|[А-я][¤¦§¬±µ¶·Ѕѕјќџ]`},
	{label: "shift_jis", like: anyIdeographText, unlike: `\x{FFFD}`},
	{label: "big5", like: anyIdeographText, unlike: `\x{FFFD}`},
	{label: "gbk", like: anyIdeographText, unlike: `\x{FFFD}`},
	{label: "windows-1251", like: `([а-я]{5}.*){3}`},
}

// OfText returns the likely encoding of raw, the beginning of a text file. If
// nothing fits, that is Windows-1252, as in browsers.
func OfText(raw []byte) encoding.Encoding {
	if order, ok := wideOrder(raw[:min(len(raw), sampleSize)]); ok {
		return utf.UTF16(order, utf.UseBOM)
	}
	if isMostlyUTF8(raw) {
		return utf.UTF8BOM
	}
	if found, err := Find(firstFit(textGuesses, sampleOf(raw), "windows-1252")); err == nil {
		return found
	}
	return charmap.Windows1252
}

// wideOrder recognises UTF-16 by its mark, or by the zeros beside ASCII characters.
func wideOrder(start []byte) (order utf.Endianness, ok bool) {
	if bytes.HasPrefix(start, []byte{0xff, 0xfe}) || bytes.HasPrefix(start, []byte{0xfe, 0xff}) {
		return utf.LittleEndian, true // the mark overrides this order
	}
	var zeros [2]int // at even and at odd offsets
	for i, b := range start {
		if b == 0 {
			zeros[i%2]++
		}
	}
	margin := 1 + len(start)/32
	if zeros[0] > zeros[1]+margin {
		return utf.BigEndian, true
	}
	return utf.LittleEndian, zeros[1] > zeros[0]+margin
}

// isMostlyUTF8 tolerates stray bytes in raw, such as those of a cut character.
func isMostlyUTF8(raw []byte) bool {
	valid, invalid := 0, 0
	for len(raw) > 0 {
		r, size := utf8.DecodeRune(raw)
		if size > 1 {
			valid++
		} else if r == utf8.RuneError {
			invalid++
		}
		raw = raw[size:]
	}
	return valid >= 2*invalid
}

// sampleOf returns the first words of raw that are not ASCII. It cuts only at
// bytes that are no part of a longer character in any of the code pages.
func sampleOf(raw []byte) string {
	var sample []byte
	for word := range bytes.FieldsFuncSeq(raw, func(r rune) bool { return r < '0' }) {
		if slices.Max(word) >= utf8.RuneSelf {
			sample = append(sample, word...)
			sample = append(sample, ' ')
		}
		if len(sample) >= sampleSize {
			break
		}
	}
	return string(sample)
}
