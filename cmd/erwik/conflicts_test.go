package main

import (
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
)

func TestConflictsAccept(t *testing.T) {
	for _, c := range []struct {
		flags, outcome, want string
		status               int
	}{
		{"--dry-run", "", "would accept List\n", exitOK},
		{"--dry-run --json", "", `"text": "- salt"`, exitOK},
		{"", "accepted", "accepted List\n", exitOK},
		{"--json", "accepted", `"outcome": "accepted"`, exitOK},
		{"", "changed", "changed List\n", exitFailed},
	} {
		routes := http.NewServeMux()
		routes.HandleFunc("GET /-/api/v1/proposals", func(w http.ResponseWriter, _ *http.Request) {
			io.WriteString(w, `{"items":[{"path":"List","heads":[],"text":"- salt"}]}`)
		})
		routes.HandleFunc("POST /-/api/v1/proposals/accept", func(w http.ResponseWriter, _ *http.Request) {
			if c.outcome == "" {
				t.Error("a dry run has saved")
			}
			fmt.Fprintf(w, `{"items":[{"path":"List","outcome":%q}]}`, c.outcome)
		})
		node := httptest.NewServer(routes)
		var stdout strings.Builder
		args := strings.Fields("conflicts accept --node " + node.URL + " " + c.flags)
		status := run(t.Context(), args, func(string) string { return "" }, nil, &stdout, io.Discard)
		node.Close()
		if status != c.status || !strings.Contains(stdout.String(), c.want) {
			t.Errorf("%+v: status %d, %q", c, status, stdout.String())
		}
	}
}
