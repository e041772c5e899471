package through

import (
	"net/http"
	"time"

	"github.com/erwik/erwik/wiki/server"
)

// catalogWait is how long a list waits for the catalog after a start.
const catalogWait = time.Second

// AwaitCatalog waits a moment until the catalog has the links and tags of all pages, and reports whether it has.
// Otherwise it sets [OutdatedHeader].
func AwaitCatalog(s *server.Server, w http.ResponseWriter, r *http.Request) bool {
	select {
	case <-s.Catalog.Loaded():
		return true
	case <-r.Context().Done():
	case <-time.After(catalogWait):
	}
	w.Header().Set(OutdatedHeader, "1")
	return false
}
