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
