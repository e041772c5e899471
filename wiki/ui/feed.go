package ui

import (
	"net/http"

	"github.com/erwik/erwik/internal/lib/i18n"
)

// RecentFeed serves GET /-/recent.atom?in=&author=, the newest changes for feed readers.
func (h *Handler) RecentFeed(w http.ResponseWriter, r *http.Request) error {
	english := h.Principal // like the API
	english.Language = i18n.English
	return h.ViewFor(english).History().Feed(w, r)
}
