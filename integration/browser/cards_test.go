//go:build browser

package browser

import (
	"fmt"
	"strings"
	"testing"

	"github.com/chromedp/chromedp"

	"github.com/erwik/erwik/integration/internal/harness"
)

// dropFile drops a file at the end of the text. content is an expression, and may use await.
func (b *browser) dropFile(name, mediaType, content string) {
	b.t.Helper()
	b.script(fmt.Sprintf(`void (async () => {
		const dataTransfer = new DataTransfer(), text = document.querySelector(%q), { right, bottom } = text.getBoundingClientRect();
		dataTransfer.items.add(new File([%s], %q, { type: %q }));
		text.dispatchEvent(new DragEvent("drop", { dataTransfer, cancelable: true, bubbles: true, clientX: right - 5, clientY: bottom - 5 }));
	})()`, b.field(), content, name, mediaType))
}

// answerAboutFile waits for the editor's question about an upload, and presses a button of it.
func (b *browser) answerAboutFile(label string) {
	b.t.Helper()
	button := fmt.Sprintf(`[...document.querySelectorAll("[data-file-question] button")].find((button) => button.textContent === %q)`, label)
	b.await(button)
	b.script(button + `.click()`)
}

func TestBrowserCards(t *testing.T) {
	t.Parallel()
	n, guestLink := officeWithFiles(t)
	b := newBrowser(t)
	b.visit(n, "/Office", "Preview")
	for _, width := range []int64{390, 1280} {
		b.do(chromedp.EmulateViewport(width, 900))
		got := evaluate[[]int](b, `[...document.querySelectorAll("[data-file=other], [data-file=pdf]")].map((card) => card.offsetWidth)`)
		if len(got) != 2 || got[0] != got[1] {
			t.Errorf("in a window of %d px, the cards have the widths %v", width, got)
		}
	}
	b.click("[data-file=pdf] small a")
	b.await(`location.pathname + location.search === "/-/files/Office/Invoice.pdf?history"`)
	b.awaitText("Replace it")
	b.do(chromedp.Navigate(guestLink))
	b.await(`document.querySelectorAll(".attached > .i").length === 4 && !document.querySelector("main").textContent.includes("Versions")`)
}

func TestBrowserSaysThatAVideoIsNotShown(t *testing.T) {
	t.Parallel()
	n, b := harness.NewNode(t, "elm").Start().AwaitReady(), newBrowser(t)
	n.PutFile("good.webm", harness.ContentOf(t, "testdata/tour.webm"))
	n.PutFile("sound.mov", silence()) // as HEVC does without a decoder, it plays without a picture
	n.PutFile("damaged.mp4", []byte("no video"))
	n.MustPut("Films", "![[sound.mov|300]]\n\n![[damaged.mp4|300]]\n\n![[good.webm|300]]\n")
	b.visit(n, "/Films", "good.webm")
	b.await(`document.readyState === "complete" && typeof onText === "function"`)
	b.script(`window.videos = [...document.querySelectorAll("video")];
		for (const video of videos) Object.assign(video, { muted: true }).play().catch(() => {})`)
	b.await(`videos[0].currentTime > 0 && videos[1].error && videos[2].currentTime > 0`)
	b.awaitText("This browser could not show the video.")
	b.await(`[...document.querySelectorAll(".attached [role=alert] [download]")].map((a) => a.pathname).join() === "/-/files/sound.mov,/-/files/damaged.mp4"`)
	b.inspectShown("video-unshown")
}

func TestBrowserOffersToReplaceAFile(t *testing.T) {
	t.Parallel()
	inBothEditors(t, func(t *testing.T, b *browser) {
		n := harness.NewNode(t, "elm").Start().AwaitReady()
		n.PutFile("Plan/a.txt", []byte("first"))
		n.MustPut("Plan", "![[a.txt]]\n\nEnd\n")
		b.editor(n, "Plan")
		b.dropFile("a.txt", "text/plain", `"unwanted"`)
		b.awaitText("Plan/a.txt exists already.")
		b.await(`document.body.innerText.split("exists already.").length === 2`)
		b.inspectWithAxe("replace-" + b.choice)
		b.answerAboutFile("Cancel")

		b.dropFile("a.txt", "text/plain", `"second"`)
		b.awaitText("Plan/a.txt exists already.")
		_, _, err := n.Do("PUT", "/-/files/Plan/a.txt?base=current", nil, strings.NewReader("of another writer"))
		harness.NoError(t, err)
		b.answerAboutFile("Replace")
		b.answerAboutFile("Replace") // the first answer was about another version
		n.AwaitBody("/-/files/Plan/a.txt", "second")

		b.dropFile("a.txt", "text/plain", `"beside it"`)
		b.answerAboutFile("Keep both")
		n.AwaitFile("Plan/a-2.txt", []byte("beside it"))
		b.click(saveButton)
		b.await(pageSaved)
		if text := n.RawText("Plan"); strings.Count(text, "a.txt]]") != 1 || strings.Count(text, "![[Plan/a-2.txt]]") != 1 {
			t.Errorf("got %q, want each file once", text)
		}
		n.AwaitFile("Plan/a.txt", []byte("second"))
	})
}

