package generator

import (
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/erwik/erwik/wiki/importer/filetree"
	"github.com/erwik/erwik/wiki/importer/inventory/inventorytest"
)

var now = time.Date(2027, 1, 8, 12, 0, 0, 0, time.UTC)

func withYAML(lines string) string { return "---\n" + lines + "\n---\nText.\n" }
func withTOML(lines string) string { return "+++\n" + lines + "\n+++\nText.\n" }

// In each site, exactly the files with "no" in their names are held back.
var sites = map[string]struct {
	source string
	files  map[string]string
}{
	"Hugo": {"content", map[string]string{
		"hugo.toml":            "ignoreFiles = [ # old\n '\\.bak[0-9]$', \"/hidden$\"]",
		"content/no-toml.md":   withTOML("title = 'A'\ndraft = true # later"),
		"content/no-yaml.md":   "\uFEFF" + strings.ReplaceAll(withYAML("Draft: true"), "\n", "\r\n"),
		"content/no-json.md":   "{\n \"draft\": true\n}\nText.",
		"content/no-page.html": withYAML("draft: true"),
		"content/no-future.md": withTOML("date = 2027-01-08T14:00:00+01:00"),
		"content/no-over.md":   withYAML("expiryDate: 2026-12-31"),
		"content/no-build.md":  withTOML("title = 'A'\n[build]\nrender = 'never'\nlist = 'never'"),
		"content/no.bak1":      "x", "content/hidden/no.md": "x",
		"content/ready.md":     withTOML("draft = false\n[params]\ndraft = true"),
		"content/announced.md": withYAML("date: 2030-01-01\npublishDate: 2027-01-01"),
		"content/shortcode.md": "{{< a >}}",
		"content/no1/index.md": withYAML("draft: true"), "content/no1/pay.csv": "x",
		"content/b/index.no.md": withYAML("draft: true"), "content/b/index.md": "x", "content/b/map.png": "x",
		"content/no2/_index.md": withTOML("title = 'A'\n[cascade]\ndraft = true"), "content/no2/c/d.md": "x",
		"content/c/_index.no.md": withYAML("draft: true"), "content/c/d.md": "x",
	}},
	"a part of Hugo": {"content/en/docs", map[string]string{
		"config.yaml":           "baseURL: /\nbuildFuture: true\nignoreFiles:\n  - en/docs/no\\.txt\ntitle: x",
		"content/en/docs/no.md": withYAML("draft: true"), "content/en/docs/no.txt": "x", "content/en/docs/event.md": withYAML("date: 2030-01-01"),
	}},
	"Hugo without its settings": {".", map[string]string{"_index.md": "x", "no.md": withTOML("draft = true"), "plan.md": withYAML("date: 2030-01-01")}},
	"Eleventy": {"content", map[string]string{
		"eleventy.config.js": "", "content/no-js.md": "---js\r\nconst draft = true;\r\n---\r\nText.", "content/no-json.md": "---json\n{\"draft\": true}\n---\n",
		"content/ready.md": "---js\nconst draft = false;\n---\nSet draft: true to hide a page.\n\n---\n",
	}},
	"data files of Eleventy": {"src/wip", map[string]string{
		".eleventy.js": "", "src/wip/wip.json": `{"draft": true}`, "src/wip/no.md": "x", "src/wip/a/no.md": "x",
		"src/wip/ready.md": withYAML("draft: false"), "src/wip/own.md": "x", "src/wip/own.11tydata.json": `{"draft": false}`,
		"src/wip/b/b.11tydata.json": `{"draft": false, "a": {"draft": true}}`, "src/wip/b/b.json": `{"draft": true}`, "src/wip/b/c.md": "x",
		"src/wip/b/d/d.11tydata.js": "export default { draft: true }", "src/wip/b/d/no.md": "x",
	}},
	"lists of Eleventy": {"src", map[string]string{
		".eleventyignore":     "# a.md\r\n./src/no.md\r\n!src/no.md\nsrc/_old/\n**/no-*.{md,html}\nb.md\n",
		"src/.eleventyignore": "/no[0-9].md",
		"src/no.md":           "x", "src/no1.md": "x", "src/c/no-1.md": "x", "src/_old/no.md": "x", "src/_old/no.png": "x",
		"src/a.md": "![](_old/map.png)", "src/_old/map.png": "x", "src/b.md": "x", "src/_older.md": "x",
	}},
	"Astro": {"src", map[string]string{
		"astro.config.ts": "", "src/content.config.ts": "defineCollection({ loader: glob({}) })",
		"src/content/posts/_no.md": "x", "src/content/posts/_releases/a.md": "x", "src/pages/_no.md": "x", "src/pages/_a/no.md": "x",
		"src/pages/a.mdx": "import Part from './_part.mdx'\n\n![](_a/map.png) _no.md", "src/pages/_part.mdx": "x", "src/pages/_a/map.png": "x",
		"src/_b.md": "x",
	}},
	"Astro without loaders": {".", map[string]string{"astro.config.mjs": "", "src/content/_a/no.md": "x", "src/content/a_b.md": "x"}},
	"a site in an excluded folder": {"docs", map[string]string{
		"_config.yml": "exclude: [/docs]", "docs/_config.yml": "collections: [guides]", "docs/_guides/a.md": "x", "docs/_drafts/no.md": "x",
	}},
	"a part of a site in another":                    {"docs/_guides", map[string]string{"_config.yml": "", "docs/_config.yml": "collections: [guides]", "docs/_guides/a.md": "x"}},
	"another generator's site in an excluded folder": {"docs", map[string]string{"_config.yml": "exclude: [docs]", "docs/hugo.toml": "", "docs/a.md": "x"}},
	"a site around an excluded one":                  {".", map[string]string{"_config.yml": "exclude: [no]", "no/_config.yml": "", "no/a.md": "x"}},
	"stray settings of Jekyll":                       {"docs", map[string]string{"docusaurus.config.js": "", "docs/_config.yml": "", "docs/no.md": withYAML("draft: true")}},
	"rare forms of front matter": {".", map[string]string{
		"docusaurus.config.js": "", "no-dashes.md": "---\ndraft: true\n----\nx", "dashes.md": "---\ntitle: a\n----\ndraft: true\n",
		"no-alias.md": withYAML("a: &d true\ndraft: *d"), "alias.md": withYAML("a: &d false\ndraft: *d"),
		"no-merge.md": withYAML("b: &b {draft: true}\n<<: *b"), "overruled.md": withYAML("b: &b {draft: true}\n<<: *b\ndraft: false"),
		"no-list.md":  withYAML("a: &a {draft: true}\nb: &b {<<: *a}\n<<: [*b, {draft: false}]"),
		"unmerged.md": withYAML("b: &b {draft: true}"), "circle.md": withYAML("b: &b {<<: *b}\n<<: *b"),
	}},
	"Zola": {".", map[string]string{
		"config.toml": "base_url = '/'", "content/no/_index.md": withTOML("draft = true"), "content/no/a.md": "x", "content/b.md": "x",
	}},
	"Jekyll": {".", map[string]string{
		"_config.yml": "title: a\ntitle: b\ncollections: {guides: {output: true}, plans: }\ninclude: [_pages]\nexclude: [no-vendor/, '*.no']\n" +
			"defaults: [{scope: {path: '', type: plans}, values: {published: false}}]",
		"_drafts/no.md": "![](../no.png) ![](../logo.png)", "no.png": "x", "logo.png": "x", "index.md": "![](logo.png)",
		"no.md": withYAML("published: no"), "_posts/2027-01-09-no.md": "x", "_posts/2027-01-08-today.md": "x",
		"_posts/2020-01-01-no.md": withYAML("date: 2027-02-01 10:00:00 +0100"), "event.md": withYAML("date: 2030-01-01\ndraft: true"),
		"no-vendor/a.md": "x", "a/b.no": "x", "_private/no.md": "x", "_guides/a.md": "x", "_pages/a.md": "x",
		"_plans/no.md": "x", "_plans/ready.md": withYAML("published: true"),
	}},
	"a part of Jekyll":           {"_posts", map[string]string{"_config.yml": "future: true", "_posts/no.md": withYAML("published: false"), "_posts/2030-01-01-a.md": "x"}},
	"Docusaurus beside its docs": {"docs", map[string]string{"website/docusaurus.config.ts": "", "docs/no.mdx": withYAML("draft: true"), "docs/a.md": "x"}},
	"one site of several":        {".", map[string]string{"a/astro.config.mjs": "", "a/no.md": withYAML("draft: true"), "b.md": withYAML("draft: true")}},
	"a site beside another":      {".", map[string]string{"a/hugo.toml": "", "a/_drafts/b.md": "x", "c/_posts/d.md": "x", "c/_drafts/no.md": "x"}},
	"unreadable settings":        {".", map[string]string{"no/_config.yml": "exclude: [", "no/a.md": "x", "b.md": "x"}},
	"no site":                    {".", map[string]string{"config.toml": "port = 1", "a.md": withYAML("draft: true\npublished: false"), "_old/a.md": "x"}},
}

