package textfile

import (
	"errors"
	"strings"
	"testing"
)

func TestDecode(t *testing.T) {
	long := strings.Repeat("a", 10_000)
	for _, c := range []struct {
		name, raw, want string
		err             error
	}{
		{"empty", "", "", nil},
		{"UTF-8", "Größe\r\n", "Größe\r\n", nil},
		{"UTF-8 with a mark", "\ufeffGröße", "Größe", nil},
		{"UTF-8 behind much ASCII", long + "ö", long + "ö", nil},
		{"UTF-16 LE", "\xff\xfeG\x00\xf6\x00\x3d\xd8\x00\xde", "Gö😀", nil},
		{"UTF-16 BE", "\xfe\xff\x00G\x00\xf6", "Gö", nil},
		{"UTF-16 with its own U+FFFD", "\xff\xfea\x00\xfd\xff", "a\uFFFD", nil},
		{"UTF-16 with an odd byte", "\xff\xfea\x00b", "", ErrNotUTF8},
		{"UTF-16 with half a pair", "\xfe\xff\xd8\x3d\x00a", "", ErrNotUTF8},
		{"Windows-1252", "Gr\xf6\xdfe", "", ErrNotUTF8},
		{"Windows-1252 behind much ASCII", long + "\xf6.", "", ErrNotUTF8},
		{"Windows-1252 behind a mark", "\ufeffGr\xf6\xdfe", "", ErrNotUTF8},
		{"a cut character", "Gr\xc3", "", ErrNotUTF8},
		{"UTF-16 without a mark", "a\x00b\x00", "", ErrNUL},
		{"UTF-32", "\xff\xfe\x00\x00a\x00\x00\x00", "", ErrNUL},
	} {
		if got, err := Decode([]byte(c.raw)); string(got) != c.want || !errors.Is(err, c.err) {
			t.Errorf("%s: got %.40q, %v, want %.40q, %v", c.name, got, err, c.want, c.err)
		}
	}
}

func TestUncheckedFollowsOnlyTheMark(t *testing.T) {
	for raw, want := range map[string]string{"\x00\xf6\xff": "\x00\xf6\xff", "\ufeffa\xf6": "a\xf6", "\xff\xfea\x00": "a", "a": "a"} {
		if got := Unchecked([]byte(raw)); string(got) != want {
			t.Errorf("%q: got %q, want %q", raw, got, want)
		}
	}
}

func TestFileIsWrittenBackAsItWas(t *testing.T) {
	for _, raw := range []string{"Gö", "\ufeffGö", "\xff\xfeG\x00\xf6\x00", "\xfe\xff\x00G\x00\xf6"} {
		if got, err := MarkOf([]byte(raw)).Encode([]byte("Gö")); err != nil || string(got) != raw {
			t.Errorf("got %q, %v, want %q", got, err, raw)
		}
	}
}

func TestDecodeAs(t *testing.T) {
	for _, c := range []struct{ label, raw, want string }{
		{"windows-1251", "\xcc\xee\xf1\xea\xe2\xe0", "Москва"},
		{"ISO-8859-1", "5 \x80", "5 €"},
		{"cp850", "Gr\x94\xe1e", "Größe"},
		{"windows-1252", "\ufeffGröße", "Größe"},
		{"unicode", "Größe", "Größe"},
		{"utf-8", "Gr\xf6\xdfe", ErrNotUTF8.Error()},
		{"utf-16", "Gr\xf6\xdfe!", ErrNotUTF8.Error()},
		{"shift_jis", "a\x82", "it is not in the encoding shift_jis"},
		{"klingon", "a", `the encoding "klingon" is unknown; examples are cp850, cp866, gbk, big5, shift_jis and euc-kr`},
	} {
		text, err := DecodeAs(c.label, []byte(c.raw))
		got := string(text)
		if err != nil {
			got = err.Error()
		}
		if got != c.want {
			t.Errorf("%q as %s: got %q, want %q", c.raw, c.label, got, c.want)
		}
	}
}

func TestXMLFollowsTheMarkOrElseTheDeclaration(t *testing.T) {
	const latin = `<?xml version="1.0" encoding="ISO-8859-1"?>`
	wide, err := UTF16BEMark.Encode([]byte(`<?xml version="1.0" encoding="UTF-16"?><a>Größe</a>`))
	if err != nil {
		t.Fatal(err)
	}
	for _, raw := range []string{"<a>Größe</a>", latin + "<a>Gr\xf6\xdfe</a>", "\ufeff" + latin + "<a>Größe</a>", string(wide)} {
		var got string
		if err := NewXMLDecoder(strings.NewReader(raw)).Decode(&got); err != nil || got != "Größe" {
			t.Errorf("%q: got %q, %v, want Größe", raw, got, err)
		}
	}
	var got string
	if err := NewXMLDecoder(strings.NewReader("<a>Gr\xf6\xdfe</a>")).Decode(&got); err == nil {
		t.Errorf("undeclared Windows-1252: got %q, want an error", got)
	}
}
