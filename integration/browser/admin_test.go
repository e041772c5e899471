//go:build browser

package browser

import (
	"strings"
	"testing"

	"github.com/chromedp/chromedp"

	"github.com/erwik/erwik/integration/internal/harness"
)

// TestBrowserAdministration names a wiki at its set-up, takes the next steps, and inspects each screen of the menu.
func TestBrowserAdministration(t *testing.T) {
	t.Parallel()
	n, b := harness.NewNode(t, "elm").Start().AwaitReady(), newBrowser(t)
	b.do(chromedp.Navigate(n.SetupLink()))
	b.inspectWithAxe("admin-setup")
	b.script(`const chosen = new DataTransfer();
		chosen.items.add(new File(['<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 2 2"><circle r="2"/></svg>'], "logo.svg"));
		document.querySelector("[name=logo]").files = chosen.files`)
	b.submit("Invite your team", "site", "自行车店", "name", "ann", "password", harness.Password, "again", harness.Password)
	b.await(`document.title.endsWith("自行车店") && document.querySelector(".brand img").naturalWidth > 0`)
	b.submit("Send this link to li", "people", "Bob Lee\nli")
	b.inspectWithAxe("admin-invited")

	b.visit(n, "/-/admin", "This is the only copy")
	b.await(`!document.querySelector("[data-check]")`)
	for _, path := range evaluate[[]string](b, `[...document.querySelectorAll(".side-l h2 + ul a")].map((a) => a.pathname)`) {
		b.visit(n, path, "Administration")
		b.await(`document.querySelector(".side-l [aria-current]").pathname === location.pathname`)
		b.inspectWithAxe("menu" + strings.ReplaceAll(path[2:], "/", "-"))
	}
	b.visit(n, "/-/admin/backups", "None yet")
	b.submit("Scheduled backups are on")
	b.await(`document.querySelector("main time")`)
	b.click("[name=now]")
	b.await(`document.querySelectorAll("main .rows li").length >= 2`)
	b.inspectShown("admin-backups")
	b.visit(n, "/-/admin/mail", "Mail server")
	b.submit("--smtp=smtp://wiki@mail.example:587", "server", "mail.example", "user", "wiki", "from", "wiki@example.org")
	b.inspectWithAxe("admin-mail-commands")
}
