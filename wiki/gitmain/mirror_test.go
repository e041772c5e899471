package gitmain

import (
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/erwik/erwik/internal/lib/timing"
)

func nothingClosed() (bool, error) { return false, nil }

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
	w.must(w.main.Mirror("http://s3cret@"+host+"/token.git", nothingClosed))
	w.must(w.main.Mirror("http://ann:s3cret@"+host+"/password.git", nothingClosed))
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
	w.must(w.main.Mirror(mirror.url, nothingClosed))
	timing.Until(t, "the mirror has taken two pushes", func() bool { return mirror.main.Decisions() == 2 })
	if got, want := w.git("", "ls-remote", mirror.url), w.git("", "ls-remote", w.url); got != want {
		t.Errorf("the mirror has %s, want %s", got, want)
	}
}

func TestPublicMirrorStopsWhenAFolderIsClosed(t *testing.T) {
	t.Parallel()
	w, mirror := newWiki(t), newWiki(t)
	var isClosed atomic.Bool
	w.save("Home", "hello\n")
	w.must(w.main.Mirror(mirror.url, func() (bool, error) { return isClosed.Load(), nil }))
	timing.Until(t, "the mirror has the open page", func() bool { return mirror.pages.Exists("Home") })
	isClosed.Store(true)
	timing.Until(t, "it stops without an edit", func() bool { return errors.Is(w.main.MirrorErrors()[mirror.url], ErrPublicMirror) })
}

func TestClosedPagesGoOnlyToAMirrorWithALogin(t *testing.T) {
	t.Parallel()
	// The status is what a stranger gets; 0 stands for the repository.
	for status, want := range map[int]string{0: "anybody can clone it, and", 500: "it is unknown whether", 401: "", 403: "", 404: ""} {
		t.Run(fmt.Sprint(status), func(t *testing.T) {
			w, mirror := newWiki(t), newWiki(t)
			address, err := url.Parse(mirror.url)
			w.must(err)
			behind := httputil.NewSingleHostReverseProxy(&url.URL{Scheme: "http", Host: address.Host})
			host := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
				if _, _, hasLogin := r.BasicAuth(); !hasLogin && status != 0 {
					w.WriteHeader(status)
					return
				}
				behind.ServeHTTP(w, r)
			}))
			defer host.Close()
			address.Host, address.User = host.Listener.Addr().String(), url.UserPassword("ann", "token")
			w.save("HR/Pay", "4000\n")
			w.must(w.main.Mirror(address.String(), func() (bool, error) { return true, nil }))
			timing.Until(t, "the push has ended", func() bool { return mirror.main.Decisions()+uint64(len(w.main.MirrorErrors())) > 0 })
			got, hasPage := fmt.Sprint(w.main.MirrorErrors()), mirror.main.Decisions() > 0
			if !strings.Contains(got, want) || hasPage != (want == "") {
				t.Errorf("the mirror has the page: %t, with the errors %s; want the error %q", hasPage, got, want)
			}
		})
	}
}

func TestWhereStrangersWouldClone(t *testing.T) {
	t.Parallel()
	for mirror, want := range map[string]string{
		"git@git.example:team/wiki.git":            "https://git.example/team/wiki.git",
		"ssh://git@git.example:2222/team/wiki.git": "https://git.example/team/wiki.git",
		"https://ann:token@git.example/wiki.git":   "https://git.example/wiki.git",
	} {
		to, err := parseRemote(mirror)
		if err != nil {
			t.Fatal(err)
		}
		if got := publicEntrance(to.endpoint).String(); got != want {
			t.Errorf("%s: got %s, want %s", mirror, got, want)
		}
	}
}
