//go:build browser

package browser

import (
	"errors"
	"net/http"
	"os/exec"
	"testing"

	"github.com/chromedp/chromedp"

	"github.com/erwik/erwik/integration/internal/harness"
	"github.com/erwik/erwik/internal/lib/timing"
)

// TestFederatedWiki opens a page of erwik in the browser of a real Federated Wiki.
func TestFederatedWiki(t *testing.T) {
	t.Parallel()
	n := harness.NewNode(t, "e1", "--open", "--private=false").Start().AwaitReady()
	n.Put("Boats", "# Boats\n\nThe blue boat leaks. See [[Repairs]].\n", "current")
	n.Put("Repairs", "# Repairs\n\nUse tar.\n", "current")
	port := harness.FreePort(t)
	harness.StartProgram(t, exec.Command("node", harness.Cached(t, "node_modules/wiki/index.js"), "--port", port, "--host", "127.0.0.1", "--data", t.TempDir(), "--security_legacy",
		"--packageDir", harness.Cached(t, "node_modules")))
	site := "http://127.0.0.1:" + port
	timing.Eventually(t, "Federated Wiki answers", func() error {
		answer, err := http.Get(site + "/welcome-visitors.json")
		if err != nil {
			return err
		}
		defer answer.Body.Close()
		if answer.StatusCode != http.StatusOK {
			return errors.New(answer.Status)
		}
		return nil
	})
	b := newBrowser(t)
	b.do(chromedp.Navigate(site + "/view/welcome-visitors/" + n.Address + "/boats"))
	b.await(`document.body.innerText.includes("The blue boat leaks.")`)
	b.click(`.page[id^="boats"] a.internal`)
	b.await(`document.body.innerText.includes("Use tar.")`)
	b.await(`[...document.querySelectorAll(".neighbor img, .neighbor")].some(e => (e.title || e.dataset.site || "").includes("` + n.Address + `"))`)
	b.await(`parseInt(document.querySelector(".searchbox .pages").innerText) > 1`) // it has read the list of pages
}
