package client

import (
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"
)

func TestService(t *testing.T) {
	t.Setenv("ERWIK_EDIT_TOKEN", "")
	serve := func(handler http.HandlerFunc) *httptest.Server {
		server := httptest.NewServer(handler)
		t.Cleanup(server.Close)
		return server
	}
	named := func(name string) http.HandlerFunc {
		return func(w http.ResponseWriter, r *http.Request) {
			body, _ := io.ReadAll(r.Body)
			fmt.Fprint(w, name, r.Header.Get(instanceHeader), r.URL.Path, string(body), r.Header.Get("Authorization"))
		}
	}
	a, b, lists := serve(named("a")), serve(named("b")), make(chan string, 1)
	t.Setenv("ERWIK_NODE", serve(func(w http.ResponseWriter, r *http.Request) {
		if strings.HasPrefix(r.URL.Path, "/-/call/") {
			named("node")(w, r)
			return
		}
		select {
		case items := <-lists:
			fmt.Fprintf(w, `{"index": 1, "items": [%s]}`, items)
		case <-r.Context().Done():
		}
	}).URL)
	want := func(s *Service, want ...string) {
		t.Helper()
		var got []string
		for range want {
			response, err := s.Call(t.Context(), "PUT", "/p", strings.NewReader("!"))
			if err != nil {
				t.Fatal(err)
			}
			body, _ := io.ReadAll(response.Body)
			response.Body.Close()
			got = append(got, string(body))
		}
		if slices.Sort(got); !slices.Equal(got, want) {
			t.Errorf("got %q, want %q", got, want)
		}
	}
	want(Gateway("echo"), "node/-/call/echo/p!")
	want(Fixed("echo", "7"), "node7/-/call/echo/p!")

	lists <- ""
	s, err := Balance(t.Context(), "echo")
	if err != nil {
		t.Fatal(err)
	}
	defer s.Close()
	want(s, "node/-/call/echo/p!")
	list := func(fields string) {
		for range 3 { // when the third one fits into the channel, the first is in use
			lists <- fmt.Sprintf(`{"address": %q, "weight": 2, %s}, {"address": %q, %[2]s}`, a.Listener.Addr(), fields, b.Listener.Addr())
		}
	}
	list(`"state": "passing", "deployed": true`)
	want(s, "a/p!", "a/p!", "b/p!")
	t.Setenv("ERWIK_EDIT_TOKEN", "secret")
	for _, fields := range []string{`"state": "failing"`, `"state": "passing", "deployed": true`, `"state": "passing", "price": 1`} {
		list(fields)
		want(s, "node/-/call/echo/p!Bearer secret")
	}
	list(`"state": "passing"`)
	want(s, "a/p!", "a/p!", "b/p!")
	a.Close()
	want(s, "b/p!", "b/p!", "b/p!")
}
