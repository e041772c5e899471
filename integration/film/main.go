// Command film makes the pictures of the README and the manual: some screens, and a
// short animation of a node that fails and comes back.
//
//	go run ./integration/film -erwik bin/erwik -out docs/images
//
// It needs Chromium.
package main

import (
	"bytes"
	"context"
	"flag"
	"fmt"
	"image"
	"image/png"
	"log"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/chromedp/chromedp"
)

const text = `# Opening hours

The workshop is the green door behind the station.

| Day | Open | Who is there |
|---|---|---|
| Wednesday | 16 to 19 | Bob |
| Saturday | 9 to 13 | Ann, Mia |

> [!tip] Keys
> They hang behind the calendar. Number 4 opens the [[Store room]].

## Before you close

- [x] Lights in the cellar
- [ ] Compressor off
- [ ] Bikes inside

## Whom to ask

Ann knows the wheels, Mia the gears.

## In winter

Closed until the ice is gone.
`

var others = map[string]string{
	"Shop/Store room": "Chains and tubes. Ask for the key: [[Opening hours]].\n", "Shop/Prices": "A patch is free.\n",
	"Guides/Fix a flat": "Look for the thorn first. See [[Opening hours]] if you have no pump.\n", "Guides/True a wheel": "You need a spoke key.\n", "Team/Plan": "- [ ] paint the sign\n",
}

func main() {
	erwik := flag.String("erwik", "bin/erwik", "the binary")
	out := flag.String("out", "docs/images", "folder for the pictures")
	flag.Parse()
	if err := film(*erwik, *out); err != nil {
		log.Fatal(err)
	}
}

func film(erwik, out string) error {
	dir, err := os.MkdirTemp("", "erwik-film-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(dir)
	birch, oak := &node{erwik: erwik, dir: dir, name: "birch"}, &node{erwik: erwik, dir: dir, name: "oak"}
	defer birch.stop()
	defer oak.stop()
	if err := birch.start(); err != nil {
		return err
	}
	oak.join = birch.address
	if err := oak.start(); err != nil {
		return err
	}
	if err := save(birch, "Shop/Opening hours", text); err != nil {
		return err
	}
	for name, text := range others {
		if err := save(birch, name, text); err != nil {
			return err
		}
	}
	left, err := newTab(birch, 1)
	if err != nil {
		return err
	}
	defer left.close()
	right, err := newTab(oak, frameScale)
	if err != nil {
		return err
	}
	defer right.close()
	page := "/Shop/Opening%20hours"
	for name, address := range map[string]string{"page.png": page, "nodes.png": "/-/nodes"} {
		if err := left.show(address); err != nil {
			return err
		}
		if err := left.write(filepath.Join(out, name)); err != nil {
			return err
		}
	}
	if err := left.scale(frameScale); err != nil {
		return err
	}
	reel := &reel{left: left, right: right}
	scenes := []struct {
		caption string
		act     func() error
	}{
		{"Two machines share one wiki.", func() error { return nil }},
		{"One of them fails.", func() error { oak.kill(); return right.blank("oak does not answer") }},
		{"People go on writing on the other.", func() error {
			return save(birch, "Shop/Opening hours", strings.Replace(text, "16 to 19", "16 to 20, with tea", 1))
		}},
		{"It comes back …", oak.start},
		{"… and has every edit.", func() error { return nil }},
	}
	for i, scene := range scenes {
		if err := scene.act(); err != nil {
			return fmt.Errorf("scene %d: %w", i+1, err)
		}
		if err := reel.shoot(scene.caption, page, i != 1 && i != 2); err != nil {
			return fmt.Errorf("scene %d: %w", i+1, err)
		}
	}
	if err := reel.write(filepath.Join(out, "heal.gif")); err != nil {
		return err
	}
	if err := left.scale(1); err != nil {
		return err
	}
	return stills(left, out)
}

// save saves a page on top of the current one.
func save(n *node, name, text string) error {
	body := fmt.Sprintf(`{"text":%q,"author":"Ann","base":["current"]}`, text)
	return send(n, http.MethodPut, "pages/"+name, body)
}

// send calls a route of the API with JSON.
func send(n *node, method, route, body string) error {
	address := "http://" + n.address + "/-/api/v1/" + strings.ReplaceAll(route, " ", "%20")
	r, err := http.NewRequest(method, address, strings.NewReader(body))
	if err != nil {
		return err
	}
	r.Header.Set("Content-Type", "application/json")
	answer, err := http.DefaultClient.Do(r)
	if err != nil {
		return err
	}
	defer answer.Body.Close()
	if answer.StatusCode >= 300 {
		return fmt.Errorf("%s %s: %s", method, route, answer.Status)
	}
	return nil
}

// tab is a browser window.
type tab struct {
	ctx   context.Context
	close func()
	node  *node
}

const windowWidth, windowHeight = 1200, 760

func newTab(n *node, scale float64) (*tab, error) {
	options := append(chromedp.DefaultExecAllocatorOptions[:], chromedp.ExecPath("chromium"), chromedp.NoSandbox, chromedp.DisableGPU)
	ctx, stop := chromedp.NewExecAllocator(context.Background(), options...)
	ctx, end := chromedp.NewContext(ctx)
	t := &tab{ctx: ctx, close: func() { end(); stop() }, node: n}
	return t, t.scale(scale)
}

// scale sets how many pixels of a picture show one pixel of the window.
func (t *tab) scale(factor float64) error {
	return chromedp.Do(t.ctx, chromedp.EmulateViewport(windowWidth, windowHeight, chromedp.EmulateScale(factor)))
}

// show opens an address, and waits until the page says that its nodes are in sync.
func (t *tab) show(address string) error {
	for deadline := time.Now().Add(30 * time.Second); time.Now().Before(deadline); {
		if err := chromedp.Do(t.ctx, chromedp.Navigate("http://"+t.node.address+address)); err != nil {
			return err
		}
		synced, err := chromedp.Run(t.ctx, chromedp.Evaluate[bool](`!document.querySelector(".top .sync.warn") && document.querySelectorAll(".side-l li").length > 6`))
		if err != nil || synced {
			return err
		}
	}
	return fmt.Errorf("%s: %s is not in sync", t.node.name, address)
}

// blank shows a machine that does not answer.
func (t *tab) blank(words string) error {
	return chromedp.Do(t.ctx, chromedp.Evaluate[chromedp.Void](fmt.Sprintf(`document.body.style.cssText = "background:#2b2e36"; document.body.textContent = "";
		const p = document.createElement("p"); p.textContent = %q; p.style.cssText = "margin:20rem auto;text-align:center;color:#a2a7b4;font-size:3rem"; document.body.append(p);`, words)))
}

// screenshot first lets the page lay itself out again.
func (t *tab) screenshot() ([]byte, error) {
	const script = `dispatchEvent(new Event("resize"))`
	if err := chromedp.Do(t.ctx, chromedp.Evaluate[chromedp.Void](script)); err != nil {
		return nil, err
	}
	return chromedp.Run(t.ctx, chromedp.CaptureScreenshot())
}

func (t *tab) picture() (image.Image, error) {
	data, err := t.screenshot()
	if err != nil {
		return nil, err
	}
	return png.Decode(bytes.NewReader(data))
}

func (t *tab) write(file string) error {
	data, err := t.screenshot()
	if err != nil {
		return err
	}
	return os.WriteFile(file, data, 0o644)
}
