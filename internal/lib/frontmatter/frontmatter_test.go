package frontmatter

import (
	"bytes"
	"slices"
	"testing"
)

var examples = []struct {
	text       string
	notation   Notation
	data, body string
}{
	{"---\ntitle: A\n---\nText\n", YAML, "title: A\n", "Text\n"},
	{"\uFEFF--- \r\n# note\r\ntags:\r\n- a\r\n...\r\nText", YAML, "# note\r\ntags:\r\n- a\r\n", "Text"},
	{"---\n---", YAML, "", ""},
	{"+++\ntitle = \"A\"\n[extra]\n+++\n", TOML, "title = \"A\"\n[extra]\n", ""},
	{"---\n\ntitle: A\n---\n", None, "", "---\n\ntitle: A\n---\n"},
	{"---\nJust words\n---\n", None, "", "---\nJust words\n---\n"},
	{"---\ntitle: A\n", None, "", "---\ntitle: A\n"},
	{"Text\n---\ntitle: A\n---\n", None, "", "Text\n---\ntitle: A\n---\n"},
	{"", None, "", ""},
}

func TestCut(t *testing.T) {
	for _, want := range examples {
		got := Cut([]byte(want.text))
		if got.Notation != want.notation || string(got.Data) != want.data || string(got.Body) != want.body {
			t.Errorf("%q has notation %d, data %q and body %q", want.text, got.Notation, got.Data, got.Body)
		}
	}
}

func FuzzCutLosesNothing(f *testing.F) {
	for _, example := range examples {
		f.Add([]byte(example.text))
	}
	f.Fuzz(func(t *testing.T, text []byte) {
		parts := Cut(text)
		joined := slices.Concat(parts.Open, parts.Data, parts.Close, parts.Body)
		if !bytes.Equal(joined, bytes.TrimPrefix(text, []byte("\uFEFF"))) {
			t.Errorf("the parts of %q make %q", text, joined)
		}
	})
}
