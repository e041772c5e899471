package markdown_test

import (
	"context"
	"slices"
	"strings"
	"testing"

	"github.com/erwik/erwik/wiki/markdown"
)

// fakeLinks knows some pages and files.
type fakeLinks struct{ markdown.NamesOnly }

func (fakeLinks) Resolve(target string, wiki bool) (string, bool) {
	target = strings.TrimSuffix(strings.TrimPrefix(target, "/"), ".md")
	return target, target != "" && !strings.HasPrefix(target, ".")
}
func (fakeLinks) Exists(name string) bool {
	return slices.Contains([]string{"Home", "docs/Install", "C#", "Issue #12", "-/files/net.png", "-/files/a b.pdf"}, name)
}
func (fakeLinks) File(target string, wiki bool) (string, bool, bool) {
	target = strings.TrimPrefix(target, "/-/files/")
	return "-/files/" + target, strings.HasSuffix(target, ".png"), target != "" && !strings.HasPrefix(target, ".")
}

func (fakeLinks) Page() string { return "" }
func (fakeLinks) Read(context.Context, string) (markdown.Source, error) {
	return markdown.Source{Text: []byte("text"), Links: fakeLinks{}}, nil
}

func TestRender(t *testing.T) {
	tests := []struct{ name, source, want string }{
		{"wikilink", "see [[Home]]", `<p>see <a href="/Home" class="wikilink">Home</a></p>`},
		{"label", "[[docs/Install|how to]]", `<p><a href="/docs/Install" class="wikilink">how to</a></p>`},
		{"heading", "[[Home#Two words]]", `<p><a href="/Home#two-words" class="wikilink">Home#Two words</a></p>`},
		{"own heading", "[[#Two words|x]]", `<p><a href="#two-words" class="wikilink">x</a></p>`},
		{"strikethrough", "~~a~~ ~b~ 1953~1956년생, 1957~1960", `<p><del>a</del> <del>b</del> 1953~1956년생, 1957~1960</p>`},
		{"Korean", "**9.5%**로 은**“x”**는 **a.** b", `<p><strong>9.5%</strong>로 은<strong>“x”</strong>는 <strong>a.</strong> b</p>`},
		{"formulas", "$P^*$ $5 and $10 $$a_b < c_d$$ $x*y$ z*", `<p><span class="math">$P^*$</span> $5 and $10 <span class="math">$$a_b &lt; c_d$$</span> <span class="math">$x*y$</span> z*</p>`},
		{"prices and variables", "$5-$10, 5$/10$ or US$5, $HOME/$USER, $a:$b", `<p>$5-$10, 5$/10$ or US$5, $HOME/$USER, $a:$b</p>`},
		{"formula block", "$$\na\n=\n- b\n$$\nc", "<pre data-language=\"math\"><code class=\"language-math\">a\n=\n- b\n</code></pre>\n<p>c</p>"},
		{"long formula", "x $$\na*b\nc*d\n$$ *y*", "<p>x <span class=\"math\">$$\na*b\nc*d\n$$</span> <em>y</em></p>"},
		{"no formula", "$$ *a* $ *b*", `<p>$$ <em>a</em> $ <em>b</em></p>`},
		{"red", "[[No page]]", `<p><a href="/No%20page" class="wikilink missing">No page</a></p>`},
		{"odd name", "[[50%|x]]", `<p><a href="/50%25" class="wikilink missing">x</a></p>`},
		{"no name", "[[|x]] [[]] [[.x]]", `<p>[[|x]] [[]] [[.x]]</p>`},
		{"in code", "`[[Home]]`", `<p><code>[[Home]]</code></p>`},
		{"label is text", "[[Home|<b>x</b>]]", `<p><a href="/Home" class="wikilink">&lt;b&gt;x&lt;/b&gt;</a></p>`},
		{"markdown link", "[x](docs/Install.md#a)", `<p><a href="/docs/Install#a">x</a></p>`},
		{"red markdown link", "[x](nothing.md)", `<p><a href="/nothing" class="missing">x</a></p>`},
		{"link without words", "[](docs/Install.md) [![](preview)](/-/files/a%20b.pdf)", `<p><a href="/docs/Install">Install.md</a> <a href="/-/files/a%20b.pdf">a b.pdf</a></p>`},
		{"external link without words", "[](https://example.org/)", `<p><a href="https://example.org/" rel="nofollow noreferrer">https://example.org/</a></p>`},
		{"anchor without words", "[](#a)", `<p><a href="#a"></a></p>`},
		{"own address", "[x](/-/recent)", `<p><a href="/-/recent">x</a></p>`},
		{"external", "https://example.org/", `<p><a href="https://example.org/" rel="nofollow noreferrer">https://example.org/</a></p>`},
		{"image", "![a](net.png)", `<p><img src="/-/files/net.png" alt="a"></p>`},
		{"missing image", "![a](no.png)", `<p><a href="/-/files/?path=no.png" class="missing">a</a></p>`},
		{"image by address", "![a](/-/files/net.png)", `<p><img src="/-/files/net.png" alt="a"></p>`},
		{"embedded", "![[net.png]]", `<p><img src="/-/files/net.png" alt="net.png"></p>`},
		{"embedded with words", "x ![[net.png|a \"net\" <b>]] y", `<p>x <img src="/-/files/net.png" alt="a &#34;net&#34; &lt;b&gt;"> y</p>`},
		{"embedded with a width", "![[net.png|300]]", `<p><img src="/-/files/net.png?width=300" alt="net.png" width="300"></p>`},
		{"embedded with words and sizes", "![[net.png|words|300x20]]", `<p><img src="/-/files/net.png?width=300" alt="words" width="300" height="20"></p>`},
		{"embedded with a part", "![[net.png#outline|90]] ![[a b.pdf#page=3]] [[a b.pdf#page=3|x]]", `<p><img src="/-/files/net.png?width=90" alt="net.png" width="90"> <a href="/-/files/a%20b.pdf#page=3" class="file">a b.pdf</a> <a href="/-/files/a%20b.pdf#page=3" class="wikilink">x</a></p>`},
		{"image with a size", "![a|90](net.png) ![300x20](net.png) ![12](net.png) ![250](https://a.example/b.png)", `<p><img src="/-/files/net.png?width=90" alt="a" width="90"> <img src="/-/files/net.png?width=300" alt="" width="300" height="20"> <img src="/-/files/net.png" alt="12"> <a href="https://a.example/b.png" class="external-image" rel="nofollow noreferrer">image</a></p>`},
		{"embedded and missing", "![[no.png]]", `<p><a href="/-/files/?path=no.png" class="missing">no.png</a></p>`},
		{"embedded and no image", "![[a b.pdf|paper]]", `<p><a href="/-/files/a%20b.pdf" class="file">paper</a></p>`},
		{"embedded page", "![[Home#Part|x]]", `<p><a href="/Home#part" class="wikilink">x</a></p>`},
		{"embedded without name", "![[.x]] ![[]] ![[|a]]", `<p>![[.x]] ![[]] ![[|a]]</p>`},
		{"image as a page", "![a](a b.pdf)", `<p>![a](a b.pdf)</p>`},
		{"link to a file", "[x](/-/files/a%20b.pdf)", `<p><a href="/-/files/a%20b.pdf">x</a></p>`},
		{"link to a missing file", "[x](/-/files/no.pdf)", `<p><a href="/-/files/?path=no.pdf" class="missing">x</a></p>`},
		{"link to the files", "[x](/-/files/)", `<p><a href="/-/files/">x</a></p>`},
		{"external image", "![a](https://example.org/a.png)", `<p><a href="https://example.org/a.png" class="external-image" rel="nofollow noreferrer">a</a></p>`},
		{"external image in a link", "[![a](https://example.org/a.png)](https://example.org/)", `<p><a href="https://example.org/" rel="nofollow noreferrer">a</a></p>`},
		{"table", "|a|b|\n|-|:-:|\n|1|2|", "<table>\n<thead>\n<tr>\n<th>a</th>\n<th align=\"center\">b</th>\n</tr>\n</thead>\n<tbody>\n<tr>\n<td>1</td>\n<td align=\"center\">2</td>\n</tr>\n</tbody>\n</table>"},
		{"task list", "- [x] done", "<ul>\n<li><input aria-label=\"Done\" checked=\"\" disabled=\"\" type=\"checkbox\" value=\"2\"> done</li>\n</ul>"},
		{"harmless html", "a<kbd>Ctrl</kbd>", `<p>a<kbd>Ctrl</kbd></p>`},
		{"script", "a<script>alert(1)</script>b", `<p>a&lt;script&gt;alert(1)&lt;/script&gt;b</p>`},
		{"comment", "a<!-- x -->b", `<p>ab</p>`},
		{"handler", `<p onclick="x" style="y">a</p>`, `<p>a</p>`},
		{"scheme", "[x](javascript:alert(1))", `<p>x (javascript:alert(1))</p>`},
		{"id of the interface", `<p id="ui:content">a</p>`, `<p>a</p>`},
	}
	r := markdown.New()
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			doc, err := r.Render(t.Context(), []byte(tt.source), fakeLinks{})
			if err != nil {
				t.Fatal(err)
			}
			if got := strings.TrimSpace(string(doc.Whole())); got != tt.want {
				t.Errorf("got\n%s\nwant\n%s", got, tt.want)
			}
		})
	}
}

