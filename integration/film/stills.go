package main

import (
	"context"
	"fmt"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"time"

	"github.com/chromedp/chromedp"
)

// stills makes the pictures of the manual's pages. It changes the wiki, so it comes after the README's.
func stills(t *tab, out string) error {
	const page = "/Shop/Opening%20hours"
	for _, still := range []struct {
		file, address string
		prepare       func(*node) error
		shows         string // a text that appears once the page is complete
	}{
		{"editor.png", page + "?edit", nil, "Insert"},
		{"comments.png", "/Guides/Fix%20a%20flat", discuss, "third drawer"},
		{"conflict.png", "/Shop/Prices?edit", disagree, "two euros"},
		{"services.png", "/-/services", deployFlow, "orders.done"},
	} {
		if still.prepare != nil {
			if err := still.prepare(t.node); err != nil {
				return fmt.Errorf("%s: %w", still.file, err)
			}
		}
		if err := t.await(still.address, still.shows); err != nil {
			return fmt.Errorf("%s: %w", still.file, err)
		}
		if err := t.write(filepath.Join(out, still.file)); err != nil {
			return err
		}
	}
	return nil
}

// await opens an address, and waits until the page shows a text.
func (t *tab) await(address, text string) error {
	ctx, cancel := context.WithTimeout(t.ctx, 30*time.Second)
	defer cancel()
	if err := chromedp.Do(ctx, chromedp.Navigate("http://"+t.node.address+address)); err != nil {
		return err
	}
	script := fmt.Sprintf(`document.body.innerText.includes(%q)`, text)
	for {
		shown, err := chromedp.Run(ctx, chromedp.Evaluate[bool](script))
		if err != nil || shown {
			return err
		}
	}
}

func discuss(n *node) error {
	const route = "comments/Guides/Fix a flat"
	err := send(n, http.MethodPost, route, `{"author":"Bob","quote":"the thorn","text":"Do we have tweezers for that?"}`)
	if err != nil {
		return err
	}
	return send(n, http.MethodPost, route, `{"author":"Mia","text":"The patches are in the third drawer now."}`)
}

// disagree saves a second version of a page, as if it had come from another node.
func disagree(n *node) error {
	return send(n, http.MethodPut, "pages/Shop/Prices", `{"author":"Bob","text":"A patch is two euros.\n","keep_both":true}`)
}

// deployFlow runs two services that pass on messages.
func deployFlow(n *node) error {
	for _, s := range []struct{ name, on, to string }{
		{"price", "orders.new", "orders.priced"},
		{"receipt", "orders.priced", "orders.done"},
	} {
		file := filepath.Join(n.dir, s.name+".js")
		if err := os.WriteFile(file, []byte("function handle(r) { return r.body }"), 0o644); err != nil {
			return err
		}
		run := exec.Command(n.erwik, "run", file, "--on", s.on, "--to", s.to,
			"--node", "http://"+n.address, "--data", filepath.Join(n.dir, n.name))
		output, err := run.CombinedOutput()
		if err != nil {
			return fmt.Errorf("run %s: %w: %s", s.name, err, strings.TrimSpace(string(output)))
		}
	}
	return nil
}
