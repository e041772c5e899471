package main

import (
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
)

func TestCommandsWarnOnceThatTheNodeIsBehind(t *testing.T) {
	for _, outdated := range []string{"", "1"} {
		node := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
			w.Header().Set("Erwik-Outdated", outdated)
			io.WriteString(w, `{"items":[]}`)
		}))
		defer node.Close()
		for _, command := range []string{"search tyre", "search tyre --json", "page ls", "file ls", "conflicts"} {
			var stderr strings.Builder
			args := append(strings.Fields(command), "--node", node.URL)
			status := run(t.Context(), args, func(string) string { return "" }, nil, io.Discard, &stderr)
			if status != 0 || strings.Count(stderr.String(), "catching up") != len(outdated) {
				t.Errorf("%s with header %q: status %d, %q", command, outdated, status, stderr.String())
			}
		}
	}
}

func TestStatusOfCopyingNodeIsNotInSync(t *testing.T) {
	node := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		io.WriteString(w, `{"ready":true,"copying":{"held":4,"missing":96},"neighbors":[{"name":"e1","state":"up"}]}`)
	}))
	defer node.Close()
	var stdout strings.Builder
	status := run(t.Context(), []string{"status", "--node", node.URL}, func(string) string { return "" }, nil, &stdout, io.Discard)
	if status != 0 || strings.Contains(stdout.String(), "in sync") || !strings.Contains(stdout.String(), "has all that is here") {
		t.Errorf("status %d, %q", status, stdout.String())
	}
}

func TestFileMoveAsksToUpgradeAnOldNode(t *testing.T) {
	node := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Content-Type", "application/problem+json")
		w.WriteHeader(http.StatusBadRequest)
		io.WriteString(w, `{"type":"about:blank","title":"Bad Request","status":400,"next":"choose another first word","code":"bad_name","detail":"the page name is refused"}`)
	}))
	defer node.Close()
	var stderr strings.Builder
	args := []string{"file", "mv", "a.png", "b.png", "--node", node.URL}
	status := run(t.Context(), args, func(string) string { return "" }, nil, io.Discard, &stderr)
	if status == 0 || !strings.Contains(stderr.String(), "upgrade it") {
		t.Errorf("status %d, %q", status, stderr.String())
	}
}
