package integration

import (
	"bytes"
	"fmt"
	"strings"
	"testing"
)

func (b *browser) editOffline(n *node, page, old, new string) {
	b.t.Helper()
	b.visit(n, "/"+page+"?edit", "merged when the node is back")
	b.write(old, new)
	b.script(`document.querySelector("main button.go").click()`) // the banner may yet move the button
	b.await(`location.search === ""`)
	b.awaitText("in this browser, and will show")
}

func (n *node) awaitPage(path, text string) {
	n.t.Helper()
	eventually(n.t, n.name+path+" has "+text, func() error {
		if _, body, err := n.do("GET", path, nil, nil); !bytes.Contains(body, []byte(text)) {
			return fmt.Errorf("%v: %s", err, body)
		}
		return nil
	})
}

func TestBrowserOutlivesItsNode(t *testing.T) {
	nodes, b := mesh(t, "elm", "oak"), newBrowser(t)
	elm, oak := nodes[0], nodes[1]
	if _, _, err := elm.do("PUT", "/-/files/Ops/map.png", nil, bytes.NewReader(b.picture())); err != nil {
		t.Fatal(err)
	}
	elm.mustPut("Ops/Runbook", runbook+"\n![[map.png|60]]\n")
	if _, _, err := elm.do("PUT", "/-/files/preamble.sty", nil, strings.NewReader(`\def\rho{77}`)); err != nil {
		t.Fatal(err)
	}
	elm.mustPut("Phones", "Call 100.\n")
	awaitEqual(t, nodes...)
	b.visit(elm, "/Phones", "Call")
	b.awaitWorker(`state.pages.length === 1`)
	b.visit(elm, "/Ops", "Keep this folder offline")
	b.click("[data-keep] input")
	b.awaitText("Kept in this browser")
	b.awaitWorker(`state.pages.length === 2`)
	elm.kill()
	oak.mustPut("Ops/Runbook", strings.Replace(oak.rawText("Ops/Runbook"), "4 bar", "5 bar", 1), "current")
	oak.mustPut("Phones", "Call 200.\n", "current")
	oak.kill()

	b.visit(elm, "/-/search?q=PUMP", "Restart the pump")
	b.visit(elm, "/Unknown", "no such copy")
	b.visit(elm, "/Ops/Runbook", "Open on oak")
	b.await(figuresShown + ` && document.querySelector("img[src$=png]").naturalWidth > 0`)
	b.await(`document.querySelector(".formula.alone").textContent.includes("77")`)
	b.editOffline(elm, "Phones", "100", "300")
	b.inspect(elm, map[string]string{"offline-page": "/Ops/Runbook", "offline-list": "/-/offline", "offline-editor": "/Phones?edit"})
	b.editOffline(elm, "Ops/Runbook", "blue", "red")
	b.editOffline(elm, "Ops/Runbook", "Seals", "Gaskets")

	oak.start()
	elm.start()
	b.awaitText("Your edit of Phones conflicts with another one")
	for _, n := range nodes {
		n.awaitPage("/Ops/Runbook.md", "red valve before you begin. Gaskets")
		n.awaitPage("/Ops/Runbook.md", "5 bar")
		n.awaitPage("/-/api/v1/pages/Phones", "Call 200")
		n.awaitPage("/-/api/v1/pages/Phones", "Call 300")
	}
	if banner := evaluate[string](b, `document.querySelector(".bar").innerText`); strings.Contains(banner, "are saved") {
		t.Errorf("the banner calls a conflict saved: %s", banner)
	}
	b.visit(elm, "/Home", "Resolve the conflict") // it stays until it is dismissed
	b.await(`document.querySelector(".bar a").pathname === "/Phones"`)
	b.click(".bar button")
	b.await(`document.querySelector(".bar").hidden`)
	b.awaitWorker(`state.notes.length === 0`)
}

func TestBrowserCopiesBelongToOneUser(t *testing.T) {
	n, b := newNode(t, "elm").start().awaitReady(), newBrowser(t)
	wantStored := func(text string, want bool) {
		t.Helper()
		b.script(fmt.Sprintf(`window.found = null; Promise.all(["copies", "state"].map((name) => caches.open(name).then((c) => c.matchAll())))
			.then((all) => Promise.all(all.flat().map((r) => r.text()))).then((texts) => { found = texts.join().includes(%q); })`, text))
		if b.await("found !== null"); evaluate[bool](b, "found") != want {
			t.Errorf("the browser keeps %q: want %v", text, want)
		}
	}
	n.mustPut("Pay", "Salaries\n")
	n.mustPut("Diary", "Thoughts\n\n![[Pay]]\n")
	b.signUp(n, "ann")
	n.restrict("Diary", "ann", "ann")
	b.visit(n, "/Diary", "Salaries")
	b.awaitWorker(`state.pages.some((p) => p.name === "Diary")`)
	wantStored("Salaries", true)
	n.restrict("Pay", "admins", "admins")
	b.visit(n, "/Pay", "There is no page")
	b.awaitWorker(`state.refreshed && state.pages.some((p) => p.name === "Diary")`)
	wantStored("Salaries", false)

	n.restrict("Diary", "ann", "admins") // so that the edit stays unsent
	n.kill()
	b.editOffline(n, "Diary", "Thoughts", "Secrets")
	n.start()
	b.signUp(n, "bob")
	b.awaitWorker(`state.refreshed && state.edits.length === 0`)
	wantStored("Thoughts", false)
	b.visit(n, "/-/login?next=/-/profile", "Password")
	b.submit("1 edit waits", "name", "ann", "password", testPassword)
	b.script(`window.confirm = (question) => { sessionStorage.asked = question; return true; }`)
	b.click("main [data-logout] button")
	b.await(`location.pathname === "/" && sessionStorage.asked.includes("unsent edits of: Diary")`)
	wantStored("Secrets", false)
}
