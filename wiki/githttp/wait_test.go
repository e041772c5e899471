package githttp

import (
	"context"
	"net/http/httptest"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/erwik/erwik/wiki/gitrepo"
)

// proxy notes the longest silence in a response.
type proxy struct {
	*httptest.ResponseRecorder
	heard   time.Time
	silence time.Duration
}

func (p *proxy) Flush() {
	p.silence = max(p.silence, time.Since(p.heard))
	p.heard = time.Now()
}

// referencesAfter returns the advertisement of a node whose build takes some time.
func referencesAfter(service string, took time.Duration) *proxy {
	build := func(context.Context) error {
		<-time.After(took)
		return nil
	}
	h := &Handler{Config{Repo: func() (*gitrepo.Repo, error) { return &gitrepo.Repo{}, nil }, Refresh: build, Build: build}}
	p := &proxy{ResponseRecorder: httptest.NewRecorder(), heard: time.Now()}
	h.References(p, httptest.NewRequest("GET", Path+"/info/refs?service="+service, nil))
	p.Flush()
	return p
}

func TestWaitingReferencesOutlastAProxy(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		for _, service := range []string{uploadPack, receivePack} {
			want := referencesAfter(service, 0).Body.String()
			if !strings.Contains(want, "# service="+service+"\n0000") {
				t.Fatalf("the advertisement is %q", want)
			}
			if p := referencesAfter(service, 13*time.Minute); p.Body.String() != want || p.silence >= 30*time.Second {
				t.Errorf("%s: %q, with a silence of %s", service, p.Body, p.silence)
			}
			if got := referencesAfter(service, 5*time.Hour).Body.String(); got != want {
				t.Errorf("%s after hours: %q", service, got)
			}
		}
	})
}
