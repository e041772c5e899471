package importer

import (
	"fmt"
	"path/filepath"
	"strings"
	"testing"

	"github.com/erwik/erwik/wiki/importer/filetree"
	"github.com/erwik/erwik/wiki/importer/inventory"
	"github.com/erwik/erwik/wiki/importer/inventory/inventorytest"
)

func TestHiddenFoldersGiveOnlyPicturesInUse(t *testing.T) {
	f, inv := read(t, map[string]string{
		"Plan.md": "![](.gitbook/assets/a.png) [b](.gitbook/assets/b.md)", ".gitbook/assets/a.png": "a", ".gitbook/assets/b.md": "b",
		"logseq/.recycle/Pay.md": "![](pay.png)", "logseq/.recycle/pay.png": "c", "%2Eold/Kept.md": "d",
		"robots.txt": "e", "favicon.ico": "f",
	})
	inventorytest.Want(t, inv, f.ReadPage, map[string]string{
		"Plan": "![](/gitbook/assets/a.png) [b](.gitbook/assets/b.md)", "%2Eold/Kept": "d", "gitbook/assets/a.png": "",
	})
	skipped := map[string]int{}
	for _, g := range inv.Skipped() {
		skipped[g.Reason] = g.Files
	}
	if skipped["hidden"] != 3 || skipped["file for a web server"] != 2 || len(inv.Files) != 1 || len(inv.Report.Refused) > 0 {
		t.Errorf("skipped %v, took %v, refused %v", skipped, inv.Files, inv.Report.Refused)
	}
}

func TestDialects(t *testing.T) {
	const code = "`![](a.png =3x)` ``a ` @[b](mention://c)``\n\n````\n```mermaidjs\n\n\\\n\n````"
	f, inv := read(t, map[string]string{
		"Code.md": code,
		"A.md":    "@[Ann Lee](mention://1/user/2) ![](a.png \"left-50 =300x200\")\n\n\\\n\\\n\n| ![b](a.png =40x) |\n\n```mermaidjs\npie\n```\n- [/] c",
	})
	inventorytest.Want(t, inv, f.ReadPage, map[string]string{
		"Code": code, "A": "Ann Lee ![|300](a.png)\n\n| ![b\\|40](a.png) |\n\n```mermaid\npie\n```\n- [/] c",
	})
	if dropped := inv.Report.Dropped(); len(dropped) != 2 || dropped[0].Count != 1 || dropped[1].Count != 1 {
		t.Errorf("dropped %v", dropped)
	}
}

func TestMkDocs(t *testing.T) {
	dir := inventorytest.Write(t, map[string]string{
		"mkdocs.yml":     "markdown_extensions: [def_list]\nnav:\n- Start: README.md\n- Boats:\n  - Zander: z/z.md\n  - Auk: z/a.md\n- b.md\n",
		"docs/README.md": "# Club", "docs/z/z.md": "z", "docs/z/a.md": "---\ntags: x\n---\na",
		"docs/b.md": "Bow\n:   The front\n\n<iframe\n title=\"Film\" src=\"https://example.org/\"></iframe>",
	})
	for part, top := range map[string]string{".": "In/docs", "docs": "In"} {
		tree, err := filetree.OpenDirectory(filepath.Join(dir, part))
		if err != nil {
			t.Fatal(err)
		}
		inv := inventorytest.New(t, tree.Dir, "In")
		inv.UseTree(tree)
		f, err := readFolder(t.Context(), inv, sourceInput{Names: inventory.NewNameTable()})
		if err != nil {
			t.Fatal(err)
		}
		want := map[string]string{
			top + "/README": "# Club", top + "/z/z": "# Zander\n\nz", top + "/z/a": "---\ntags: x\n---\n\n# Auk\n\na",
			top + "/b": "Bow\n-   The front\n\n<a href=\"https://example.org/\">Film</a>",
		}
		if part == "." {
			want["In/mkdocs.yml"] = ""
		}
		inventorytest.Want(t, inv, f.ReadPage, want)
		order := fmt.Sprint(f.(Ordered).Order())
		if order != fmt.Sprintf("[{%s [README z b]} {%[1]s/z [z a]}]", top) || inv.StartPage != top+"/README" {
			t.Errorf("%s begins with %q, in the order %s", part, inv.StartPage, order)
		}
		if dropped := inv.Report.Dropped(); len(dropped) != 2 || dropped[0].Count != 1 || dropped[1].Count != 1 {
			t.Errorf("%s drops %v, want the label Start and the section Boats", part, dropped)
		}
	}
}

func TestHTMLOfSites(t *testing.T) {
	const kept = "<name> <video src=a></video> `<audio src=a>` <b>b</b>"
	const text = "<head><meta a=b></head><label for=a>A</label> " + kept
	const counted = "[{<head> tags, which the site did not show 1 1 [docs/a.md]} {<label> tags, which the site did not show 1 1 [docs/a.md]} " +
		"{effects of <video> tags, which the wiki shows as text 1 1 [docs/a.md]}]"
	for settings, want := range map[string]struct{ text, dropped string }{
		"mkdocs.yml": {"A " + kept, counted}, "docusaurus.config.ts": {"A " + kept, counted}, "vault.yml": {text, "[]"},
	} {
		f, inv := read(t, map[string]string{settings: "site_name: A", "docs/a.md": text})
		got, err := f.ReadPage(t.Context(), inv.Pages[0])
		if dropped := fmt.Sprint(inv.Report.Dropped()); err != nil || got.Text != want.text || dropped != want.dropped {
			t.Errorf("with %s: got %q, dropped %s, %v", settings, got.Text, dropped, err)
		}
	}
}

func TestPicturesAndMenuOfDocusaurus(t *testing.T) {
	f, inv := read(t, map[string]string{
		"sidebars.js": "x", "static/img/a.png": "a",
		"docs/a.md": "import useBaseUrl from '@docusaurus/useBaseUrl';\n\n" +
			"<img src={require('@site/static/img/a.png').default} /> <Zoom src={useBaseUrl('img/a.png')} />",
	})
	got, err := f.ReadPage(t.Context(), inv.Pages[0])
	if err != nil || got.Text != `<img src="/static/img/a.png" /> ![](</img/a.png>)` || len(inv.Report.Missing) > 0 {
		t.Errorf("got %q, without %v: %v", got.Text, inv.Report.Missing, err)
	}
	if warnings := fmt.Sprint(inv.Warnings()); !strings.Contains(warnings, "does not read sidebars.js") {
		t.Errorf("the warnings are %s", warnings)
	}
}
