//go:build browser

package browser

import (
	"bytes"
	"fmt"
	"image"
	"image/png"
	"strings"

	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"

	"github.com/erwik/erwik/integration/internal/harness"
)

const stock = `# Stock

| Part | Price | State |
|---|--:|---|
| frame | $1,200.50 | sold out |
| bell | $9 | sold out |
| chain | $30 | here |

<table><tr><th>Job<th>Done<tr><td>Sweep<td>

- [ ] floor

<tr><td>Oil<td>

- [ ] chain

</table>

<table><tr><th>Shelf<th>Holds<tr><td rowspan=2>Left<td>tubes<tr><td>bells</table>

![Floor plan|100](plan.png) [![Start|60](plan.png)](Home)
`

// sortsAndEnlarges does with a page what a reader can do without changing it.
func (b *browser) sortsAndEnlarges(n *harness.Node) {
	var plan bytes.Buffer
	harness.NoError(b.t, png.Encode(&plan, image.NewGray(image.Rect(0, 0, 900, 500))))
	n.PutFile("plan.png", plan.Bytes())
	n.MustPut("Stock", stock)
	b.do(chromedp.EmulateViewport(1280, 900))
	b.visit(n, "/Stock", "sold out")
	b.await(`[...document.querySelectorAll(".text table")].map((t) => t.querySelectorAll(".sort").length).join() === "3,2,0"`)
	b.await(`!` + requestedFiles + `.includes("sort.js") && document.querySelector(".say")`)

	b.sortByPrice("ascending", "bell,chain,frame")
	b.script(`getSelection().selectAllChildren(document.querySelector(".text td:last-child")); document.querySelector(".offer").click()`)
	b.script(`const form = document.querySelector(".say"); form.elements.text.value = "Ordered"; form.requestSubmit()`)
	const marksBell = `document.querySelector(".thread") &&
		[...CSS.highlights.get("commented")].map((r) => r.startContainer.parentElement.closest("tr").cells[0].textContent + " " + r).join() === "bell sold out"`
	b.await(marksBell)
	b.sortByPrice("descending", "frame,chain,bell")
	b.await(marksBell)
	b.enterOn("[data-more] summary", "Print or PDF")
	b.inspectWithAxe("sorted")
	b.script(`window.print = () => { window.printed = true }`)
	b.enterOn("[data-print]", "Stock")
	b.await(`window.printed`)
	b.sortByPrice("null", "frame,bell,chain")
	b.await(marksBell)

	b.enterOn(`[title="Sort by Job"]`, "Oil")
	b.await(`document.querySelector("[data-sorted] td").textContent === "Oil"`)
	b.script(`document.querySelector("[data-sorted] input").click()`)
	n.AwaitBody("/Stock.md", strings.Replace(stock, "[ ] chain", "[x] chain", 1))

	b.await(`document.querySelectorAll(".zoom").length === 1 && document.querySelector(".zoom img").src.endsWith("?width=100")`)
	b.do(chromedp.Focus(chromedp.CSS(".zoom")), chromedp.KeyEvent(" "))
	b.await(`document.querySelector("dialog img").naturalWidth === 900`)
	b.inspectWithAxe("enlarged")
	b.do(chromedp.KeyEvent(kb.Escape))
	b.await(`document.activeElement.matches(".zoom")`)
	b.checkOrders()
}

func (b *browser) sortByPrice(state, parts string) {
	b.t.Helper()
	b.enterOn(`[title="Sort by Price"]`, "Price")
	b.await(fmt.Sprintf(`String(document.activeElement.parentElement.ariaSort) === %q &&
		[...document.querySelector(".text tbody").rows].map((row) => row.cells[0].textContent).join() === %q`, state, parts))
}

// checkOrders sorts columns that are given in ascending order, behind their language.
func (b *browser) checkOrders() {
	b.script(`import(document.querySelector("[data-sort-script]").dataset.sortScript).then((module) => { window.orderOf = module.orderOf })`)
	b.await(`window.orderOf`)
	for _, column := range []string{
		"en|(20)|−7|-$3|.5|0.75|9 %|1,200|12 000|1e6|n/a|", "en|9,5 €|80 €|1.200 €|1.200,50 €", "de|900|1.200", "en|1.200|900",
		"en|CHF 950|CHF 1’200|₹1,20,000", "en|900 B|20 kB|3 MiB|1 GB", "en|800 ms|2 s|5 m|1 h", "en|900|12k|1.5M", "zh|9000|3万|1亿",
		"en|1.2|1.9.1|1.10|2.0", "en|1.12.10|2.1.10", "en|10.0.0.9|10.0.0.10|192.168.100.200", "en|9:30|10:15", "de|apfel|Äpfel 2|Äpfel 10|Birne",
		"en|2025-12-31|2026-01-02 9:00|2026-01-02T10:00:00Z|soon", "en|31.12.2025|2.1.2026|01.02.26", "en|12/31/2025|1/2/2026|2/1/2026",
		"en|31/12/2025|2/1/2026|1/2/2026", "en|Dec 5, 2025|3rd April 2026, 11:00 am|3 Apr 2026 1:00 pm|May 2026",
		"de|9. Dezember 2025|1. März 2026", "zh|2025年12月1日|2026年2月3日|2026年10月1日", "en|April|Bob|May|Tom|Zoe",
	} {
		lang, want, _ := strings.Cut(column, "|")
		got := evaluate[string](b, fmt.Sprintf(`((cells) => orderOf(cells, %q, 1).map((i) => cells[i]).join("|"))(%q.split("|").reverse())`, lang, want))
		if got != want {
			b.t.Errorf("sorted as %s, want %s", got, want)
		}
	}
}
