package integration

import (
	"errors"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/chromedp/chromedp"
)

// wikiPackage returns where "make test-deps" installs the npm package wiki.
func wikiPackage(t testing.TB) string {
	t.Helper()
	cache, err := os.UserCacheDir()
	if err != nil {
		t.Fatal(err)
	}
	return filepath.Join(cache, "erwik-tests", "node_modules", "wiki", "index.js")
}

// TestFederatedWiki opens a page of erwik in the browser of a real Federated Wiki.
func TestFederatedWiki(t *testing.T) {
	n := newNode(t, "e1").start().awaitReady()
	n.put("Boats", "# Boats\n\nThe blue boat leaks. See [[Repairs]].\n", "current")
	n.put("Repairs", "# Repairs\n\nUse tar.\n", "current")
	port := freePort(t)
	startProgram(t, exec.Command("node", wikiPackage(t), "--port", port, "--host", "127.0.0.1", "--data", t.TempDir(), "--security_legacy",
		"--packageDir", filepath.Dir(filepath.Dir(wikiPackage(t)))))
	site := "http://127.0.0.1:" + port
	eventually(t, "Federated Wiki answers", func() error {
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
	b.do(chromedp.Navigate(site + "/view/welcome-visitors/" + n.address + "/boats"))
	b.await(`document.body.innerText.includes("The blue boat leaks.")`)
	b.click(`.page[id^="boats"] a.internal`)
	b.await(`document.body.innerText.includes("Use tar.")`)
	b.await(`[...document.querySelectorAll(".neighbor img, .neighbor")].some(e => (e.title || e.dataset.site || "").includes("` + n.address + `"))`)
	b.await(`parseInt(document.querySelector(".searchbox .pages").innerText) > 1`) // it has read the list of pages
}
