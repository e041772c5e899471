package html

import (
	"context"

	"github.com/erwik/erwik/wiki/page"
)

// noteCreation reports a page that a user has just made. A failure is only logged, because the page is saved.
func (h *Handler) noteCreation(ctx context.Context, saved page.Saved) {
	if !saved.Created || saved.Commit == nil || h.Created == nil || h.Principal.User == "" {
		return
	}
	if err := h.Created(context.WithoutCancel(ctx), h.Principal, string(saved.Name), saved.Commit.Hash); err != nil {
		h.Log.Warn("watch a new page", "page", saved.Name, "err", err)
	}
}
