//go:build browser

package browser

import (
	"os/exec"
	"regexp"
	"strings"
	"testing"

	"github.com/chromedp/chromedp"

	"github.com/erwik/erwik/integration/internal/harness"
)

// draw runs a scenario of drawing.mjs on the page Plan of a node.
func draw(t *testing.T, n *harness.Node, scenario, words string) {
	t.Helper()
	runVisual(t, "drawing.mjs", "chromium-headless-shell", "http://"+n.Address, scenario, words)
}

func TestDrawingIsMadeAndChanged(t *testing.T) {
	t.Parallel()
	for _, program := range []string{"chromium-headless-shell", "firefox-esr"} {
		t.Run(program, func(t *testing.T) {
			n := harness.NewNode(t, "elm").Start().AwaitReady()
			runVisual(t, "drawing.mjs", program, "http://"+n.Address, "life")
		})
	}
}

func TestDrawingOfAnotherPage(t *testing.T) {
	t.Parallel()
	n := harness.NewNode(t, "elm").Start().AwaitReady()
	draw(t, n, "makeInMarkdown", "Start")
	draw(t, n, "editElsewhere", "")
}

func TestDrawingWaitsForDroppedPictures(t *testing.T) {
	t.Parallel()
	n := harness.NewNode(t, "elm").Start().AwaitReady()
	draw(t, n, "makeInMarkdown", "Start")
	draw(t, n, "dropAndSave", "")
}

func TestDrawingLosesWhatIsCropped(t *testing.T) {
	t.Parallel()
	n := harness.NewNode(t, "elm").Start().AwaitReady()
	draw(t, n, "makeInMarkdown", "Start")
	draw(t, n, "crop", "")
}

func TestDrawingAtDisconnectedNodes(t *testing.T) {
	t.Parallel()
	nodes := harness.Mesh(t, "elm", "oak")
	elm, oak := nodes[0], nodes[1]
	draw(t, elm, "makeInMarkdown", "Start")
	harness.AwaitEqual(t, elm, oak)
	oak.AwaitBody("/-/api/v1/files", `"missing":0`)
	oak.Stop()
	draw(t, elm, "add", "Elm")
	elm.Stop()
	draw(t, oak.Start().AwaitReady(), "add", "Oak")
	elm.Start().AwaitReady()
	for _, n := range nodes {
		n.AwaitBody("/Plan", `data-drawing="conflict"`)
	}
	draw(t, oak, "join", "Start Elm Start Oak")
	elm.AwaitBody("/Plan", `data-drawing=""`)
}

func TestDrawingIsAnAttachment(t *testing.T) {
	t.Parallel()
	const wrappedLabel = "Maximiliane Featherstonehaugh"
	n, b := harness.NewNode(t, "elm").Start().AwaitReady(), newBrowser(t)
	draw(t, n, "makeInMarkdown", wrappedLabel)
	b.visit(n, "/Plan", "Plan")
	b.await(`document.querySelector(".drawing > button")`)
	file := evaluate[string](b, `new URL(document.images[0].src).pathname`)
	b.inspectWithAxe("drawing")
	b.click(".drawing > button")
	b.await(`document.querySelector(".board .go:enabled")`)
	b.inspectWithAxe("drawing-board")

	token := n.AddUser("ann", "admin")
	n.Restrict("Plan", "ann", "ann")
	n.AwaitStatus(404, file, n.AddUser("bob", "editor"))
	admin := map[string]string{"Authorization": "Bearer " + token, "Content-Type": "application/json"}
	_, response, err := n.Do("POST", "/-/api/v1/access/links", admin, strings.NewReader(`{"page": "Plan"}`))
	harness.NoError(t, err)
	b.do(chromedp.Navigate("http://" + n.Address + regexp.MustCompile(`/-/guest\?key=[\w-]+`).FindString(string(response))))
	b.await(`document.querySelector(".zoom img")?.naturalWidth > 200 && !document.querySelector(".drawing, [data-drawing-script]")`)

	erase := exec.Command(n.Executable(), "erase", "text", "--yes", "--node", "http://"+n.Address, "--data", n.Dir)
	erase.Stdin = strings.NewReader(wrappedLabel)
	if out, err := erase.CombinedOutput(); err != nil {
		t.Fatalf("erase text: %v\n%s", err, out)
	}
	n.AwaitStatus(404, file, token)
}
