//go:build browser

package browser

import (
	"testing"

	"github.com/erwik/erwik/integration/internal/harness"
)

func TestScreenOfNodesIsCurrentOrSaysSo(t *testing.T) {
	t.Parallel()
	nodes := harness.Mesh(t, "elm", "oak")
	b := newBrowser(t)
	b.visit(nodes[0], "/-/nodes", "All is well")
	b.click("[data-live] details > summary")
	const mapIsInUse = `document.querySelector("[data-live] details").open && document.activeElement.matches("[data-live] summary")`
	b.await(mapIsInUse)

	nodes[1].Stop()
	b.awaitText("This node is on its own")
	b.await(mapIsInUse)

	nodes[0].Stop()
	b.awaitText("may be out of date")
	b.await(`!document.querySelector("[data-live] .well")`)

	nodes[0].Start().AwaitReady()
	nodes[1].Start().AwaitReady()
	b.awaitText("All is well")
	b.await(`!document.querySelector("[data-outdated]")`)
}
