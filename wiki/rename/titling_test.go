package rename

import (
	"errors"
	"strings"
	"testing"

	"github.com/erwik/erwik/wiki/markdown"
	"github.com/erwik/erwik/wiki/page"
)

func TestSet(t *testing.T) {
	renderer := markdown.New()
	for name, c := range map[string]struct{ text, title, want string }{
		"a heading":         {"# Old\n\nText\n", "New", "# New\n\nText\n"},
		"no title":          {"Text\n", "New", "# New\n\nText\n"},
		"the name suffices": {"Text\n", "Plan", "Text\n"},
		"properties":        {"---\ntags: a\n---\nText\n", "New", "---\ntags: a\n---\n\n# New\n\nText\n"},
		"markup":            {"Text\n", "*New*", "# \\*New\\*\n\nText\n"},
		"sections and code": {"# A\n\n```\n# code\n```\n\n# B\n", "New", "# New\n\n## A\n\n```\n# code\n```\n\n## B\n"},
	} {
		got, err := SetTitle(t.Context(), renderer, []byte(c.text), "Plan", c.title)
		if err != nil || string(got) != c.want {
			t.Errorf("%s: got %q and %v, want %q", name, got, err, c.want)
		}
	}
}

func TestFullPageHasNoRoomForATitle(t *testing.T) {
	full := strings.Repeat("x", page.MaxText)
	_, err := SetTitle(t.Context(), markdown.New(), []byte(full), "Plan", "New")
	if _, isRefusal := errors.AsType[*page.EditError](err); !isRefusal {
		t.Errorf("got %v, want a refusal", err)
	}
}