func TestHeadings(t *testing.T) {
	doc, err := markdown.New().Render(t.Context(), []byte("# Title *x*\n\n## Für uns\n\n## Für uns\n\n### !!\n\n[[Home]] [[A]] [[A]]"), fakeLinks{})
	if err != nil {
		t.Fatal(err)
	}
	var got []string
	for _, h := range doc.Headings {
		got = append(got, h.ID+"="+h.Text)
	}
	want := "title-x=Title x für-uns=Für uns für-uns-1=Für uns -1=!!"
	if strings.Join(got, " ") != want {
		t.Errorf("headings %q, want %q", strings.Join(got, " "), want)
	}
	if doc.Title != "Title x" {
		t.Errorf("title %q, want %q", doc.Title, "Title x")
	}
	if exists, known := doc.Pages["A"]; !known || exists || !doc.Pages["Home"] || len(doc.Pages) != 3 {
		t.Errorf("pages %v, want Home true and A false, as a page and as a file", doc.Pages)
	}
}

func TestFootnotesWithoutReferenceAreShown(t *testing.T) {
	wantHTML(t, [][2]string{
		{"[^a]: lonely", `<li id="fn:1"><p>lonely`},
		{"x[^a]\n\n[^a]: first\n\n[^a]: second", `<li id="fn:2"><p>second`},
	})
}

func TestFootnote(t *testing.T) {
	doc, err := markdown.New().Render(t.Context(), []byte("a[^1]\n\n[^1]: note"), fakeLinks{})
	if err != nil {
		t.Fatal(err)
	}
	for _, want := range []string{`id="fnref:1"`, `href="#fn:1"`, `id="fn:1"`, `href="#fnref:1"`, `class="footnotes"`} {
		if !strings.Contains(string(doc.Whole()), want) {
			t.Errorf("no %s in\n%s", want, doc.Whole())
		}
	}
}
