package html

import (
	"net/http"

	"github.com/erwik/erwik/wiki/internal/screens"
)

// OfflinePage serves GET /-/offline. Browsers keep it, and show it while the node is unreachable.
func (h *Handler) OfflinePage(w http.ResponseWriter, r *http.Request) error {
	chrome := h.Chrome(r, h.Lang.T("Offline pages"))
	chrome.Active = "offline"
	return screens.Respond(w, r, http.StatusOK, h.Web, screens.Offline{
		Chrome:     chrome,
		Elsewhere:  h.elsewhere(r, "/"),
		LineBreaks: h.LineBreaks(),
	})
}
