//go:build foreign

package foreign

import (
	"errors"
	"os"
	"os/exec"
	"strings"
	"testing"

	"github.com/erwik/erwik/integration/internal/harness"
	"github.com/erwik/erwik/internal/lib/timing"
)

func TestMCP(t *testing.T) {
	t.Parallel()
	n := harness.NewNode(t, "e1").Start().AwaitReady()
	n.MustPut("Vault", "walrus [[Target]]")
	n.MustPut("Open", "walrus [[Target]]")
	n.KeepOpen().Administer("user", "add", "bot", "--role", "editor")
	n.Restrict("Vault", "admins", "admins")
	timing.Eventually(t, "the pages are indexed", func() error {
		if out, _ := harness.Run("search", "walrus", "--node", "http://"+n.Address); !strings.Contains(out, "Open") {
			return errors.New(out)
		}
		return nil
	})
	client := exec.Command("node", "testdata/mcp-client.mjs", harness.Cached(t, "mcp/node_modules/@modelcontextprotocol/sdk"), harness.Binary())
	client.Env = append(os.Environ(), "ERWIK_NODE=http://"+n.Address, "ERWIK_EDIT_TOKEN="+n.Administer("user", "token", "bot"))
	if out, err := client.CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	if out, err := harness.Run("page", "undo", "--by", "bot", "--since", "1h", "--node", "http://"+n.Address); !strings.Contains(out, "deleted    Notes/http 100%? (3 edits)") {
		t.Errorf("%v: %s", err, out)
	}
}
