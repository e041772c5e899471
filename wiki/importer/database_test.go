package importer

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/erwik/erwik/wiki/importer/inventory"
)

// notionID returns the ID of a page of Notion.
func notionID(n int) string { return fmt.Sprintf("%032x", n) }

// wantPages compares the whole texts of some pages of a source, which must lose no words.
func wantPages(t *testing.T, files, want map[string]string) *folderSource {
	t.Helper()
	tree, inv := read(t, files)
	for name, text := range want {
		at := slices.IndexFunc(inv.Pages, func(p inventory.Item) bool { return p.Name == name })
		if at < 0 {
			t.Fatalf("%s is not among %v", name, inv.Pages)
		}
		if got, err := tree.ReadPage(t.Context(), inv.Pages[at]); err != nil || got.Text != text {
			t.Errorf("%s: %v\n got %q\nwant %q", name, err, got.Text, text)
		}
	}
	if losses := inv.Report.Losses(); len(losses) > 0 {
		t.Errorf("the losses are %v", losses)
	}
	return tree
}

func TestNotionDatabaseInMarkdown(t *testing.T) {
	pump, oar := "Pump%20"+notionID(2)+".md", "Oar%20"+notionID(3)+".md"
	tree := wantPages(t, map[string]string{
		"Gear " + notionID(1) + "_all.csv": `Name,"Cost, net",Use,Tags,Bought,Weight,Needs,Note,Plan` + "\n" +
			`Pump,"1,200","sea, lake",deep water,"March 1, 2024",80,Oar (Gear/` + oar + "),\"one\n\ntwo\",Gear/Pump/a.pdf\n" +
			`Oar,null,lake,,"March 1, 2024 → March 3, 2024",,,"Old, but good.",` + "\n" +
			"Sail,5,,,03/04/2024,,,,\n",
		"Gear/Pump " + notionID(2) + ".md": "# Pump\n\nUse: sea, lake\nBought: March 1, 2024\nPlan: Pump/a.pdf\nNote: one\n\ntwo\n",
		"Gear/Pump/a.pdf":                  "%PDF",
		"Gear/Oar " + notionID(3) + ".md": "# Oar\n\nNeeds: Pump (" + pump + "), Oar (" + oar + ")\n" +
			"Note: See [the pump](" + pump + ")\nHint: it leaks\n\nOf ash.\n",
		"Gear/Oar/Care " + notionID(4) + ".md": "# Care\n\nUse: oil\n",
	}, map[string]string{
		"Gear": "```pages\nin: ./*\nshow: [\"Cost, net\", Use, Tags, Bought, Weight (Notion), Needs, Note, Plan]\n```\n\n" +
			"| Name | Cost, net | Use | Tags | Bought | Weight | Needs | Note | Plan |\n|---|---|---|---|---|---|---|---|---|\n" +
			"| Sail | 5 |  |  | 03/04/2024 |  |  |  |  |\n",
		"Gear/Pump": "---\n\"Cost, net\": \"1,200\"\nUse: [sea, lake]\nTags: [deep-water]\nBought: 2024-03-01\nWeight (Notion): 80\n" +
			"Needs: \"[[Gear/Oar|Oar]]\"\nNote: \"one\\n\\ntwo\"\nPlan: \"[[Gear/Pump/a.pdf|a.pdf]]\"\n---\n# Pump\n\ntwo\n",
		"Gear/Oar": "---\n\"Cost, net\": \"null\"\nUse: [lake]\nBought: \"March 1, 2024 → March 3, 2024\"\n" +
			"Needs: [\"[[Gear/Pump|Pump]]\", \"[[Gear/Oar|Oar]]\"]\nNote: \"See [[Gear/Pump|the pump]]\\nHint: it leaks\"\n---\n# Oar\n\nOf ash.\n",
		"Gear/Oar/Care": "# Care\n\nUse: oil\n",
	})
	if got := fmt.Sprint(tree.Order()); got != "[{Gear [Pump Oar]}]" {
		t.Errorf("the order is %s", got)
	}
}

func TestNotionRowsThatGetNoProperties(t *testing.T) {
	long := strings.Repeat("word ", 12_000) + "end"
	wantPages(t, map[string]string{
		"View " + notionID(1) + ".csv":     "Name,State\nLong,open\n",
		"Logs " + notionID(2) + ".csv":     "Name,Text\nLong," + long + "\n",
		"Logs/Long " + notionID(3) + ".md": "# Long\n\nText: " + long + "\n",
	}, map[string]string{
		"View":      "| Name | State |\n|---|---|\n| Long | open |\n",
		"Logs/Long": "# Long\n\n- **Text:** " + long + "\n",
	})
}

