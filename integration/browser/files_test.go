//go:build browser

package browser

import (
	"strings"
	"testing"

	"github.com/chromedp/chromedp"

	"github.com/erwik/erwik/integration/internal/harness"
)

// TestBrowserFolderOfFiles goes from a folder to a file, resolves its conflict, restores a version, and undoes its deletion.
func TestBrowserFolderOfFiles(t *testing.T) {
	t.Parallel()
	const file = "Clients/Acme/Minutes.docx"
	nodes := harness.Mesh(t, "elm", "oak")
	elm, oak := nodes[0], nodes[1]
	save := func(n *harness.Node, author, content string) {
		_, _, err := n.Do("PUT", "/-/files/"+file+"?base=current&author="+author, nil, strings.NewReader(content))
		harness.NoError(t, err)
	}
	elm.PutFile(file, []byte("first"))
	elm.PutFile("Clients/Acme/Offers/2026.pdf", []byte("offer"))
	elm.PutFile("Clients/Acme/Prices_of_all_parts_that_we_have_ever_sold_to_them.xlsx", harness.RandomBytes(40_000))
	elm.MustPut("Meeting", "![["+file+"]]\n")
	oak.AwaitFile(file, []byte("first"))
	oak.Stop()
	save(elm, "Ann", "of Ann")
	elm.Stop()
	save(oak.Start().AwaitReady(), "Bob", "that of Bob")
	elm.Start().AwaitReady().AwaitBody("/Meeting", "In conflict")

	b := newBrowser(t)
	b.inspect(elm, map[string]string{"file-card-conflict": "/Meeting", "file-conflicts": "/-/conflicts"})
	b.visit(elm, "/Clients", "3 files")
	b.click(".files a.t")
	b.awaitText("Minutes.docx")
	b.inspectWithAxe("folder-of-files")
	b.click(`.files a[href*=Minutes]`)
	b.awaitText("Bob’s version")
	b.inspectWithAxe("file-conflict")
	b.script(`[...document.querySelectorAll(".side")].find((side) => side.textContent.includes("Bob")).querySelector("button").click()`)
	b.awaitText("Current")
	oak.AwaitBody("/-/files/"+file, "that of Bob")

	b.inspectWithAxe("file-versions")
	b.click(".hist li:last-child button")
	b.await(`document.readyState === "complete" && document.querySelectorAll(".hist li").length === 5`)
	elm.AwaitBody("/-/files/"+file, "first")

	b.do(chromedp.SetUploadFiles(chromedp.CSS("[name=file]"), []string{harness.SourceDir(t, "Scan.pdf", "scan") + "/Scan.pdf"}))
	b.submit("another kind of file")
	b.inspectWithAxe("file-other-kind")

	b.visit(elm, "/-/files/"+file+"?history", "Delete this file")
	b.click("[value=delete] + button")
	b.awaitText("It was deleted.")
	b.visit(elm, "/-/deleted?files&in=Clients", file)
	b.inspectWithAxe("deleted-files")
	elm.AwaitBody("/Meeting", "missing")
	b.visit(elm, "/Meeting", "Minutes.docx")
	b.click(".text a.missing")
	b.awaitText("deleted the file")
	b.inspectWithAxe("file-deleted")
	b.submit("Replace it")
	oak.AwaitBody("/-/files/"+file, "first")
}
