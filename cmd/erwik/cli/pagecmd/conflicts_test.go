package pagecmd

import (
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/erwik/erwik/cmd/erwik/cli"
	"github.com/erwik/erwik/cmd/erwik/cli/clitest"
)

func TestConflictsAccept(t *testing.T) {
	for _, c := range []struct {
		flags, outcome, want string
		status               int
	}{
		{"--dry-run", "", "would accept List\n", cli.ExitOK},
		{"--dry-run --json", "", `"text": "- salt"`, cli.ExitOK},
		{"", "accepted", "accepted List\n", cli.ExitOK},
		{"--json", "accepted", `"outcome": "accepted"`, cli.ExitOK},
		{"", "changed", "changed List\n", cli.ExitFailed},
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
		status := clitest.Run(t.Context(), Commands, args, &stdout, io.Discard)
		node.Close()
		if status != c.status || !strings.Contains(stdout.String(), c.want) {
			t.Errorf("%+v: status %d, %q", c, status, stdout.String())
		}
	}
}
