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
