package operatecmd

import (
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/erwik/erwik/cmd/erwik/cli/clitest"
)

func TestStatusOfCopyingNodeIsNotInSync(t *testing.T) {
	node := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		io.WriteString(w, `{"ready":true,"copying":{"held":4,"missing":96},"neighbors":[{"name":"e1","state":"up","file_state":"all"}]}`)
	}))
	defer node.Close()
	var stdout strings.Builder
	status := clitest.Run(t.Context(), Commands, []string{"status", "--node", node.URL}, &stdout, io.Discard)
	if status != 0 || strings.Contains(stdout.String(), "in sync") || !strings.Contains(stdout.String(), "has all that is here") {
		t.Errorf("status %d, %q", status, stdout.String())
	}
}
