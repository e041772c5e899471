package markdown_test

import (
	"context"
	"fmt"
	"strings"
	"testing"

	"github.com/erwik/erwik/wiki/markdown"
)

// notebook holds texts by name. It resolves the links of one of its pages.
type notebook struct {
	markdown.NamesOnly
	page  string
	texts map[string]string
}

func (n notebook) Resolve(target string, wiki bool) (string, bool) {
	if !wiki && !strings.HasPrefix(target, "/") { // relative to the folder of the page
		target = n.page[:strings.LastIndexByte(n.page, '/')+1] + target
	}
	return strings.TrimSuffix(strings.TrimPrefix(target, "/"), ".md"), target != ""
}
func (n notebook) Exists(name string) bool                { return n.texts[name] != "" }
func (n notebook) File(string, bool) (string, bool, bool) { return "-/files/none", false, true }
func (n notebook) Page() string                           { return n.page }
func (n notebook) Read(_ context.Context, name string) (markdown.Source, error) {
	return markdown.Source{Text: []byte(n.texts[name]), Version: "v" + name, Links: notebook{page: name, texts: n.texts}}, nil
}

func embedIn(t *testing.T, text string, texts map[string]string) *markdown.Document {
	t.Helper()
	doc, err := markdown.New().Render(t.Context(), []byte(text), notebook{page: "Main", texts: texts})
	if err != nil {
		t.Fatal(err)
	}
	return doc
}

func TestEmbeds(t *testing.T) {
	texts := map[string]string{
		"One": "---\na: b\n---\nText", "Docs/Two": "[x](Two.md#Part) [y](#Part) [[#Part|z]]\n\n# Part",
		"Parts":  "# Top\n\na\n\n## Part\n\nb\n\n### Below\n\nc\n\n## Next\n\nd",
		"Blocks": "a ^first\n\nb\n\n- c\n- d ^item\n\n|t|\n|-|\n\n^table\n\n> e\n\n^quote\n\n![[One]]^picture",
		"Notes":  "a[^1]\n\n## Part\n\nb[^2]\n\n[^1]: first\n\n[^2]: second",
		"Main":   "![[One]]", "Circle": "![[Circle]]\n\n![[Main]]", "Open": "</div><b><div class=x>a <i class=x>b\n\n</b>\n\n<!-- c\n\nd", "Long": strings.Repeat("> ", 200),
	}
	from := func(address, words, html string) string {
		return `<div class="embed"><a href="/` + address + `" class="wikilink from">` + words + "</a>\n" + html + "\n</div>"
	}
	one := from("One", "One", "<p>Text</p>")
	for _, tt := range []struct{ name, source, want string }{
		{"page", "![[One]]", one},
		{"between words", "a\n![[One]] b", "<p>a</p>\n" + one + "\n<p> b</p>"},
		{"two in a paragraph", "![[One]]\n![[One]]", one + "\n" + one},
		{"in a list", "- a ![[One]]", "<ul>\n<li>a " + "\n" + one + "\n</li>\n</ul>"},
		{"in a heading", "# ![[One]]", `<h1 id="one"><a href="/One" class="wikilink">One</a></h1>`},
		{"links from its place", "![[Docs/Two]]", from("Docs/Two", "Two", `<p><a href="/Docs/Two#part">x</a> <a href="/Docs/Two#part">y</a> <a href="/Docs/Two#part" class="wikilink">z</a></p>`+"\n<h1>Part</h1>")},
		{"heading", "![[Parts#Part]]", from("Parts#part", "Parts", "<h2>Part</h2>\n<p>b</p>\n<h3>Below</h3>\n<p>c</p>")},
		{"path of headings", "![[Parts#Top#Next|x]]", from("Parts#next", "x", "<h2>Next</h2>\n<p>d</p>")},
		{"missing heading", "![[Parts#No]]", `<p><a href="/Parts#no" class="wikilink">Parts</a></p>`},
		{"missing page", "![[No]]", `<p><a href="/No" class="wikilink missing">No</a></p>`},
		{"block", "![[Blocks#^first]]", from("Blocks#%5Efirst", "Blocks", "<p>a</p>")},
		{"item", "![[Blocks#^item]]", from("Blocks#%5Eitem", "Blocks", "<ul>\n<li>d</li>\n</ul>")},
		{"quotation", "![[Blocks#^quote]]", from("Blocks#%5Equote", "Blocks", "<blockquote><p>e</p>\n</blockquote>")},
		{"footnotes", "x[^1]\n\n![[Notes#Part]]\n\n[^1]: y", "<p>x<sup id=\"fnref:1\"><a href=\"#fn:1\" class=\"footnote-ref\" role=\"doc-noteref\">1</a></sup></p>\n" +
			from("Notes#part", "Notes", "<h2>Part</h2>\n<p>b<sup id=\"1-fnref:2\"><a href=\"#1-fn:2\" class=\"footnote-ref\" role=\"doc-noteref\">2</a></sup></p>\n<div class=\"footnotes\" role=\"doc-endnotes\">\n<hr>\n<ol>\n<li id=\"1-fn:2\">\n<p>second <a href=\"#1-fnref:2\" class=\"footnote-backref\" role=\"doc-backlink\">↩︎</a></p>\n</li>\n</ol>\n</div>") +
			"\n<div class=\"footnotes\" role=\"doc-endnotes\">\n<hr>\n<ol>\n<li id=\"fn:1\">\n<p>y <a href=\"#fnref:1\" class=\"footnote-backref\" role=\"doc-backlink\">↩︎</a></p>\n</li>\n</ol>\n</div>"},
		{"itself", "![[Main]]", `<p><a href="/Main" class="wikilink">Main</a></p>`},
		{"circle", "![[Circle]]", from("Circle", "Circle", `<p><a href="/Circle" class="wikilink">Circle</a></p>`+"\n"+`<p><a href="/Main" class="wikilink">Main</a></p>`)},
		{"open comment", "![[Open]]\n\nc", from("Open", "Open", "<b><div>a <i>b\n</i></div></b>\n<p>&lt;!-- c</p>\n<p>d</p>") + "\n<p>c</p>"},
		{"too complex", "![[Long]]\n\nc", `<p><a href="/Long" class="wikilink">Long</a></p>` + "\n<p>c</p>"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			if got := strings.TrimSpace(string(embedIn(t, tt.source, texts).Whole())); got != tt.want {
				t.Errorf("%q: got\n%s\nwant\n%s", tt.source, got, tt.want)
			}
		})
	}
}

