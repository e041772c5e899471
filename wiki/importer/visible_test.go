package importer

import (
	"fmt"
	"strings"
	"testing"

	"github.com/erwik/erwik/wiki/importer/inventory/inventorytest"
)

func TestAnchorsAndSnippetsOfMkDocs(t *testing.T) {
	const anchored = "## Über *uns* {#uber-uns} ##\n## Setup\n## Setup {#setup_1}\n## 1 - Go {: id=\"1-go\"}\n## 安装 {#_1}\n## A & B\n"
	f, inv := read(t, map[string]string{
		"mkdocs.yml": "site_name: A",
		"docs/a.md":  "## Über *uns* ##\n## Setup\n## Setup\n## 1 - Go\n## 安装\n## A & B\n",
		"docs/b.md":  "[a](a.md#uber-uns) [b](a.md#setup) [c](a.md#setup_1) [d](a.md#1-go) [e](a.md#_1)\n\n--8<-- \"c.md\"\n\n/// note\nx\n///\n",
	})
	inventorytest.Want(t, inv, f.ReadPage, map[string]string{"mkdocs.yml": "", "docs/a": anchored, "docs/b": "--8<--"})
	const want = "[{2 uber-uns Über uns} {2 setup Setup} {2 setup_1 Setup} {2 1-go 1 - Go} {2 _1 安装} {2 a--b A & B}]"
	if got, err := inv.HeadingsOf(t.Context(), anchored); err != nil || fmt.Sprint(got) != want {
		t.Errorf("got the headings %v and %v, want %s", got, err, want)
	}
	if got := inv.Report.Dropped(); len(got) != 2 || got[0].Count != 1 || got[1].Count != 1 {
		t.Errorf("dropped %v, want a block and a snippet", got)
	}
}

func TestStarsOfNotion(t *testing.T) {
	const kept = "`[**a](b)**` [*.md](b) **[a](b)** [**a**](b) a ****b**** c **** d"
	for text, want := range map[string]string{
		"[**a](b)**c **[a**](b)": "[**a**](b)c [**a**](b)",
		"[**a](b) c [d**](e)":    "**[a](b) c [d](e)**",
		"get ****100 or ****5":   "get 100 or 5",
		kept:                     kept,
	} {
		f, inv := read(t, map[string]string{"A " + strings.Repeat("a", 32) + ".md": "# A\n\n" + text})
		inventorytest.Want(t, inv, f.ReadPage, map[string]string{"A": "# A\n\n" + want})
	}
}

func TestMacrosAndTitlesOfConfluence(t *testing.T) {
	f, inv := read(t, map[string]string{
		"Door_1.html": `<title>Ops : Door</title><div class="wiki-content"><h1>First</h1>
<p><img class="emoticon" data-emoji-fallback="\uD83D\uDCD8" src="images/icons/emoticons/a.png">
<p><a class="confluence-embedded-file" href="attachments/1/2.pdf" data-linked-resource-default-alias="Lease.pdf"><img src="attachments/thumbnails/1/2"></a>
<p><img src="attachments/thumbnails/1/3"><img src="images/icons/contenttypes/home_page_16.png">
<p><span class="jira-issue"><a class="jira-issue-key" href="https://a.example/7"><span class="issue-placeholder" />OPS-7</a> - Getting <span class="issue-placeholder">STATUS</span></span>
<div class="expand-container"><div class="expand-control"><img src="images/icons/grey_arrow_down.png">More</div><div>Oil</div></div>`,
		"attachments/1/2.pdf": "x", "attachments/thumbnails/1/2": "x", "attachments/1/3.png": "x", "attachments/thumbnails/1/3": "x",
		"images/icons/emoticons/a.png": "x", "images/icons/grey_arrow_down.png": "x", "images/icons/contenttypes/home_page_16.png": "x",
	})
	inventorytest.Want(t, inv, f.ReadPage, map[string]string{
		"Door": "# Door\n\n## First\n\n📘\n\n[Lease.pdf](/attachments/1/2.pdf)\n\n![](/attachments/1/3.png)\n\n" +
			"[OPS-7](https://a.example/7)\n\n> [!note]- More\n>\n> Oil\n",
		"attachments/1/2.pdf": "", "attachments/1/3.png": "",
	})
}
