//go:build foreign && nightly

package foreign

import (
	"testing"

	"github.com/erwik/erwik/integration/internal/harness"
)

//suite:kills
func TestTenDeploymentsLoseNoRow(t *testing.T) { checkExpress(t, 10) }

//suite:apps
func TestNextBuildsInTheSandbox(t *testing.T) {
	n := harness.HostMesh(t, "process")[0]
	source := harness.SourceDir(t, ".npmrc", "offline=true\ncache=./cache\n",
		"pages/index.js", "export default function Home() { return <h1>{`made ${6 * 7}`}</h1> }")
	copyInto(t, source, "testdata/runtime/next", ".",
		installed(t, "next/package-lock.json"), "package-lock.json", installed(t, "next/cache/_cacache"), "cache/_cacache")
	n.MustOperate("run", source, "--name", "next", "--driver", "process", "--memory", "512MiB")
	n.WantCall("next/", 200, "<h1>made 42</h1>")
}
