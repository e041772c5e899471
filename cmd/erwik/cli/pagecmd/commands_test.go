package pagecmd

import (
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/erwik/erwik/cmd/erwik/cli/clitest"
	"github.com/erwik/erwik/internal/api"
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
			status := clitest.Run(t.Context(), Commands, args, io.Discard, &stderr)
			if status != 0 || strings.Count(stderr.String(), "catching up") != len(outdated) {
				t.Errorf("%s with header %q: status %d, %q", command, outdated, status, stderr.String())
			}
		}
	}
}

func TestHintForUndo(t *testing.T) {
	asks, stuck := api.Undone{Detail: "readers", NeedsConfirm: true}, api.Undone{Detail: "same lines"}
	for want, all := range map[string][]api.Undone{
		"add --yes": {asks, {}}, "them by hand": {stuck}, "the others by hand": {asks, stuck},
	} {
		if err := undoFailure(all); err == nil || !strings.HasSuffix(err.Error(), want) {
			t.Errorf("the error is %v, want it to end in %q", err, want)
		}
	}
}
