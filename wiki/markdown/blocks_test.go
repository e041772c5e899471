package markdown_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/erwik/erwik/wiki/markdown"
)

func TestBlocksHaveTheHeadingsThatReadersSee(t *testing.T) {
	for text, want := range map[string]string{
		"---\n# a comment\ntitle: A\n---\n# One\n":       "5 # One;",
		"+++\n# a comment\ntitle = 'A'\n+++\n# One\n":    "5 # One;",
		"---\n## One\nProse.\n\n---\n":                   "2 ## One;",
		"1. ```sh\n   # make\n   ```\n\n## *Two* ##\n":   "5 ## *Two*;",
		"<!--\n# a\n-->\n%%\n# b\n%%\n$$\nc\n=\nd\n$$\n": "",
		"Two\nlines\n---\n":                              "1 ## Two lines;",
		"> # Quoted\n- ## 列表\n":                          "1 # Quoted, nested;2 ## 列表, nested;",
		"[^a]: # Note\n\n# Text\n":                       "1 # Note, nested;3 # Text;",
	} {
		got := ""
		for _, h := range markdown.Blocks(text).Headings {
			got += fmt.Sprintf("%d %s %s", 1+strings.Count(text[:h.Start], "\n"), strings.Repeat("#", h.Level), h.Text)
			if h.Nested {
				got += ", nested"
			}
			got += ";"
		}
		if got != want {
			t.Errorf("%q: got the headings %q, want %q", text, got, want)
		}
	}
}
