package gitmain

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/erwik/erwik/internal/lib/timing"
)

// TestMirrorHidesCredentials: the server gets them, and no error shows them.
func TestMirrorHidesCredentials(t *testing.T) {
	t.Parallel()
	var authorized atomic.Int32
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if user, password, _ := r.BasicAuth(); user == "s3cret" || password == "s3cret" {
			authorized.Add(1)
		}
		w.WriteHeader(http.StatusInternalServerError)
	}))
	defer server.Close()
	w, host := newWiki(t), server.Listener.Addr().String()
	w.save("Home", "hello\n")
	w.must(w.main.Mirror("http://s3cret@" + host + "/token.git"))
	w.must(w.main.Mirror("http://ann:s3cret@" + host + "/password.git"))
	timing.Until(t, "both fail", func() bool { return len(w.main.MirrorErrors()) == 2 })
	if shown := fmt.Sprint(w.main.MirrorErrors()); strings.Contains(shown, "s3cret") || authorized.Load() < 2 {
		t.Errorf("%d authorized requests: %s", authorized.Load(), shown)
	}
	for _, front := range []string{"http://ann:s3cret%zz@", "http://ann:s3cret/x@", "http:/ann:s3cret@", "ann:s3cret@"} {
		if _, err := parseRemote(front + host + "/wiki.git"); err == nil || strings.Contains(err.Error(), "s3cret") {
			t.Errorf("%s: %v", front, err)
		}
	}
}

func TestMirrorInSteps(t *testing.T) {
	t.Parallel()
	w, mirror := newWiki(t), newWiki(t)
	w.pushLarge(w.clone("a"))
	w.must(w.main.Mirror(mirror.url))
	timing.Until(t, "the mirror has taken two pushes", func() bool { return mirror.main.Decisions() == 2 })
	if got, want := w.git("", "ls-remote", mirror.url), w.git("", "ls-remote", w.url); got != want {
		t.Errorf("the mirror has %s, want %s", got, want)
	}
}
