//go:build browser

package browser

import (
	"context"
	"testing"

	"github.com/chromedp/cdproto/cdp"
	"github.com/chromedp/cdproto/emulation"
	"github.com/chromedp/chromedp"

	"github.com/erwik/erwik/integration/internal/harness"
)

// TestBrowserTemplateZone: a template gets the time zone of the browser, by its button and by its address.
func TestBrowserTemplateZone(t *testing.T) {
	t.Parallel()
	b := newBrowser(t)
	b.do(chromedp.Func(func(ctx context.Context, target *chromedp.Target) error {
		zone := emulation.SetTimezoneOverrideParams{TimezoneID: "Asia/Kolkata"}
		_, err := cdp.Call(ctx, target, emulation.SetTimezoneOverride, zone)
		return err
	}))
	n := harness.NewNode(t, "e1")
	n.Env = append(n.Env, "TZ=UTC")
	n.Start().AwaitReady()
	n.MustPut("Templates/Day", "{{date:Z}}\n")
	const filled = `document.querySelector("textarea")?.value === "+05:30\n"`
	b.editor(n, "Monday")
	b.click(`a[href*="template=Day"]`)
	b.await(filled)
	evaluate[string](b, `location.href = "/Tuesday?edit&template=Day"`)
	b.await(`location.pathname === "/Tuesday" && ` + filled)
}

// TestBrowserTemplateAsks: in New page, a template replaces typed text only if the writer agrees.
func TestBrowserTemplateAsks(t *testing.T) {
	t.Parallel()
	inBothEditors(t, func(t *testing.T, b *browser) {
		n := harness.NewNode(t, "e1").Start().AwaitReady()
		n.MustPut("Templates/Day", "Agenda\n")
		const written = `document.querySelector("textarea[name=text]")?.value.trim()`
		b.visit(n, "/-/new", "Start from")
		b.awaitEditor()
		b.await(`document.activeElement.matches(".page-title")`)
		b.keys("Monday\rtyped")
		b.awaitText("New page: Monday")
		b.script(`window.confirm = () => { window.hasAsked = true; return false; }`)
		b.click(`a[href*="template=Day"]`)
		b.await(`window.hasAsked && ` + written + ` === "typed"`)
		b.script(`window.confirm = () => true`)
		b.click(`a[href*="template=Day"]`)
		b.await(written + `.endsWith("Agenda")`)
	})
}
