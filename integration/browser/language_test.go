//go:build browser

package browser

import (
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/chromedp/chromedp"

	"github.com/erwik/erwik/integration/internal/harness"
)

// foreignScreens fills a wiki with content that has no ASCII letter, and returns an admin's browser and all screens.
func foreignScreens(t *testing.T) (*harness.Node, *browser, map[string]string) {
	nodes, b := harness.Mesh(t, "e1", "e2"), newDefaultBrowser(t)
	n := nodes[0]
	b.do(chromedp.Navigate(n.Administer("user", "invite", "юля", "--role", "admin")))
	n.Administer("access", "rm", "/") // a rule for everyone would put that word into the audit log
	b.submit("My work", "password", harness.Password, "again", harness.Password)
	const text = "# План\n\nМы открываем магазин в мае. #цех [[Нет]]\n\n## Раз\n\n- [ ] свет\n\n## Два\n\n| А | Б |\n|---|---|\n| 1 | 2 |\n\n## Три\n"
	n.MustPut("Цех/План", text)
	n.MustPut("Цех/План", text+"\nЕщё.\n", "current")
	n.MustPut("Цех/Склад", "[[План]]")
	n.MustPut("Спор", "один\n")
	harness.AwaitEqual(t, nodes...)
	nodes[1].Stop()
	n.MustPut("Спор", "два\n", "current")
	n.Stop()
	nodes[1].Start().AwaitReady().MustPut("Спор", "три\n", "current")
	harness.AwaitEqual(t, n.Start().AwaitReady(), nodes[1])
	b.openComments(n, "Цех/План")
	b.selectPassage("в мае")
	b.do(chromedp.KeyEvent("Рано."))
	b.sendForm()
	b.await(`document.querySelector(".said")`)
	screens := map[string]string{
		"page": "/Цех/План", "folder": "/Цех", "missing": "/Нет", "conflict": "/Спор", "resolve": "/Спор?edit", "error": "/-/нет",
		"bad-name": "/-/new?name=.а", "search": "/-/search?q=магазин", "sharing": "/-/access?page=Цех", "files": "/-/files/",
	}
	b.visit(n, "/-/admin/users", "юля")
	screens["user"] = evaluate[string](b, `document.querySelector("main .rows a").pathname`)
	for name := range strings.FieldsSeq("edit history diff blame move delete") {
		screens[name] = "/Цех/План?" + name
	}
	for name := range strings.FieldsSeq(`pages recent deleted conflicts nodes services tags wanted orphans new name offline inbox work favourites
		comments settings profile admin/users admin/groups admin/rules admin/sharing admin/logins admin/audit
		admin admin/brand admin/backups admin/export admin/mail admin/nodes`) {
		screens[strings.ReplaceAll(name, "/", "-")] = "/-/" + name
	}
	return n, b, screens
}

// showIn opens a screen in a language, and waits for what its scripts add.
func (b *browser) showIn(language string, n *harness.Node, address string) {
	b.t.Helper()
	b.script(`document.cookie = "erwik_language=` + language + `; path=/"`)
	b.do(chromedp.Navigate("http://" + n.Address + address))
	b.await(`document.documentElement.lang === "` + language + `" && !document.querySelector("[data-comments] > a, [data-watch] > a, [data-favourite] > a")`)
	if strings.HasSuffix(address, "?edit") {
		b.await(`document.querySelector(".cm-content, .pick")`)
	}
}

// TestBrowserNewPageHeadingFits: on a phone, long labels of buttons leave the heading its room.
func TestBrowserNewPageHeadingFits(t *testing.T) {
	t.Parallel()
	n := harness.NewNode(t, "e1").Start().AwaitReady()
	b := newBrowser(t)
	b.do(chromedp.EmulateViewport(390, 664))
	b.visit(n, "/-/new", "New page")
	for _, language := range []string{"de", "es", "fr"} {
		b.showIn(language, n, "/-/new")
		b.await(`document.querySelector("[data-write-together]").checkVisibility()`)
		if cut := evaluate[int](b, `((h) => h.scrollWidth - h.clientWidth)(document.querySelector(".where h1"))`); cut != 0 {
			t.Errorf("%s: got %d px cut off the heading, want 0", language, cut)
		}
	}
}

// plainWords lists the words of ASCII letters that a reader can see or hear, except in code and in times, which the
// browser writes, and in the findings of doctor, which are marked as English.
const plainWords = `(() => {
	const words = [document.title], exempt = "code, pre, kbd, time, script, textarea, option[lang], .findings [lang=en], [data-preview]";
	for (const element of document.body.querySelectorAll("*")) {
		if (element.closest(exempt)) continue;
		for (const name of ["aria-label", "title", "placeholder", "alt"]) words.push(element.getAttribute(name) ?? "");
		for (const node of element.childNodes) if (node.nodeType === Node.TEXT_NODE) words.push(node.data);
	}
	return [...new Set(words.join(" ").replace(/\b[0-9a-f]{8,}\b|\S*:\/\/\S*/g, "").match(/[A-Za-z]{2,}/g))];
})()`

// TestBrowserPseudoLanguage: in the pseudo-language, a word without accents is one that no catalogue has.
func TestBrowserPseudoLanguage(t *testing.T) {
	t.Parallel()
	n, b, screens := foreignScreens(t)
	// The product, its own pages, the author of the test's pages, units and keys.
	names := strings.Fields("erwik Home Welcome Help Editing API Second node Opening hours test UTC ms KiB MiB GiB Shift Alt Enter")
	for _, name := range slices.Sorted(maps.Keys(screens)) {
		b.showIn("en-XA", n, screens[name])
		words := slices.DeleteFunc(evaluate[[]string](b, plainWords), func(word string) bool { return slices.Contains(names, word) })
		if len(words) > 0 {
			t.Errorf("%s is not translated: %v", screens[name], words)
		}
	}
}

// TestScreensInOtherLanguages writes pictures in German and Chinese to bin/screens, and fails if one is too wide.
func TestScreensInOtherLanguages(t *testing.T) {
	t.Parallel()
	n, b, screens := foreignScreens(t)
	for name, address := range screens {
		for _, language := range []string{"de", "zh-Hans"} {
			b.showIn(language, n, address)
			b.inspectIn(language+"-"+name, "light")
		}
	}
}
