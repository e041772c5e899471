package pagecmd

import (
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/erwik/erwik/cmd/erwik/cli/clitest"
)

// runAt runs a command against a node, and returns its status and all that it prints.
func runAt(t *testing.T, node http.HandlerFunc, command string) (status int, output string) {
	server := httptest.NewServer(node)
	defer server.Close()
	var out strings.Builder
	status = clitest.Run(t.Context(), Commands, append(strings.Fields(command), "--node", server.URL), &out, &out)
	return status, out.String()
}

func TestFileHistoryAsksToUpgradeAnOldNode(t *testing.T) {
	old := func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Content-Type", "application/problem+json")
		switch {
		case strings.Contains(r.URL.Path, "/history/"):
			io.WriteString(w, `{"items":[{"kind":"file"}]}`)
		case r.Method == http.MethodPost:
			w.WriteHeader(http.StatusBadRequest)
			io.WriteString(w, `{"type":"about:blank","title":"Bad Request","status":400,"next":"choose another","code":"bad_name","detail":"the page name is refused"}`)
		default:
			w.WriteHeader(http.StatusNotFound)
			io.WriteString(w, `{"type":"about:blank","title":"Not Found","status":404,"next":"see the list","code":"not_found","detail":"nothing is at this address"}`)
		}
	}
	for command, want := range map[string]int{
		"file log a.png": 0, "file log a.png --json": 0, "file ls --deleted": 1, "file restore a.png": 1, "file restore a.png --rev 0000": 1,
	} {
		if status, output := runAt(t, old, command); status != want || !strings.Contains(output, "upgrade it") {
			t.Errorf("%s: status %d, %q", command, status, output)
		}
	}
}

func TestCommandsSayThatAFileIsMissing(t *testing.T) {
	node := func(w http.ResponseWriter, r *http.Request) {
		if strings.HasPrefix(r.URL.Path, "/-/files/") {
			w.Header().Set("Content-Length", "9")
			io.WriteString(w, "part")
			return
		}
		io.WriteString(w, `{"items":[{"kind":"file","missing":5,"file":{"size":9,"missing":5,"current":true}}]}`)
	}
	for command, want := range map[string]int{"file log a.png": 0, "file ls": 0, "file ls --deleted": 0, "file get a.png": 1} {
		if status, output := runAt(t, node, command); status != want || !strings.Contains(output, "missing at this node") {
			t.Errorf("%s: status %d, %q", command, status, output)
		}
	}
}
