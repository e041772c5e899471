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
	frozen     int // what merges and erasures take for front matter, for ever
}{
	{"---\ntitle: A\n---\nText\n", YAML, "title: A\n", "Text\n", 17},
	{"\uFEFF--- \r\n# note\r\ntags:\r\n- a\r\n...\r\nText", YAML, "# note\r\ntags:\r\n- a\r\n", "Text", 34},
	{"---\n---", YAML, "", "", 7},
	{"---\n# note\n---\n", YAML, "# note\n", "", 15},
	{"+++\ntitle = \"A\"\n[extra]\n+++\n", TOML, "title = \"A\"\n[extra]\n", "", 28},
	{"---\n\ntitle: A\n---\n", YAML, "\ntitle: A\n", "", 0},
	{"---\n\nowner: @ann\n\n# why\ndraft: true\n\n---\n", YAML, "\nowner: @ann\n\n# why\ndraft: true\n\n", "", 0},
	{"---\n  a: 1\n  b: 2\n---\n", YAML, "  a: 1\n  b: 2\n", "", 0},
	{"---\na: \"x\ny\"\n---\n", YAML, "a: \"x\ny\"\n", "", 0},
	{"---\n{\"a\": 1}\n---\n", YAML, "{\"a\": 1}\n", "", 0},
	{"---\nstatus:draft\na: 1\n---\n", YAML, "status:draft\na: 1\n", "", 0},
	{"+++\n\n\"名\" = \"\"\"\nx\n\"\"\"\n+++\n", TOML, "\n\"名\" = \"\"\"\nx\n\"\"\"\n", "", 0},
	{"+++\n[extra]\n+++\n", TOML, "[extra]\n", "", 0},
	{"---\nJust words\n---\n", None, "", "---\nJust words\n---\n", 0},
	{"+++\nJust words\n+++\n", None, "", "+++\nJust words\n+++\n", 0},
	{"---\nhttps://example.org\n---\n", None, "", "---\nhttps://example.org\n---\n", 0},
	{"---\n- a\n---\n", None, "", "---\n- a\n---\n", 0},
	{"---\n\n---\n", None, "", "---\n\n---\n", 0},
	{"---\n\n# Heading\n\n---\n", None, "", "---\n\n# Heading\n\n---\n", 0},
	{"---\n\nNote: a\n\nWords.\n\n---\n", None, "", "---\n\nNote: a\n\nWords.\n\n---\n", 0},
	{"---\ntitle: A\n", None, "", "---\ntitle: A\n", 0},
	{"Text\n---\ntitle: A\n---\n", None, "", "Text\n---\ntitle: A\n---\n", 0},
	{"", None, "", "", 0},
}

func TestFrozenLength(t *testing.T) {
	for _, example := range examples {
		if got := FrozenLength([]byte(example.text)); got != example.frozen {
			t.Errorf("%q: got %d, want %d", example.text, got, example.frozen)
		}
	}
}

func TestCut(t *testing.T) {
	for _, want := range examples {
		got := Cut([]byte(want.text))
		if got.Notation != want.notation || string(got.Data) != want.data || string(got.Body) != want.body {
			t.Errorf("%q has notation %d, data %q and body %q; want %d, %q and %q",
				want.text, got.Notation, got.Data, got.Body, want.notation, want.data, want.body)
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
