package html

import (
	"net/http"

	"github.com/erwik/erwik/wiki/internal/screens"
)

// OfflinePage serves GET /-/offline. Browsers keep it, and show it while the node is unreachable.
func (h *editingHandler) OfflinePage(w http.ResponseWriter, r *http.Request) error {
	chrome := h.layout.Chrome(r, h.lang.T("Offline pages"))
	chrome.Active = "offline"
	return h.layout.Respond(w, r, http.StatusOK, screens.Offline{
		Chrome:     chrome,
		Elsewhere:  h.mesh.elsewhere(r, "/"),
		LineBreaks: h.wiki.LineBreaks(),
	})
}
