package doctext

import (
	"slices"
	"strings"
	"testing"
	"unicode/utf8"
)

func TestSpelling(t *testing.T) {
	var out Collector
	out.Show(" oﬃce\t\x00 care\u00adtaker \r\n\r\n ⽂ u\u0308 m² \xff ")
	got, err := out.Result()
	if want := []string{"office caretaker\n文 ü m² \ufffd"}; err != nil || !slices.Equal(got.Parts, want) {
		t.Errorf("got %q, %v, want %q", got.Parts, err, want)
	}
}

func TestHiddenTextIsBounded(t *testing.T) {
	var out Collector
	out.Note(strings.Repeat("雪", MaxHidden/4))
	out.Hide(strings.Repeat("雨", MaxHidden/4))
	got, err := out.Result()
	if err != NoText || !got.Truncated || len(got.Hidden) > MaxHidden || !utf8.ValidString(got.Hidden) {
		t.Errorf("got %d bytes, truncated %v, %v; want no text, and valid hidden text cut at its limit", len(got.Hidden), got.Truncated, err)
	}
}
