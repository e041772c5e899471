package markdown

import (
	"encoding/json"
	"os"
	"strings"
	"testing"
	"unicode"
	"unicode/utf8"
)

// sharedCases reads examples that the tests of the editor use, too.
func sharedCases[T any](t testing.TB, name string) (cases []T) {
	t.Helper()
	data, err := os.ReadFile("testdata/" + name)
	if err != nil {
		t.Fatal(err)
	}
	if err := json.Unmarshal(data, &cases); err != nil {
		t.Fatal(err)
	}
	return cases
}

type titleCase struct{ Text, Title, NewTitle, NewText string }

func TestTitleIsChangedWhereItStands(t *testing.T) {
	r := New()
	cases := append(sharedCases[titleCase](t, "titles.json"), []titleCase{
		{"---\ntitle: Property\n---\n# Heading\n", "Heading", "New", "---\ntitle: Property\n---\n# New\n"},
		{"---\ntitle: Property\n---\n# A\n# B\n", "Property", "New", "---\ntitle: New\n---\n# A\n# B\n"},
		{"# *Old* {#top}\nText", "Old", "Old 2", "# *Old* 2 {#top}\nText"},
		{"Old\n===\n", "Old", "*a* <b>", "\\*a\\* \\<b\\>\n===\n"},
		{"# Old ##", "Old", "Q3/Q4", "# Q3/Q4 ##"},
		{"# A\n# B", "", "New", ""},
	}...)
	asOnWindows := func(text string) string { return "\uFEFF" + strings.ReplaceAll(text, "\n", "\r\n") }
	for _, c := range cases {
		for _, saved := range []func(string) string{strings.Clone, asOnWindows} {
			text := []byte(saved(c.Text))
			doc, err := r.Render(t.Context(), text, noLinks{})
			if err != nil || doc.Title != c.Title || !r.hasTitle(t.Context(), text, c.Title) {
				t.Errorf("%q has the title %q, want %q; %v", text, doc.Title, c.Title, err)
			}
			got, found, err := r.Retitle(t.Context(), text, c.NewTitle)
			if err != nil || found != (c.Title != "") || found && string(got) != saved(c.NewText) {
				t.Errorf("%q becomes %q, want %q; %v", text, got, saved(c.NewText), err)
			}
		}
	}
}

func TestTitlePropertyIsTextAndHidesNoBlock(t *testing.T) {
	text := []byte("---\ntitle: <i>Keys</i>\n---\nFirst words.")
	doc, err := New().Render(t.Context(), text, noLinks{})
	if err != nil || !strings.Contains(string(doc.HeadingHTML), "&lt;i&gt;Keys") || strings.Contains(string(doc.Whole()), "<h1") {
		t.Errorf("heading %s, whole %s, %v", doc.HeadingHTML, doc.Whole(), err)
	}
	outline, err := New().Outline(t.Context(), text)
	if err != nil || outline.Text() != "First words.\n" {
		t.Errorf("text %q, %v", outline.Text(), err)
	}
}

func FuzzTitleProperty(f *testing.F) {
	for _, c := range sharedCases[titleCase](f, "titles.json") {
		f.Add(c.Text, c.NewTitle)
	}
	f.Fuzz(func(t *testing.T, text, title string) {
		property := findTitleProperty([]byte(text))
		title = oneLine(title)
		if property.words == "" || title == "" || !utf8.ValidString(title) || strings.ContainsFunc(title, unicode.IsControl) {
			return
		}
		changed := property.set([]byte(text), title)
		if got := findTitleProperty(changed).words; got != title && len(changed) < maxProperties {
			t.Errorf("%q with the title %q is %q, which reads %q", text, title, changed, got)
		}
	})
}
