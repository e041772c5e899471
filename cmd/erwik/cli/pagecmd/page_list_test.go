package pagecmd

import (
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/erwik/erwik/cmd/erwik/cli/clitest"
)

func TestPageListFailsIfAnOldNodeIgnoresTheFilter(t *testing.T) {
	node := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		io.WriteString(w, `{"items":[{"path":"Plan"}]}`)
	}))
	defer node.Close()
	for _, flag := range []string{"--in=A", "--where=a=b", "--show=a", "--sort=a"} {
		var stdout, stderr strings.Builder
		status := clitest.Run(t.Context(), Commands, []string{"page", "ls", "--node", node.URL, flag}, &stdout, &stderr)
		if status != 1 || stdout.Len() > 0 || !strings.Contains(stderr.String(), "upgrade it") {
			t.Errorf("%s: status %d, %q, %q", flag, status, stdout.String(), stderr.String())
		}
	}
}
