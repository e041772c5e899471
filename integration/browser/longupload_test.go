//go:build browser

package browser

import (
	"strings"
	"testing"

	"github.com/erwik/erwik/integration/internal/harness"
)

// longUploads counts the uploads that a page begins, and presses Cancel as soon as one named "unwanted" has begun.
const longUploads = `{
	window.fileOf = (name, mebibytes) => {
		const chosen = new DataTransfer();
		chosen.items.add(new File([new Uint8Array(mebibytes << 20)], name));
		return chosen;
	};
	window.begun = 0;
	const send = XMLHttpRequest.prototype.send;
	XMLHttpRequest.prototype.send = function (body) {
		window.begun++;
		send.call(this, body);
		const bar = document.querySelector("[data-transfer]");
		if (bar.textContent.includes("unwanted") && bar.querySelector("progress").checkVisibility()) bar.querySelector("button").click();
	};
}`

func TestBrowserLongUploadInEditor(t *testing.T) {
	t.Parallel()
	n, b := harness.NewNode(t, "elm", "--max-file", "40MiB").Start().AwaitReady(), newBrowser(t)
	n.PutFile("Trip/film.bin", []byte("another one"))
	b.beforeEachPage(longUploads)
	b.editor(n, "Trip")
	drop := func(file string) {
		b.script(`document.querySelector("textarea").dispatchEvent(new DragEvent("drop", { dataTransfer: fileOf(` + file + `), cancelable: true }));`)
	}
	drop(`"huge.bin", 41`)
	b.awaitText("raise --max-file")
	drop(`"unwanted.bin", 40`)
	b.awaitText("The upload of unwanted.bin was cancelled.")
	drop(`"film.bin", 2`)
	b.answerAboutFile("Keep both")
	b.awaitText("Uploaded Trip/film-2.bin.")
	b.await(`begun === 2 && document.querySelector("[data-transfer]").textContent.includes("100%")`)
	b.click(saveButton)
	b.await(pageSaved)
	if text := n.RawText("Trip"); strings.Count(text, "![[") != 1 || n.MustStatus().Commits != 3 {
		t.Errorf("got %q and %d commits, want one new file", text, n.MustStatus().Commits)
	}
}

func TestBrowserLongUploadInForm(t *testing.T) {
	t.Parallel()
	n, b := harness.NewNode(t, "elm", "--max-file", "40MiB").Start().AwaitReady(), newBrowser(t)
	b.beforeEachPage(longUploads)
	b.visit(n, "/-/files/", "At most 40.0 MiB")
	send := func(file string) {
		b.script(`const field = document.querySelector("[type=file]"); field.files = fileOf(` + file + `).files; field.form.requestSubmit();`)
	}
	send(`"huge.bin", 41`)
	b.awaitText("raise --max-file")
	send(`"unwanted.bin", 40`)
	b.awaitText("The upload of unwanted.bin was cancelled.")
	b.await(`begun === 1`)
	send(`"film.bin", 2`)
	b.awaitText("Replace it")
	n.AwaitFile("film.bin", make([]byte, 2<<20))
}
