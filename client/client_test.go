package client

import (
	"log"
	"net/http"
	"net/http/httptest"
	"os"
	"strings"
	"testing"
	"testing/synctest"
)

// nodeTransport answers in place of a node, with the next of its statuses.
type nodeTransport struct{ statuses chan int }

func (n nodeTransport) RoundTrip(r *http.Request) (*http.Response, error) {
	w := httptest.NewRecorder()
	select {
	case status := <-n.statuses:
		w.WriteHeader(status)
		w.WriteString(`{"detail": "you need an account", "next": "send a token"}`)
		return w.Result(), nil
	case <-r.Context().Done():
		return nil, r.Context().Err()
	}
}

func TestRefusedRenewalIsLoggedOnce(t *testing.T) {
	var logged strings.Builder
	log.SetOutput(&logged)
	defer log.SetOutput(os.Stderr)
	defer func(before http.RoundTripper) { http.DefaultClient.Transport = before }(http.DefaultClient.Transport)
	synctest.Test(t, func(t *testing.T) {
		node := nodeTransport{make(chan int)}
		http.DefaultClient.Transport = node
		r := &Registration{path: "/-/api/v1/services/files/one"}
		go r.renew(t.Context(), "files", nil)
		for i, step := range []struct{ status, lines int }{{503, 0}, {401, 1}, {401, 1}, {200, 1}, {401, 2}} {
			node.statuses <- step.status
			synctest.Wait()
			if got := strings.Count(logged.String(), "you need an account; send a token"); got != step.lines {
				t.Errorf("after renewal %d, with status %d: got %d lines, want %d", i, step.status, got, step.lines)
			}
		}
	})
}
