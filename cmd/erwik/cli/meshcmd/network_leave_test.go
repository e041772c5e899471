package meshcmd

import (
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/erwik/erwik/cmd/erwik/cli/clitest"
)

func TestWaitOutlastsARestart(t *testing.T) {
	var asked atomic.Int32
	node := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		switch asked.Add(1) {
		case 1:
			io.WriteString(w, `{"name":"old","only_here":[{"kind":"files","text":"a.jpg","do":"wait","passes":true},{"kind":"volume","text":"shop","do":"move it"}]}`)
		case 2:
			w.WriteHeader(http.StatusBadGateway)
		default:
			io.WriteString(w, `{"name":"old","safe":true,"relies_on":["new"]}`)
		}
	}))
	defer node.Close()
	var stdout, stderr strings.Builder
	status := clitest.Run(t.Context(), Commands, []string{"network", "safe-to-remove", "--wait", "1h", "--node", node.URL}, &stdout, &stderr)
	if status != 0 || !strings.HasPrefix(stdout.String(), "yes: old can be removed without loss. This relies on new.") {
		t.Errorf("status %d, %q", status, stdout.String())
	}
	if want := "waiting for:\n  files: a.jpg\n  volume: shop\n    do: move it\n"; stderr.String() != want {
		t.Errorf("got %q, want %q", stderr.String(), want)
	}
}
