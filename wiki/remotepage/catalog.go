package remotepage

import (
	"context"
	"net/http"
	"time"

	"github.com/erwik/erwik/wiki/server"
)

// catalogWait is how long a list waits for the catalog after a start.
const catalogWait = time.Second

// AwaitCatalog waits a moment until the catalog has the links and tags of all pages, and reports whether it has.
// Otherwise it sets [OutdatedHeader]. It does not wait for a catalog that has fallen far behind since the start.
func AwaitCatalog(s *server.View, w http.ResponseWriter, r *http.Request) bool {
	select {
	case <-s.Catalog.Loaded():
		if !s.CatalogLags() {
			return true
		}
	case <-r.Context().Done():
	case <-time.After(catalogWait):
	}
	w.Header().Set(OutdatedHeader, "1")
	return false
}

// savesWait is how long [AwaitSaves] waits.
const savesWait = 5 * time.Second

// AwaitSaves waits a moment until the catalog has all saves so far, and reports whether it has.
func AwaitSaves(ctx context.Context, s *server.View) bool {
	ctx, cancel := context.WithTimeout(ctx, savesWait)
	defer cancel()
	return s.Catalog.Await(ctx) == nil
}
