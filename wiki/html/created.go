package html

import (
	"context"

	"github.com/erwik/erwik/wiki/page"
)

// noteCreation reports a page that a user has just made. A failure is only logged, because the page is saved.
func (s pageSaver) noteCreation(ctx context.Context, saved page.Saved) {
	if !saved.Created || saved.Commit == nil || s.wiki.Created == nil || s.wiki.Principal.User == "" {
		return
	}
	if err := s.wiki.Created(context.WithoutCancel(ctx), s.wiki.Principal, string(saved.Name), saved.Commit.Hash); err != nil {
		s.wiki.Log.Warn("watch a new page", "page", saved.Name, "err", err)
	}
}