func TestNotionTemplatesAreNoRows(t *testing.T) {
	for _, c := range []struct{ csv, rows, pages, want string }{
		{"_all.csv", "Dredge", "Dredge,New", "Tasks Tasks/Dredge Tasks/_Template"},
		{"_all.csv", "Dredge", "Dredge,Bug,New", "Tasks Tasks/Dredge Tasks/Templates/Bug Tasks/Templates/New"},
		{"_all.csv", "Dredge\nTile", "Dredge,Tiles", "Tasks Tasks/Dredge Tasks/Tiles"}, // it may be the row
		{".csv", "Dredge", "Dredge,Tile", "Tasks Tasks/Dredge Tasks/Tile"},             // a view may hide it
	} {
		files := map[string]string{"Tasks " + notionID(1) + c.csv: "Name\n" + c.rows + "\n"}
		for i, title := range strings.Split(c.pages, ",") {
			files["Tasks/"+title+" "+notionID(2+i)+".md"] = "# " + title + "\n"
		}
		_, inv := read(t, files)
		var names []string
		for _, p := range inv.Pages {
			names = append(names, p.Name)
		}
		slices.Sort(names)
		if got := strings.Join(names, " "); got != c.want {
			t.Errorf("%s with the rows %q: got %s, want %s", c.pages, c.rows, got, c.want)
		}
	}
}

func TestNotionRowsWithEqualTitles(t *testing.T) {
	tree, inv := read(t, map[string]string{
		"Calls " + notionID(1) + ".csv":    "Name,Result\nKim,yes\nKim,no\n",
		"Calls/Kim " + notionID(2) + ".md": "# Kim\n\nResult: no\n\nSecond.\n",
		"Calls/Kim " + notionID(3) + ".md": "# Kim\n\nResult: yes\n\nFirst.\n",
	})
	var texts []string
	for _, p := range inv.Pages {
		item, err := tree.ReadPage(t.Context(), p)
		if err != nil {
			t.Fatal(err)
		}
		texts = append(texts, item.Text)
	}
	slices.Sort(texts)
	want := []string{"---\nResult: no\n---\n# Kim\n\nSecond.\n", "---\nResult: yes\n---\n# Kim\n\nFirst.\n", "```pages\nin: ./*\nshow: [Result]\n```\n"}
	if !slices.Equal(texts, want) {
		t.Errorf("the pages are %q", texts)
	}
}

func TestNotionDatabaseInHTML(t *testing.T) {
	page := func(title, properties, body string) string {
		if properties != "" {
			properties = `<table class="properties"><tbody>` + properties + `</tbody></table>`
		}
		return `<title>` + title + `</title><article class="page sans"><header><h1 class="page-title">` + title + `</h1>` + properties +
			`</header><div class="page-body">` + body + `</div></article>`
	}
	property := func(kind, name, value string) string {
		return `<tr class="property-row property-row-` + kind + `"><th><span class="icon property-icon"><svg></svg></span>` + name +
			`</th><td>` + value + `</td></tr>`
	}
	table := func(rows string) string {
		return `<table class="collection-content"><thead><tr><th>Use</th><th>Name</th></tr></thead><tbody>` + rows + `</tbody></table>`
	}
	row := func(use, title, address string) string {
		return `<tr><td>` + use + `</td><td class="cell-title"><a href="` + address + `">` + title + `</a></td></tr>`
	}
	pump, oar := "Pump%20"+notionID(2)+".html", "Oar%20"+notionID(3)+".html"
	wantPages(t, map[string]string{
		"Boat " + notionID(1) + ".html": page("Boat", "", "<p>Ours.</p>"+
			table(row("sea", "Pump", "Boat/Gear/"+pump)+row("", "Oar", "Boat/Gear/"+oar)+row("wind", "Sail", "https://example.org/"))),
		"View " + notionID(4) + ".html": page("View", "", table(row("sea", "Pump", "Boat/Gear/"+pump))),
		"Boat/Gear/Pump " + notionID(2) + ".html": page("Pump",
			property("multi_select", "Use", `<span class="selected-value">sea</span>`)+
				property("date", "Bought", "<time>@March 1, 2024</time>")+
				property("date", "Seen", "<time>@March 1, 2024 9:30 AM</time>")+
				property("checkbox", "Works", `<div class="checkbox checkbox-on"></div>`)+
				property("person", "Owner", `<span class="user"><span class="icon"><span>A</span></span>Ann Lee</span><span class="user">Bo</span>`)+
				property("relation", "Needs", `<a href="`+oar+`"><span class="icon">🛶</span>Oar</a>`)+
				property("text", "Title", `From <a href="https://example.org/">the shop</a>`)+
				property("text", "Empty", ""), "<p>It leaks.</p>"),
		"Boat/Gear/Oar " + notionID(3) + ".html": page("Oar", "", ""),
	}, map[string]string{
		"Boat": "# Boat\n\nOurs.\n\n```pages\nin: ./Gear/*\nshow: [Use]\n```\n\n| Use | Name |\n|---|---|\n| wind | [Sail](https://example.org/) |\n",
		"View": "# View\n\n| Use | Name |\n|---|---|\n| sea | [[Boat/Gear/Pump\\|Pump]] |\n",
		"Boat/Gear/Pump": "---\nUse: [sea]\nBought: 2024-03-01\nSeen: \"March 1, 2024 9:30 AM\"\nWorks: Yes\nOwner: [Ann Lee, Bo]\n" +
			"Needs: \"[[Boat/Gear/Oar|Oar]]\"\nTitle (Notion): \"From the shop <https://example.org/>\"\n---\n# Pump\n\nIt leaks.\n",
	})
}
