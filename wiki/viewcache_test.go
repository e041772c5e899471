package wiki_test

import (
	"context"
	"net/http"
	"net/http/httptest"
	"slices"
	"sync/atomic"
	"testing"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/internal/lib/i18n"
	"github.com/erwik/erwik/internal/lib/timing"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/server"
)

// shiftingMesh holds each commit on as many nodes as the test says.
type shiftingMesh struct {
	server.Alone
	have, nodes atomic.Int64
}

func (m *shiftingMesh) Spread(storage.Hash) api.Spread {
	return api.Spread{Have: int(m.have.Load()), Of: 3}
}

func (m *shiftingMesh) Nodes() []api.Node {
	return slices.Repeat([]api.Node{{Name: "e", State: "alive", FileState: api.FilesAll}}, 1+int(m.nodes.Load()))
}

// hidingAuthority hides the folder that the header Hide names.
type hidingAuthority struct{}

func (hidingAuthority) Identify(r *http.Request, c authz.Credentials) authz.Principal {
	p := c.Principal()
	if folder := r.Header.Get("Hide"); folder != "" {
		p = authz.Principal{Accounts: true, Grants: authz.Grants(0).If(true, authz.ReadSome), Reads: authz.NewScope(map[string]bool{folder: false})}
	}
	return p
}

func (hidingAuthority) Audience(string) string   { return "" }
func (hidingAuthority) Changed() <-chan struct{} { return nil }
func (hidingAuthority) Strip(http.Header)        {}

func (hidingAuthority) DisplayName(string) string { return "" }

func (hidingAuthority) IsOpen() bool { return false }

func (hidingAuthority) Rulebook(authz.Principal) (authz.Rulebook, error) {
	return closedFolder(""), nil
}

func (hidingAuthority) NoteActivity(context.Context, authz.Identity, string, i18n.Message) error {
	return nil
}

// settle waits until the catalog has all changes.
func (w *world) settle() {
	w.t.Helper()
	timing.Until(w.t, "the catalog has all changes", func() bool { return w.handler.Catalog.Reached() == w.store.LastArrival() })
}

func TestCachedViewFollowsTheMesh(t *testing.T) {
	mesh := &shiftingMesh{}
	w := newWorld(t, func(c *settings) { c.Mesh = mesh })
	w.put("A", "text")
	w.settle()
	w.awaitBody("/A", "1 node")
	mesh.nodes.Store(2)
	w.awaitBody("/A", "3 of 3 nodes in sync")
}

// TestViewAllocations fails if a hot page is rendered or put through a template again, which takes hundreds.
func TestViewAllocations(t *testing.T) {
	w := newWorld(t, func(c *settings) { c.Authority = hidingAuthority{} })
	w.put("Article", article())
	w.settle()
	for header, most := range map[[2]string]float64{{"Accept", "*/*"}: 30, {"Accept-Encoding", "gzip"}: 30, {"Hide", "X"}: 60} {
		r, out := httptest.NewRequest("GET", "/Article", nil), &recorder{header: http.Header{}}
		r.Header.Set(header[0], header[1])
		got := timing.FewestAllocs(50, func() {
			clear(out.header)
			out.body.Reset()
			w.handler.ServeHTTP(out, r)
		})
		if got > most || out.header["Etag"] == nil {
			t.Errorf("%v: %.0f allocations, want at most %.0f; headers %v", header, got, most, out.header)
		}
	}
}
