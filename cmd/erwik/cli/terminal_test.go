package cli

import (
	"slices"
	"strings"
	"testing"
	"unicode"
	"unicode/utf8"
)

// FuzzControlFilter: however a text is split into writes, no control character passes, and plain text stays.
func FuzzControlFilter(f *testing.F) {
	for _, text := range []string{"a\x1b[2J\r\b\a\x7f", "\u009b2J", "\x9b2J\xc2", "你好\t👩\u200d💻\n"} {
		f.Add(text, uint8(0))
	}
	isPlain := func(text string) bool {
		return utf8.ValidString(text) && !strings.ContainsFunc(text, func(r rune) bool { return unicode.IsControl(r) && r != '\n' && r != '\t' })
	}
	f.Fuzz(func(t *testing.T, text string, step uint8) {
		var out strings.Builder
		filter := newControlFilter(&out)
		for part := range slices.Chunk([]byte(text), int(step)+1) {
			if n, err := filter.Write(part); n != len(part) || err != nil {
				t.Fatalf("wrote %d bytes of %q: %v", n, part, err)
			}
		}
		if got := out.String(); !isPlain(got) || isPlain(text) && got != text {
			t.Errorf("%q becomes %q", text, got)
		}
	})
}
