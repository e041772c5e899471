package pagecmd

import (
	"io"
	"net/http"
	"strings"
	"testing"
)

func TestCommandsRefuseAnOldNode(t *testing.T) {
	old := func(w http.ResponseWriter, r *http.Request) {
		if r.Method != http.MethodGet && r.Method != http.MethodHead {
			t.Errorf("the node got %s %s", r.Method, r.URL)
		}
		io.WriteString(w, `{"node":"ab","digest":"cd","name":"elm","version":"0.7.0","items":[{"path":"Plan"}]}`)
	}
	for _, command := range []string{"page ls --where a=b", "task ls --order due", "file mv a.png b.png", "file restore a.png"} {
		status, output := runAt(t, old, command)
		if status != 1 || !strings.Contains(output, "its saves are kept") || strings.Contains(output, "Plan") {
			t.Errorf("%s: status %d, %q", command, status, output)
		}
	}
}
