package importer

import (
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/erwik/erwik/wiki/importer/inventory/inventorytest"
)

func TestPrivateFilesStayOut(t *testing.T) {
	const draft = "---\ndraft: true\n---\nx"
	for name, c := range map[string]struct {
		files map[string]string
		want  string // the skipped files
	}{
		"patterns": {map[string]string{
			"a/b/mkdocs.yml":  "draft_docs: |\n  _*.md  # unfinished\n  !_ok.md\nexclude_docs: |\n  /*.csv\n  !_no.md\n",
			"a/b/docs/_no.md": "x", "a/b/docs/_ok.md": draft, "a/b/docs/pay.csv": "x", "a/b/docs/c/open.csv": "x", "a/_out.md": "x",
		}, "a/b/docs/_no.md a/b/docs/pay.csv"},
		"published templates":       {map[string]string{"mkdocs.yml": "exclude_docs: '!/templates/'", "docs/templates/a.md": "x"}, ""},
		"blog":                      {map[string]string{"mkdocs.yml": "plugins: [{blog: {}}]", "docs/a.md": draft}, "docs/a.md"},
		"Docusaurus":                {map[string]string{"docusaurus.config.js": "x", "a.mdx": draft, "b.md": "draft: true"}, "a.mdx"},
		"inherited":                 {map[string]string{"a/mkdocs.yml": "INHERIT: ../base.yml", "base.yml": "draft_docs: b.md", "a/docs/b.md": "x", "a/docs/c.md": "x"}, "a/docs/b.md"},
		"pages beside the settings": {map[string]string{"a/mkdocs.yml": "docs_dir: ../text\ndraft_docs: b.md", "text/b.md": "x", "text/c.md": "x"}, "text/b.md"},
		"unknown settings":          {map[string]string{"a/mkdocs.yml": "INHERIT: lost.yml", "a/docs/b.md": "x", "c.md": "x"}, "a/docs/b.md a/mkdocs.yml"},
		"copies":                    {map[string]string{"Pay.md": "x", "Pay.md.old": "x", "Pay (conflicted copy).md": "x", "Other.md.old": "x"}, "Pay (conflicted copy).md Pay.md.old"},
		"no site":                   {map[string]string{"a.md": draft, "templates/b.md": "x", "data.json": "{}", "entities.xml": "<a/>"}, ""},
		"Confluence":                {map[string]string{"entities.xml": "<hibernate-generic>", "attachments/1/2/1": "x"}, "attachments/1/2/1 entities.xml"},
		"BookStack": {map[string]string{
			"b/data.json": `{"book":"` + strings.Repeat("x", 9000) + `","exported_at":"","instance":{}}`, "b/files/a.png": "x", "files/b.png": "x",
		}, "b/data.json b/files/a.png"},
	} {
		_, inv := read(t, c.files)
		var skipped []string
		for _, g := range inv.Skipped() {
			skipped = append(skipped, g.Examples...)
		}
		if got := strings.Join(skipped, " "); got != c.want || len(inv.Items())+len(skipped) != len(c.files) {
			t.Errorf("%s: skipped %q and took %v, want to skip %q", name, got, inv.Items(), c.want)
		}
	}
}

func TestWarningsAboutFilesThatAreTaken(t *testing.T) {
	for want, files := range map[string]map[string]string{
		"the menu in mkdocs.yml is ignored":      {"mkdocs.yml": "nav: ["},
		"is missing: pymdownx.snippets, macros]": {"mkdocs.yml": "markdown_extensions: [toc, pymdownx.snippets]\nplugins: {search: {}, macros: {}}"},
	} {
		_, inv := read(t, files)
		if got := fmt.Sprint(inv.Warnings()); !strings.Contains(got, want) || len(inv.Items()) != len(files) {
			t.Errorf("got %v with the warnings %s, want all files and %q", inv.Items(), got, want)
		}
	}
}

func TestDraftsByMetaFilesStayOut(t *testing.T) {
	const draft, ready = "draft: true", "draft: false"
	for name, c := range map[string]struct{ settings, source, want string }{
		"the project":      {"plugins: [blog, meta]", ".", "a.md other.md own.md ready.md"},
		"its pages":        {"plugins: [material/blog, material/meta]", "docs", "a.md other.md own.md ready.md"},
		"below the file":   {"plugins: [blog, meta]", "docs/wip/sub", "own.md"},
		"another name":     {"plugins: [blog, {meta: {meta_file: '**/.all.yml'}}]", "docs", "a.md broken.md deep.md own.md ready.md wip.md"},
		"without the meta": {"plugins: [blog]", "docs/wip/sub", "deep.md own.md"},
		"without the blog": {"plugins: [meta]", "docs/wip/sub", "deep.md own.md"},
	} {
		dir := inventorytest.Write(t, map[string]string{
			"mkdocs.yml": c.settings, ".meta.yml": draft, "docs/a.md": "x",
			"docs/b/.meta.yml": "draft: [", "docs/b/broken.md": "x", "docs/c/.all.yml": draft, "docs/c/other.md": "x",
			"docs/wip/.meta.yml": draft, "docs/wip/wip.md": "x", "docs/wip/ok/.meta.yml": ready, "docs/wip/ok/ready.md": "x",
			"docs/wip/sub/.meta.yml": "tags: [a]", "docs/wip/sub/deep.md": "x", "docs/wip/sub/own.md": "---\n" + ready + "\n---\nx",
		})
		im, err := Open(t.Context(), filepath.Join(dir, c.source), Folder, Options{})
		if err != nil {
			t.Fatal(err)
		}
		var taken []string
		for _, p := range im.inventory.Pages {
			taken = append(taken, filepath.Base(p.File))
		}
		slices.Sort(taken)
		if got := strings.Join(taken, " "); got != c.want {
			t.Errorf("%s: got the pages %q, want %q", name, got, c.want)
		}
		im.Close()
	}
}
