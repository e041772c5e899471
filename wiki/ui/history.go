package ui

import (
	"net/http"
	"slices"

	"github.com/erwik/erwik/internal/lib/i18n"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/ui/history"
)

// HistoryLength is how many revisions a page of the history has.
const HistoryLength = history.PageLength

// IsHead reports whether the commit h is among the heads of a page.
func IsHead(heads []storage.Hash, h storage.Hash) bool {
	return slices.Contains(heads, h)
}

// RecentFeed serves GET /-/recent.atom?in=&author=, the newest changes for feed readers.
func (h *Handler) RecentFeed(w http.ResponseWriter, r *http.Request) error {
	english := h.Principal // like the API
	english.Language = i18n.English
	return h.ViewFor(english).history().Feed(w, r)
}