func TestHeldBack(t *testing.T) {
	for name, c := range sites {
		dir := filepath.Join(inventorytest.Write(t, c.files), c.source)
		tree, err := filetree.Open(dir, "")
		if err != nil {
			t.Fatal(err)
		}
		inv := inventorytest.New(t, dir, "")
		inv.UseTree(tree)
		files, err := inv.List()
		if err != nil {
			t.Fatal(err)
		}
		texts := func(visit func(file, text string) error) error { return inv.EachText(files, visit) }
		u, err := Find(t.Context(), Source{Inventory: inv, Files: files, Texts: texts, Now: now})
		if err != nil {
			t.Fatal(err)
		}
		for _, file := range files {
			want := strings.Contains(strings.NewReplacer("announced", "", "ignore", "").Replace(file), "no")
			if got := u.IsDraft(file) || u.IsExcluded(file) || u.IsOrphaned(file); got != want {
				t.Errorf("%s: %s is held back: %v, want %v", name, file, got, want)
			}
		}
	}
}

func FuzzSite(f *testing.F) {
	for _, c := range sites {
		for _, text := range c.files {
			f.Add(text, text)
		}
	}
	f.Fuzz(func(t *testing.T, settings, text string) {
		if r, err := readEleventyIgnore(settings); err == nil && !r.skips("a/b.md") && slices.Contains(strings.Split(settings, "\n"), "a") {
			t.Errorf("%q does not skip a/b.md, want all below a skipped", settings)
		}
		for _, g := range generators {
			if g.inspect != nil {
				g.read = func(string) (rules, error) {
					return g.inspect(func(string) (string, bool, error) { return settings, true, nil })
				}
			}
			r, err := g.read(settings)
			if err != nil {
				continue
			}
			p := readPage(text, now)
			p.file = "a/b.md"
			isFlagged := slices.Contains(p.values["draft"], "true") && slices.Contains(p.values["published"], "false")
			if v := r.holdsBack(p); v.isBundle || v.takesFolder || isFlagged && !v.isDraft {
				t.Errorf("%s gives %+v for %q, want a verdict on that page alone", g.settings[0], v, text)
			}
		}
	})
}
