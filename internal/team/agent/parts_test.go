package agent

import (
	"slices"
	"strings"
	"testing"
)

func TestHeadingsBeginWhereThePageDoes(t *testing.T) {
	for text, want := range map[string][]heading{
		"---\n# a comment\ntitle: A\n---\n# One\n":    {{"One", 1, 5}},
		"+++\n# a comment\ntitle = 'A'\n+++\n# One\n": {{"One", 1, 5}},
		"---\n## One\nProse.\n\n---\n":                {{"One", 2, 2}},
	} {
		got := headingsOf(slices.Collect(strings.Lines(text)))
		if !slices.Equal(got, want) {
			t.Errorf("%q has the headings %v, want %v", text, got, want)
		}
	}
}
