package notify

import (
	"testing"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/i18n"
)

func TestMailIsInTheRecipientsLanguage(t *testing.T) {
	inMailWorld(t, func(t *testing.T, w *world, o *office) {
		w.mu.Lock()
		w.ann.Language = i18n.German
		w.mu.Unlock()
		w.edit("A")
		pass(pollEvery)
		wantParts(t, o.want(1)[0], "bob_hat_A_ge=C3=A4ndert", "Sie beobachten: https://club.example/-/inbox")
	})
}

func TestMailNamesTheAuthorInFull(t *testing.T) {
	s := &Sender{Config: Config{Site: func() string { return "Club" }, Wiki: &world{}}}
	reader := (&world{}).PrincipalOf("")
	reader.Grants = ^reader.Grants
	mention := api.Activity{Kind: api.PageMentioned, Page: "A", Author: "zoe", User: "zoe", Mentioned: []string{"ann"}}
	visible, err := s.visibleTo(reader, []api.Activity{mention})
	if err != nil {
		t.Fatal(err)
	}
	subject, _ := s.compose(i18n.Chinese, "ann", visible)
	wantParts(t, subject, "[Club] Zoë Müller (zoe) 在 A 中提到了你")
	if !(webhook{}).ignores(mention) {
		t.Error("a webhook gets a mention besides its edit")
	}
}
