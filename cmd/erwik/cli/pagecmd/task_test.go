package pagecmd

import (
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/erwik/erwik/cmd/erwik/cli/clitest"
)

func TestTaskListFailsIfAnOldNodeIgnoresTheOrder(t *testing.T) {
	node := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		io.WriteString(w, `{"items":[{"path":"Plan","text":"@ann calls"}]}`)
	}))
	defer node.Close()
	var stdout, stderr strings.Builder
	args := []string{"task", "ls", "--node", node.URL}
	status := clitest.Run(t.Context(), Commands, append(args, "--order", "due"), &stdout, &stderr)
	if status == 0 || stdout.Len() > 0 || !strings.Contains(stderr.String(), "upgrade it") {
		t.Errorf("sorted: status %d, %q, %q", status, stdout.String(), stderr.String())
	}
	status = clitest.Run(t.Context(), Commands, args, &stdout, &stderr)
	if status != 0 || stdout.String() != "Plan\t@ann calls\n" {
		t.Errorf("unsorted: status %d, %q", status, stdout.String())
	}
}
