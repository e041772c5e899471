package main

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"os"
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
		{"drive.png", "/Office", fillDrive, "Budget.xlsx"},
		{"apps.png", "/-/apps", t.deployApps, "rota"},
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
		err := n.operate("run", file, "--on", s.on, "--to", s.to)
		if err != nil {
			return err
		}
	}
	return nil
}

// fillDrive puts files of several sizes into the folder Office and below it.
func fillDrive(n *node) error {
	for _, f := range []struct {
		name, author string
		size         int
	}{
		{"Budget.xlsx", "Ann", 48_000}, {"Lease.pdf", "Bob", 910_000}, {"Parts list.ods", "Mia", 31_000}, {"Summer party.docx", "Mia", 22_000},
		{"Invoices/Tyres.pdf", "Bob", 64_000}, {"Minutes/March.odt", "Ann", 18_000},
	} {
		file := filepath.Join(n.dir, "upload")
		if err := os.WriteFile(file, []byte(strings.Repeat("x", f.size)), 0o644); err != nil {
			return err
		}
		if err := n.operate("file", "put", "Office/"+f.name, file, "--author", f.author); err != nil {
			return err
		}
	}
	return nil
}

// deployApps puts three apps behind the login, and logs the tab in as their admin. The first account closes the wiki.
func (t *tab) deployApps(n *node) error {
	const password = "spoke nipple rim tape"
	script, passwordFile := filepath.Join(n.dir, "app.js"), filepath.Join(n.dir, "password")
	err := errors.Join(
		os.WriteFile(script, []byte("function handle() { return 'Hello' }"), 0o644),
		os.WriteFile(passwordFile, []byte(password), 0o600),
		n.operate("user", "add", "ann", "--role", "admin", "--password-file", passwordFile),
		n.operate("group", "add", "mechanics", "ann"),
		n.operate("run", script, "--name", "rota", "--host", "rota.example.org"),
		n.operate("run", script, "--name", "stock", "--host", "stock.example.org", "--allow", "@mechanics"),
		n.operate("run", script, "--name", "till", "--host", "till.example.org", "--allow", "ann"),
	)
	if err != nil {
		return err
	}
	if err := t.await("/-/login", "Password"); err != nil {
		return err
	}
	const field = "input[type=password]"
	submit := fmt.Sprintf(`{ const secret = document.querySelector(%q); secret.value = %q;
		secret.form.querySelector("[autocomplete=username]").value = "ann"; secret.form.requestSubmit() }`, field, password)
	_, err = chromedp.RunResponse(t.ctx, chromedp.Evaluate[chromedp.Void](submit))
	return err
}
