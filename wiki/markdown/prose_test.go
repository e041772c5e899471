package markdown_test

import (
	"regexp"
	"strings"
	"testing"

	"github.com/erwik/erwik/wiki/markdown"
)

func TestProseHasOnlyRunningText(t *testing.T) {
	const text = "---\nowner: \"@no\"\n---\n# To @a\n\n**@b** and @c\\_d, `@no`, <code>@no</code> \\@no [@no](https://x.example/@no) [[@no]] $@no$ <!-- @no --> %%@no%%\n\n" +
		"```\n@no\n```\n\n    @no\n\n$$\n@no\n$$\n\n- [ ] @e\n\n> [!note]\n> @f\n\n| x | y |\n|---|---|\n| z | @g |\n"
	outline, err := markdown.New().Outline(t.Context(), []byte(text))
	if err != nil {
		t.Fatal(err)
	}
	if got := strings.Join(regexp.MustCompile(`\B@\w+`).FindAllString(outline.Prose(), -1), " "); got != "@a @b @c_d @e @f @g" {
		t.Errorf("got %s in %q", got, outline.Prose())
	}
}
