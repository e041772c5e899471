package extract

import (
	"strings"
	"testing"

	"github.com/erwik/erwik/internal/lib/doctext"
)

func TestEncodings(t *testing.T) {
	for _, c := range []struct {
		name, raw, want string
		inPart          bool
	}{
		{"UTF-8", "Größe;5 €", "Größe;5 €", false},
		{"UTF-8 with a mark", "\ufeffGröße", "Größe", false},
		{"UTF-16 with a mark", "\xff\xfe\xd3\x59\x0d\x54,\x00a\x00", "姓名,a", false},
		{"Windows-1252", "Gr\xf6\xdfe;Preis\n5 \xb1\xbd mm", "Gr\ufffde;Preis\n5 \ufffd mm", true},
		{"Windows-1251", "\xcc\xee\xf1\xea\xe2\xe0;Moscow", "\ufffd;Moscow", true},
		{"UTF-16 without a mark", "a\x00b\x00", "a b", true},
	} {
		got, err := readPlain(strings.NewReader(c.raw), int64(len(c.raw)))
		if err != nil || got.Parts[0] != c.want || got.Truncated != c.inPart {
			t.Errorf("%s: got %+v, %v, want %q, in part: %t", c.name, got, err, c.want, c.inPart)
		}
	}
}

func TestFailures(t *testing.T) {
	for raw, want := range map[string]error{"\ufeff \n": doctext.NoText, "PK\x03\x04\x14": doctext.Damaged, "a\x00\x00\x00\x00b": nil} {
		if _, got := readPlain(strings.NewReader(raw), int64(len(raw))); got != want {
			t.Errorf("%q: got %v, want %v", raw, got, want)
		}
	}
}

func TestColoursOfLogsAreDropped(t *testing.T) {
	const raw = "\x1b[1;31merror\x1b[0m: full"
	if got, err := readPlain(strings.NewReader(raw), int64(len(raw))); err != nil || got.Parts[0] != "error: full" {
		t.Errorf("got %q, %v, want error: full", got.Parts, err)
	}
}
