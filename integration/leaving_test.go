package integration

import (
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
}
