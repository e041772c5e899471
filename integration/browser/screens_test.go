//go:build browser

package browser

import (
	"context"
	_ "embed"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/chromedp/cdproto/accessibility"
	"github.com/chromedp/cdproto/cdp"
	"github.com/chromedp/cdproto/emulation"
	"github.com/chromedp/cdproto/page"
	"github.com/chromedp/chromedp"

	"github.com/erwik/erwik/integration/internal/harness"
	"github.com/erwik/erwik/internal/lib/timing"
)

// shop are the pages of a wiki as people write them.
var shop = [][2]string{
	{"Shop/Opening hours", "# Opening hours\n\nThe workshop is the green door behind the station. If the door is closed, somebody is out for a test ride.\n\n" +
		"| Day | Open | Who is there |\n|---|---|---|\n| Wednesday | 16 to 19 | Bob |\n| Saturday | 9 to 13 | Ann, Mia |\n| Sunday | with a booking | Jon |\n\n" +
		"> [!warning] In December\n> Closed from the 24th on. Jon has the key for emergencies.\n\n## Keys\n\nThey hang behind the calendar. Number 4 opens the [[Store room]], number 7 the [[Pump room]].\n\n" +
		"## Before you close\n\n- [x] Lights in the cellar\n- [ ] Compressor off\n- [ ] Bikes inside\n\n## Whom to ask\n\nAnn knows the wheels, Mia the gears, Jon everything that has a plug. #shop\n"},
	{"Shop/Store room", "Chains, tubes and [[Opening hours|keys]]. See also [[True a wheel]].\n"},
	{"Guides/True a wheel", "# True a wheel\n\nYou need a spoke key and patience.\n\n```go\npackage main\n\nimport \"fmt\"\n\nfunc main() { // say hello\n\tfmt.Println(\"hello\", 42)\n}\n```\n\n1. Spin the wheel.\n2. Find the place that rubs.\n3. Turn a quarter. #wheels\n"},
	{"Guides/Fix a flat", "Look for the thorn before you put in a new tube. [[Store room]] #wheels\n"},
	{"Guides/Gears", "Start with the high screw.\n"},
	{"Team/Plan", "- [ ] paint the sign\n"},
}

//go:embed contrast.js
var contrast string

// TestScreens writes pictures of all screens to bin/screens, for people to look at. It
// fails if one is wider than its window, has words that are hard to read, or a control
// without a name for screen readers.
func TestScreens(t *testing.T) {
	t.Parallel()
	nodes := harness.Mesh(t, "elm", "oak")
	n := nodes[0]
	for _, p := range shop {
		n.MustPut(p[0], p[1])
	}
	n.MustPut("Shop/Opening hours", shop[0][1]+"\nThe bell works again.\n", "current")
	harness.AwaitEqual(t, nodes...)
	screens := map[string]string{
		"home": "/", "page": "/Shop/Opening%20hours", "code": "/Guides/True%20a%20wheel", "edit": "/Shop/Opening%20hours?edit", "history": "/Shop/Opening%20hours?history",
		"diff": "/Shop/Opening%20hours?diff=", "move": "/Shop/Opening%20hours?move", "delete": "/Shop/Opening%20hours?delete", "missing": "/Pump%20room", "folder": "/Guides",
		"pages": "/-/pages", "search": "/-/search?q=wheel", "recent": "/-/recent", "deleted": "/-/deleted", "nodes": "/-/nodes", "tags": "/-/tags", "wanted": "/-/wanted", "files": "/-/files/",
		"new": "/-/new", "name": "/-/name", "error": "/-/none",
	}
	newBrowser(t).inspect(n, screens)
}

// inspect checks and pictures screens, given by name and address, in both widths and colour schemes.
func (b *browser) inspect(n *harness.Node, screens map[string]string) {
	for name, address := range screens {
		b.do(chromedp.Navigate("http://" + n.Address + address))
		b.await(`!document.querySelector(".math, [data-language=mermaid]") && !/need JavaScript|Read and write comments/.test(document.body.innerText)`)
		b.inspectShown(name)
	}
}

// inspectShown is inspect for the page that the browser shows.
func (b *browser) inspectShown(name string) { b.inspectIn(name, "light", "dark") }

// inspectIn is inspectShown for some colour schemes.
func (b *browser) inspectIn(name string, schemes ...string) {
	t := b.t
	dir := filepath.Join("../..", "bin", "screens")
	if err := os.MkdirAll(dir, 0o755); err != nil {
		t.Fatal(err)
	}
	for _, window := range []struct{ width, height int64 }{{360, 740}, {1280, 900}} {
		b.do(chromedp.EmulateViewport(window.width, window.height))
		for _, scheme := range schemes {
			b.do(prefer(scheme))
			if err := os.WriteFile(filepath.Join(dir, fmt.Sprintf("%s-%d-%s.png", name, window.width, scheme)), b.picture(), 0o644); err != nil {
				t.Fatal(err)
			}
			if faint := evaluate[string](b, contrast); faint != "" {
				t.Errorf("%s, %s: too little contrast: %s", name, scheme, faint)
			}
		}
		if width := evaluate[int64](b, "document.documentElement.scrollWidth"); width > window.width {
			t.Errorf("%s is %d px wide in a window of %d px", name, width, window.width)
		}
		if unnamed := b.unnamed(); len(unnamed) > 0 {
			t.Errorf("%s: controls without a name: %v", name, unnamed)
		}
	}
}

// prefer sets the colour scheme that the browser asks for.
func prefer(scheme string) chromedp.Action[chromedp.Void] {
	return chromedp.Func(func(ctx context.Context, target *chromedp.Target) error {
		_, err := cdp.Call(ctx, target, emulation.SetEmulatedMedia, emulation.SetEmulatedMediaParams{
			Features: []*emulation.MediaFeature{{Name: "prefers-color-scheme", Value: scheme}},
		})
		return err
	})
}

// unnamed returns the roles of all controls that a screen reader can't name.
func (b *browser) unnamed() (roles []string) {
	b.t.Helper()
	ctx, cancel := context.WithTimeout(b.ctx, timing.Patience)
	defer cancel()
	tree, err := chromedp.Run(ctx, func(ctx context.Context, target *chromedp.Target) (accessibility.GetFullAXTreeResult, error) {
		return cdp.Call(ctx, target, accessibility.GetFullAXTree, accessibility.GetFullAXTreeParams{})
	})
	if err != nil {
		b.t.Fatalf("read the accessibility tree: %v", err)
	}
	controls := []string{`"button"`, `"link"`, `"textbox"`, `"searchbox"`, `"combobox"`, `"checkbox"`, `"radio"`, `"image"`}
	for _, n := range tree.Nodes {
		if role := string(n.Role.Value); !n.Ignored && slices.Contains(controls, role) && (n.Name == nil || string(n.Name.Value) == `""`) {
			roles = append(roles, role)
		}
	}
	return roles
}

func (b *browser) picture() []byte {
	b.t.Helper()
	ctx, cancel := context.WithTimeout(b.ctx, timing.Patience)
	defer cancel()
	picture, err := chromedp.Run(ctx, func(ctx context.Context, target *chromedp.Target) (page.CaptureScreenshotResult, error) {
		return cdp.Call(ctx, target, page.CaptureScreenshot, page.CaptureScreenshotParams{OptimizeForSpeed: new(true)})
	})
	if err != nil {
		b.t.Fatalf("take a picture: %v", err)
	}
	return picture.Data
}
