package web

import (
	"testing"

	"github.com/erwik/erwik/access/rules"
	"github.com/erwik/erwik/internal/lib/i18n"
)

func TestAudienceInWords(t *testing.T) {
	english := wording{i18n.English}
	for _, c := range []struct {
		audience    rules.Audience
		text, shown string
	}{
		{rules.Audience{{"everyone"}}, "everyone", "everyone"},
		{rules.Audience{{"@crew", "ann"}, {"users"}}, "@crew,ann and users", "@crew, ann, if also among users"},
		{rules.Audience{{"ann", "users"}, {"bob"}}, "ann,users and bob", "ann, users, if also among bob"},
	} {
		text, shown := c.audience.String(), english.audience(c.audience)
		if text != c.text || shown != c.shown {
			t.Errorf("got %q and %q, want %q and %q", text, shown, c.text, c.shown)
		}
	}
}
