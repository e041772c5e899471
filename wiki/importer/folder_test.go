package importer

import (
	"fmt"
	"maps"
	"strings"
	"testing"

	"github.com/erwik/erwik/wiki/importer/inventory"
	"github.com/erwik/erwik/wiki/importer/inventory/inventorytest"
)

func TestMixedKindsLinkToOneAnother(t *testing.T) {
	id := strings.Repeat("a", 32)
	inv, _ := inventorytest.OfFiles(t, "", map[string]string{
		"Notes.md":           "[plan](Plan%20" + id + ".md)\n",
		"Plan " + id + ".md": "# Plan\n",
		"web.html":           `<title>Site</title><p><a href="Notes.md">notes</a></p>`,
	})
	names := inventory.NewNameTable()
	tree, err := readFolder(t.Context(), inv, sourceInput{Names: names})
	if err != nil {
		t.Fatal(err)
	}
	inventorytest.Want(t, inv, tree.ReadPage, map[string]string{"Notes": "[plan](/Plan)", "Plan": "# Plan", "Site": "[[Notes|notes]]"})

	names.Keep("web.html", "web")
	tree.(Arranged).AssignNames()
	if got := inv.NameOf("web.html"); got != "web" {
		t.Errorf("the page of an earlier import is named %q", got)
	}
}

func TestEmptyFolderIsAnError(t *testing.T) {
	inv, _ := inventorytest.OfFiles(t, "", nil)
	if _, err := readFolder(t.Context(), inv, sourceInput{Names: inventory.NewNameTable()}); err == nil {
		t.Error("no error")
	}
}

// read reads and checks a folder.
func read(t *testing.T, files map[string]string) (*folderSource, *inventory.Inventory) {
	t.Helper()
	inv, _ := inventorytest.OfFiles(t, "", files)
	tree, err := readFolder(t.Context(), inv, sourceInput{Names: inventory.NewNameTable()})
	if err == nil {
		err = inv.Check(t.Context(), tree.ReadPage)
	}
	if err != nil {
		t.Fatal(err)
	}
	return tree.(*folderSource), inv
}

func TestStructureOfConfluence(t *testing.T) {
	const text, start = `<div class="wiki-content">Text</div>`, `<a href="Start_1.html">Start</a>`
	page := func(title, ancestors, content string) string {
		return `<title>Club : ` + title + `</title><div id="main"><div id="main-header"><ol id="breadcrumbs"><a href="index.html">Club</a>` +
			ancestors + `</ol></div><div id="content" class="view"><div class="page-metadata">ann</div>` + content
	}
	tree, inv := read(t, map[string]string{
		"index.html": `<title>CLUB (Club)</title>` + start + `<img src="images/home_page_16.png">` +
			`<a href="Rules_2.html">Rules</a><a href="Folder_3.html">Folder</a>`,
		"Start_1.html":  page("Start", "", text),
		"Rules_2.html":  page("Rules", start, text),
		"Folder_3.html": page("Folder", start, ""),
	})
	if got := fmt.Sprint(tree.Order()); got != "[{Start [Rules Folder]}]" || inv.StartPage != "Start" {
		t.Errorf("the order is %s, and the start page %q", got, inv.StartPage)
	}
}

func TestOrderOfNotion(t *testing.T) {
	a, b, c := strings.Repeat("a", 32), strings.Repeat("b", 32), strings.Repeat("c", 32)
	tree, _ := read(t, map[string]string{
		"Book " + a + ".md":       "# Book\n\n[Start](Book/Start%20" + b + ".md)\n\n[End](Book/End%20" + c + ".md)\n",
		"Book/Start " + b + ".md": "# Start\n",
		"Book/End " + c + ".md":   "# End\n",
	})
	if got := fmt.Sprint(tree.Order()); got != "[{Book [Start End]}]" {
		t.Errorf("the order is %s", got)
	}
}

func TestConversionsAreMeasured(t *testing.T) {
	id := strings.Repeat("a", 32)
	_, inv := read(t, map[string]string{
		"form.html":                "<nav>Menu</nav><p>Press <button>Send now</button><footer>Imprint</footer>",
		"news.html":                "<p>Cancelled</p><main>Party</main><footer>Imprint</footer>",
		"whole.mdx":                "import A from './a'\n\n<A b={{c: '>'}}>\n    See [this](https://example.org).\n</A>\n",
		"Plan " + id + ".md":       "# Plan\n\n<aside>\n💡 Mind the gap\n\n</aside>\n",
		"List b" + id[1:] + ".csv": "Name,Of\na|b %%c%%,Plan (Plan%20" + id + ".md)\n",
	})
	if got := fmt.Sprint(inv.Report.Losses()); got != "[{form.html 2 [Send now]} {news.html 1 [Cancelled]}]" {
		t.Errorf("the losses are %s", got)
	}
}

func TestFrontMatterOfAWebPageBecomesItsProperties(t *testing.T) {
	const properties = "---\ntitle: Pub\nowner: ann\n---\n"
	tree, inv := read(t, map[string]string{
		"post.html": properties + "<p>Open <b>late</b>.</p>", "empty.html": "---\n---\n<p>Shut.</p>", "only.html": strings.TrimSpace(properties),
	})
	want := map[string]string{"post": properties + "Open **late**.\n", "empty": "Shut.\n", "only": properties}
	got := map[string]string{}
	for _, p := range inv.Pages {
		item, err := tree.ReadPage(t.Context(), p)
		if err != nil {
			t.Fatal(err)
		}
		got[p.Name] = item.Text
	}
	if !maps.Equal(got, want) {
		t.Errorf("got the pages %q, want %q", got, want)
	}
}
