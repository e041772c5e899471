package html

import (
	"net/http"

	"github.com/erwik/erwik/wiki/server"
	"github.com/erwik/erwik/wiki/web"
)

// OfflinePage serves GET /-/offline. Browsers keep it, and show it while the node is unreachable.
func (h *Handler) OfflinePage(w http.ResponseWriter, r *http.Request) error {
	return server.AnswerPage(w, r, http.StatusOK, h.Web, "offline", struct {
		*web.Chrome
		Elsewhere  []web.Link
		LineBreaks bool
	}{h.Chrome(r, h.Lang.T("Offline pages")), h.elsewhere(r, "/"), h.LineBreaks()})
}