func TestBrowserOffersToReplaceAnImportedFile(t *testing.T) {
	t.Parallel()
	n, b := harness.NewNode(t, "elm").Start().AwaitReady(), newBrowser(t)
	n.PutFile("Notes/files/a b.txt", []byte("first"))
	n.MustPut("Notes/Plan", "![[Notes/files/a b.txt]]\n")
	b.editor(n, "Notes/Plan")
	b.dropFile("a b.txt", "text/plain", `"second"`)
	b.awaitText("Notes/files/a b.txt exists already.")
	b.answerAboutFile("Replace")
	n.AwaitBody("/-/files/Notes/files/a%20b.txt", "second")

	b.dropFile("a b.txt", "text/plain", `"of this page"`)
	b.answerAboutFile("Keep both")
	n.AwaitBody("/-/files/Notes/Plan/a%20b.txt", "of this page")
	b.click(saveButton)
	b.await(pageSaved)
	if text := n.RawText("Notes/Plan"); strings.Count(text, "a b.txt]]") != 2 {
		t.Errorf("got %q, want each file once", text)
	}
	n.AwaitBody("/-/files/Notes/files/a%20b.txt", "second")
}

func TestBrowserShowsAReplacedPicture(t *testing.T) {
	t.Parallel()
	picture := func(width int) string {
		return fmt.Sprintf(`await new OffscreenCanvas(%d, 40).getContext("2d").canvas.convertToBlob()`, width)
	}
	n, b := harness.NewNode(t, "elm").Start().AwaitReady(), newBrowserWith(t, "visual")
	b.editor(n, "Plan")
	b.dropFile("a b.png", "image/png", picture(50))
	b.await(`document.querySelector(".v-figure img")?.naturalWidth === 50`)
	b.dropFile("a b.png", "image/png", picture(80))
	b.answerAboutFile("Replace")
	b.await(`[...document.querySelectorAll(".v-figure img")].map((i) => i.naturalWidth + " " + i.width).join() === "80 80"`)
}

func TestBrowserEmbedsWithThePicker(t *testing.T) {
	t.Parallel()
	n, b := harness.NewNode(t, "elm").Start().AwaitReady(), newBrowserWith(t, "visual")
	n.MustPut("Shop/Hours", "# Opening times\n\nFrom nine on.\n")
	n.AwaitBody("/-/api/v1/suggest?q=open", "Shop/Hours")
	b.editor(n, "Plan")
	b.typeText("Before\n/embed\n")
	b.await(`document.activeElement.matches(".v-dialog input")`)
	b.inspectWithAxe("embed")
	b.keys("open")
	b.await(`document.querySelector(".v-dialog .v-menu:not([hidden]) [aria-selected=true]")?.textContent.includes("Opening times")`)
	b.keys("\r")
	b.await(`document.querySelector(".v-figure .embed")?.textContent.includes("From nine on.")`)
	b.keys("After")
	b.click(saveButton)
	b.await(pageSaved)
	wantPageText(n, "Plan", "Before\n\n![[Shop/Hours]]\n\nAfter\n")
}

func TestBrowserFileQuestionAndPickerFitAPhone(t *testing.T) {
	t.Parallel()
	n, b := harness.NewNode(t, "elm").Start().AwaitReady(), newBrowserWith(t, "visual")
	n.PutFile("Plan/a.txt", []byte("first"))
	for i := range 9 {
		n.MustPut(fmt.Sprint("Shop", i), "Open\n")
	}
	n.AwaitBody("/-/api/v1/suggest?q=shop8", "Shop8")
	b.do(chromedp.EmulateViewport(390, 780))
	b.editor(n, "Plan")
	b.dropFile("a.txt", "text/plain", `"second"`)
	b.awaitText("Plan/a.txt exists already.")
	b.await(`new Set([...document.querySelectorAll("[data-file-question] button")].map((button) => button.offsetTop)).size === 1`)
	b.answerAboutFile("Cancel")

	b.typeText("/embed\n")
	b.await(`document.activeElement.matches(".v-dialog input")`)
	b.keys("shop")
	b.await(`document.querySelectorAll(".v-dialog .v-menu:not([hidden]) li").length > 4`)
	b.await(`document.querySelector(".v-dialog .v-menu").getBoundingClientRect().bottom <= document.querySelector(".v-dialog footer").getBoundingClientRect().top`)
}