// TestEmbedBounds: pages that embed one another stay bounded, and the document names all
// that it depends on.
func TestEmbedBounds(t *testing.T) {
	texts := map[string]string{"Long": strings.Repeat("word ", 100_000)}
	for i := range 6 {
		texts[fmt.Sprint(i)] = strings.Repeat(fmt.Sprintf("![[%d]]\n", i+1), 1000) + "end"
	}
	deep := embedIn(t, "![[0]]", map[string]string{"0": "a ![[1]]", "1": "b ![[2]]", "2": "c ![[3]]", "3": "d"})
	if got := string(deep.HTML); strings.Count(got, `class="embed"`) != 3 || !strings.Contains(got, `<a href="/3" class="wikilink">3</a>`) {
		t.Errorf("got %s, want three embedded pages and a link", got)
	}
	if len(deep.Embedded) != 3 || deep.Embedded["2"] != "v2" || !deep.Pages["3"] {
		t.Errorf("it depends on %v and %v", deep.Embedded, deep.Pages)
	}
	for _, text := range []string{"![[0]]", strings.Repeat("![[Long]]\n\n", 50)} {
		if doc := embedIn(t, text, texts); len(doc.HTML) > 4<<20 || !strings.Contains(string(doc.HTML), `class="embed"`) {
			t.Errorf("%.20s: %d bytes: %.200s", text, len(doc.HTML), doc.HTML)
		}
	}
}

func TestBlockNames(t *testing.T) {
	checkRender(t, []struct{ name, source, want string }{
		{"paragraph", "a\nb ^x-1\n\n[y](#^x-1)", "<p id=\"^x-1\">a\nb</p>\n<p><a href=\"#%5Ex-1\">y</a></p>"},
		{"below a paragraph", "a\n^x", `<p id="^x">a</p>`},
		{"item", "- a ^x\n- b\n  ^y", "<ul>\n<li id=\"^x\">a</li>\n<li id=\"^y\">b</li>\n</ul>"},
		{"list", "- a\n\n^x", "<ul id=\"^x\">\n<li>a</li>\n</ul>"},
		{"link", "[[Home#^x|a]]", `<p><a href="/Home#%5Ex" class="wikilink">a</a></p>`},
		{"power", "2^3\n\na ^ b\n\n^x", "<p>2^3</p>\n<p id=\"^x\">a ^ b</p>"},
		{"alone", "^x", "<p>^x</p>"},
		{"in code", "    a ^x\n\n`a ^x`", "<pre><code>a ^x\n</code></pre>\n<p><code>a ^x</code></p>"},
	})
}
