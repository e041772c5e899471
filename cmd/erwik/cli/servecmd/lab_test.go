package servecmd

import (
	"bufio"
	"context"
	"encoding/json"
	"io"
	"strings"
	"testing"

	"github.com/erwik/erwik/cmd/erwik/cli"
	"github.com/erwik/erwik/cmd/erwik/cli/clitest"
	"github.com/erwik/erwik/cmd/erwik/lab"
)

// TestLabList: a running lab lists its nodes and cut links, as text and as JSON.
func TestLabList(t *testing.T) {
	t.Setenv("TMPDIR", t.TempDir())
	ctx, stop := context.WithCancel(t.Context())
	ended := make(chan int)
	var errs strings.Builder
	output, out := io.Pipe()
	go func() {
		status := clitest.Run(ctx, Commands, []string{"lab", "--keep", "--saves", "0"}, out, &errs)
		out.Close()
		ended <- status
	}()
	lines := bufio.NewScanner(output)
	for lines.Scan() && !strings.Contains(lines.Text(), "The nodes keep running") {
	}
	go io.Copy(io.Discard, output)
	ask := func(args ...string) (string, bool) {
		var out, errs strings.Builder
		status := clitest.Run(ctx, Commands, append([]string{"lab"}, args...), &out, &errs)
		return out.String(), status == cli.ExitOK
	}
	if text, ok := ask("cut", "e1-e2"); !ok {
		t.Errorf("cut: %q", text)
	}
	var now lab.State
	if text, ok := ask("list", "--json"); !ok || json.Unmarshal([]byte(text), &now) != nil {
		t.Fatalf("list --json: %q", text)
	}
	if len(now.Nodes) != 3 || len(now.Links) != 1 || !now.Nodes[0].Running || now.Nodes[0].Name != "e1" || !strings.HasPrefix(now.Nodes[0].URL, "http://127.0.0.1:") || now.Links[0] != (lab.LinkState{Link: "e1-e2", Cut: true}) {
		t.Errorf("facts %+v", now)
	}
	if text, ok := ask("list"); !ok || !strings.Contains(text, "e1-e2  cut\n") {
		t.Errorf("list: %q", text)
	}
	stop()
	if status := <-ended; status != cli.ExitOK {
		t.Errorf("the lab ended with status %d: %s", status, errs.String())
	}
}
