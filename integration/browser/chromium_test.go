//go:build browser

package browser

import (
	"context"
	"errors"
	"os"
	"os/exec"
	"sync"

	"github.com/chromedp/chromedp"

	"github.com/erwik/erwik/integration/internal/harness"
	"github.com/erwik/erwik/internal/lib/timing"
)

// chromium is the one browser process of all tests. The first newBrowser starts it, and TestMain ends it.
// It is the headless shell, because the full browser spends more time on its toolbars than on our pages.
var chromium sharedChromium

type sharedChromium struct {
	mu  sync.Mutex
	ctx context.Context // nil while none runs
	end func()
}

// get returns the context of the process. It replaces one that has died.
func (c *sharedChromium) get() (context.Context, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.ctx != nil && c.ctx.Err() == nil {
		return c.ctx, nil
	}
	c.close()
	options := append(chromedp.DefaultExecAllocatorOptions[:],
		chromedp.ExecPath("chromium-headless-shell"), chromedp.WindowSize(1280, 900), chromedp.DisableGPU,
		// Spare processes and animations only cost time where every test has a profile of its own, and nobody looks.
		chromedp.Flag("disable-features", "Translate,SpareRendererForSitePerProcess,RenderDocument,PaintHolding"),
		chromedp.Flag("force-prefers-reduced-motion", true),
		chromedp.Flag("host-resolver-rules", "MAP *."+plainDomain+" 127.0.0.1"),
		chromedp.WSURLReadTimeout(timing.Patience))
	if os.Geteuid() == 0 {
		options = append(options, chromedp.NoSandbox) // Chromium has no sandbox for root
		options = append(options, chromedp.ModifyCmdFunc(keepPriority))
	}
	allocator, stop := chromedp.NewExecAllocator(context.Background(), options...)
	ctx, end := chromedp.NewContext(allocator)
	c.ctx, c.end = ctx, func() { end(); stop() }
	if err := chromedp.Do(ctx, chromedp.Navigate("about:blank")); err != nil {
		c.close()
		return nil, err
	}
	return ctx, nil
}

// keepPriority stops root's Chromium from raising its priority above that of the tests that run beside it.
func keepPriority(cmd *exec.Cmd) {
	cmd.Args = append([]string{"setpriv", "--bounding-set=-sys_nice", "--inh-caps=-sys_nice"}, cmd.Args...)
	path, err := exec.LookPath("setpriv")
	cmd.Path, cmd.Err = path, errors.Join(cmd.Err, err)
	cmd.SysProcAttr = harness.DieWithParent()
}

// close needs mu, unless all tests have ended.
func (c *sharedChromium) close() {
	if c.ctx != nil {
		c.end()
	}
	c.ctx = nil
}
