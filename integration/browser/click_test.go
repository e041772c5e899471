//go:build browser

package browser

import (
	"fmt"
	"io"
	"net/http"
	"testing"

	"github.com/chromedp/chromedp"
)

// standsStill is true once the element of a selector is shown, and has had the same place at each call for 100 ms, with
// no animation that moves it. It needs no animation frames, which a hidden tab does not get. It scrolls the element
// into view first, since that may itself move something.
const standsStill = `(selector => {
	const target = document.querySelector(selector);
	if (!target?.getClientRects().length) return false;
	target.scrollIntoViewIfNeeded();
	const now = new Event("").timeStamp; // some tests stop the other clocks
	const place = JSON.stringify(target.getBoundingClientRect());
	const animated = document.getAnimations().some(({playState, effect}) =>
		playState === "running" && effect.target?.contains(target) && effect.getComputedTiming().endTime <= 2000);
	if (animated || self.clickTarget?.place !== place) self.clickTarget = {place, since: now};
	if (now - self.clickTarget.since < 100) return false;
	delete self.clickTarget;
	return true;
})(%q)`

// click presses the mouse button on an element, once that stands still. The browser takes a position for that, so a
// target that a banner pushes aside would be missed.
func (b *browser) click(selector string) {
	b.t.Helper()
	b.await(fmt.Sprintf(standsStill, selector))
	b.do(chromedp.Click(chromedp.CSS(selector), chromedp.NodeVisible))
}

func TestClickWaitsForItsTarget(t *testing.T) {
	t.Parallel()
	server := startServer(t, http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		io.WriteString(w, `<!doctype html><style>button {animation: slide 2s linear forwards} @keyframes slide {to {margin-top: 300px}}</style>
			<button onclick="document.title = getComputedStyle(this).marginTop">Save</button>`)
	}))
	t.Cleanup(server.Close)
	b := newBrowser(t)
	b.do(chromedp.Navigate(server.URL))
	b.click("button")
	if got := evaluate[string](b, "document.title"); got != "300px" {
		t.Errorf("the button was clicked at %q, want 300px", got)
	}
}
