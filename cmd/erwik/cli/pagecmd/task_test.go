package pagecmd

import (
	"io"
	"net/http"
	"testing"
)

func TestTaskListSendsItsOrder(t *testing.T) {
	node := func(w http.ResponseWriter, r *http.Request) {
		io.WriteString(w, `{"items":[{"path":"Plan","text":"@ann calls by `+r.URL.Query().Get("order")+`"}]}`)
	}
	for command, want := range map[string]string{"task ls": "page", "task ls --order due": "due"} {
		if status, output := runAt(t, node, command); status != 0 || output != "Plan\t@ann calls by "+want+"\n" {
			t.Errorf("%s: status %d, %q", command, status, output)
		}
	}
}
