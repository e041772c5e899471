package webimport

import (
	"crypto/rand"
	"crypto/subtle"
	"net"
	"net/http"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/internal/route"
	"github.com/erwik/erwik/wiki/server"
)

// gate is a port on the loopback interface at which one child reaches the wiki. So the child needs no key that outlasts
// it, and does not depend on the node's addresses and certificates.
type gate struct {
	url, key string
	sender   authz.Identity // the admin who started the import
	cfg      *Config
	server   *http.Server
	serving  sync.WaitGroup
	calls    sync.RWMutex // held for reading during a call
}

func openGate(cfg *Config, sender authz.Identity) (*gate, error) {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		return nil, err
	}
	g := &gate{url: "http://" + listener.Addr().String(), key: rand.Text(), sender: sender, cfg: cfg}
	g.server = &http.Server{Handler: g, ReadHeaderTimeout: 5 * time.Second}
	g.serving.Go(func() { _ = g.server.Serve(listener) }) // if it fails, so does the child
	return g, nil
}

// close returns when no call uses the wiki any more.
func (g *gate) close() {
	g.server.Close()
	g.serving.Wait()
	g.calls.Lock()
}

func (g *gate) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	isChild := subtle.ConstantTimeCompare([]byte(r.Header.Get("Authorization")), []byte("Bearer "+g.key)) == 1
	if !isChild || !isImportCall(r) || !g.calls.TryRLock() {
		w.WriteHeader(http.StatusForbidden)
		return
	}
	defer g.calls.RUnlock()
	r.Header.Set("Authorization", "Bearer "+g.cfg.OperatorKey)
	g.cfg.Wiki.ServeHTTP(w, server.OnBehalfOf(r, g.sender))
}

// isImportCall leaves out the import of a history, which is only for the operator.
func isImportCall(r *http.Request) bool {
	call := r.Method + " " + strings.TrimPrefix(r.URL.Path, route.V1)
	switch call {
	case "POST import/items", "POST import/readers", "GET import/rules", "PUT order", "GET pages", "GET files":
		return true
	}
	prefixes := []string{"PUT import/files/", "GET history/", "GET pages/", "GET commits/"}
	return slices.ContainsFunc(prefixes, func(prefix string) bool { return strings.HasPrefix(call, prefix) })
}
