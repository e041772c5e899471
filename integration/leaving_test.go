package integration

import (
	"os"
	"path/filepath"
	"regexp"
	"testing"

	"github.com/erwik/erwik/integration/internal/harness"
)

func TestKeptMessagesKeepANode(t *testing.T) {
	t.Parallel()
	old := harness.HostMesh(t, "js")[0]
	fresh := harness.NewNode(t, "new", "--join", old.Address).Start().AwaitReady()
	old.MustOperate("topic", "keep", "orders.>")
	old.MustOperate("topic", "pub", "orders.new", "a bicycle")
	old.WantOutput(1, `kept messages: no other node has confirmed 1 message of orders\.>\n +do: run a broker`, "network", "safe-to-remove")

	fresh.Stop()
	fresh.Start("--runtime", "js").AwaitReady()
	old.WantOutput(0, "yes: .* This relies on new", "network", "safe-to-remove", "--wait", "2m")
	old.Kill()
	fresh.AwaitOutput("a bicycle", "topic", "sub", "orders.new", "--from", "start", "--count", "1")

	// The next move: the messages are now a copy whose original is gone.
	fresh.MustOperate("network", "forget", old.Name)
	third := harness.NewNode(t, "third", "--join", fresh.Address, "--runtime", "js").Start().AwaitReady()
	advice := fresh.WantOutput(1, "stop another node, and copy these folders", "network", "safe-to-remove")
	folder := regexp.MustCompile(`topics/\w+`).FindString(advice)
	third.Stop()
	harness.NoError(t, os.CopyFS(filepath.Join(third.Dir, folder), os.DirFS(filepath.Join(fresh.Dir, folder))))
	third.Start().AwaitReady()
	fresh.WantOutput(0, "This relies on third", "network", "safe-to-remove", "--wait", "2m")
	fresh.Kill()
	third.AwaitOutput("a bicycle", "topic", "sub", "orders.new", "--from", "start", "--count", "1")
}
