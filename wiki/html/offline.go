package html

import (
	"net/http"

	"github.com/erwik/erwik/wiki/internal/screens"
)

// OfflinePage serves GET /-/offline. Browsers keep it, and show it while the node is unreachable.
func (h *Handler) OfflinePage(w http.ResponseWriter, r *http.Request) error {
	return screens.Respond(w, r, http.StatusOK, h.Web, screens.Offline{
		Chrome:     h.Chrome(r, h.Lang.T("Offline pages")),
		Elsewhere:  h.elsewhere(r, "/"),
		LineBreaks: h.LineBreaks(),
	})
}
