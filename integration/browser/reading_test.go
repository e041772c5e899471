//go:build browser

package browser

import (
	"bytes"
	"encoding/json"
	"fmt"
	"image"
	"image/png"
	"os"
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

// checkOrders sorts the columns that the tests of tables of pages sort, too. Each is given in ascending order.
func (b *browser) checkOrders() {
	b.script(`import(document.querySelector("[data-sort-script]").dataset.sortScript).then((module) => { window.orderOf = module.orderOf })`)
	b.await(`window.orderOf`)
	data, err := os.ReadFile("../../wiki/pagequery/testdata/orders.json")
	if err != nil {
		b.t.Fatal(err)
	}
	var columns []string
	if err := json.Unmarshal(data, &columns); err != nil {
		b.t.Fatal(err)
	}
	languages := map[string]string{"900|1.200": "de"} // of the columns that only a browser can tell
	for _, column := range columns {
		languages[column] = "en"
	}
	for want, lang := range languages {
		got := evaluate[string](b, fmt.Sprintf(`((cells) => orderOf(cells, %q, 1).map((i) => cells[i]).join("|"))(%q.split("|").reverse())`, lang, want))
		if got != want {
			b.t.Errorf("sorted as %s, want %s", got, want)
		}
	}
}
