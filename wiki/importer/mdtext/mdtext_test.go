package mdtext

import (
	"strings"
	"testing"

	"github.com/erwik/erwik/wiki/markdown"
)

func TestMapProseSparesCode(t *testing.T) {
	got := MapProse("a\n````\nb\n```\nc\n````\nd\n", strings.ToUpper)
	if got != "A\n````\nb\n```\nc\n````\nD\n" {
		t.Errorf("%q", got)
	}
}

func TestEscape(t *testing.T) {
	if got := Escape("*a* [b] #c d_e"); got != `\*a\* \[b\] \#c d_e` {
		t.Errorf("%q", got)
	}
}

func TestRewrittenWikilinkKeepsItsWords(t *testing.T) {
	intoFolder := func(_ markdown.Reference, written string) string { return "Old/" + written }
	got, err := RewriteLinks(t.Context(), markdown.New(), "[[A]], [b](B) and `[[C]]`\n", intoFolder)
	if err != nil || got != "[[Old/A|A]], [b](Old/B) and `[[C]]`\n" {
		t.Errorf("%q, %v", got, err)
	}
}
