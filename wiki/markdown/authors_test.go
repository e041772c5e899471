package markdown_test

import (
	"strings"
	"testing"

	"github.com/erwik/erwik/wiki/markdown"
)

// render returns a text as a page without its last newline.
func render(t *testing.T, source string) string {
	t.Helper()
	doc, err := markdown.New().Render(t.Context(), []byte(source), fakeLinks{})
	if err != nil {
		t.Fatal(err)
	}
	return strings.TrimSpace(string(doc.Whole()))
}

func checkRender(t *testing.T, tests []struct{ name, source, want string }) {
	t.Helper()
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			if got := render(t, tt.source); got != tt.want {
				t.Errorf("%q: got\n%s\nwant\n%s", tt.source, got, tt.want)
			}
		})
	}
}

func TestProperties(t *testing.T) {
	const begin, end = `<details class="properties"><summary>Properties</summary>` + "\n", "\n</details>"
	whole := func(html string) string { return strings.Replace(html, `"properties"`, `"properties" open=""`, 1) }
	folded := func(items string) string { return begin + "<dl>\n" + items + "\n</dl>" + end }
	strip := func(items ...string) string {
		return "<dl class=\"properties\">\n<div>" + strings.Join(items, "</div>\n<div>") + "</div>\n</dl>"
	}
	plan := folded("<dt>title</dt><dd>Plan</dd>")
	checkRender(t, []struct{ name, source, want string }{
		{"yaml", "---\ntitle: Plan\n---\nText", "<p>Text</p>\n" + plan},
		{"windows", "\uFEFF---\r\ntitle: Plan\r\n---\r\nText", "<p>Text</p>\n" + plan},
		{"ended by dots", "---\ntags: [a,\n  b/c]\n...\nText", strip(`<dt>tags</dt><dd><a href="/-/tags?tag=a" class="tag">#a</a> <a href="/-/tags?tag=b%2Fc" class="tag">#b/c</a></dd>`) + "\n<p>Text</p>"},
		{"lists and comments", "---\n# c\ncast:\n- a\n- b\nnone:\n\ntext: |\n  <b>\n---\n", strip("<dt>cast</dt><dd>a, b</dd>", "<dt>text</dt><dd>&lt;b&gt;</dd>")},
		{"links", "---\nby: \"[[Home]]\"\nsee: [\"a [[No|b]]\", \"[[a b.pdf]]\"]\nsite: https://a.example/?b=c&d\n---\n", strip(`<dt>by</dt><dd><a href="/Home" class="wikilink">Home</a></dd>`,
			`<dt>see</dt><dd>a <a href="/No" class="wikilink missing">b</a>, <a href="/-/files/a%20b.pdf" class="wikilink">a b.pdf</a></dd>`,
			`<dt>site</dt><dd><a href="https://a.example/?b=c&amp;d" rel="nofollow noreferrer">https://a.example/?b=c&amp;d</a></dd>`)},
		{"link without quotes", "---\nup: [[Home]]\n---\n", strip(`<dt>up</dt><dd><a href="/Home" class="wikilink">Home</a></dd>`)},
		{"nested", "---\na:\n  b: 1\n  c: [2, 3]\n---\n", whole(folded("<dt>a</dt><dd>b: 1, c: 2, 3</dd>"))},
		{"without values", "---\na:\nb: []\n---\nText", "<p>Text</p>"},
		{"of a site generator", "---\nlayout: page\nseen: 2027-01-15T09:30:00.000Z\n---\nText",
			strip("<dt>seen</dt><dd>2027-01-15 09:30 UTC</dd>") + "\n<p>Text</p>\n" + folded("<dt>layout</dt><dd>page</dd>")},
		{"not quite yaml", "---\ntitle: Plan: the second\nwhen: @now\n---\nText", strip("<dt>when</dt><dd>@now</dd>") + "\n<p>Text</p>\n" + folded("<dt>title</dt><dd>Plan: the second</dd>")},
		{"toml", "+++\nowner = \"Ann\"\n[a]\nb = 1\n+++\nText", strip("<dt>owner</dt><dd>Ann</dd>") + "\n<p>Text</p>\n" + folded("<dt>[a]</dt><dd>b = 1</dd>")},
		{"only a comment", "---\n# c\n---\nText", "<p>Text</p>\n" + begin + "<pre><code># c</code></pre>" + end},
		{"script", "---\na: <script>b</script>\nhref: javascript:alert(1)\n---\n", strip("<dt>a</dt><dd>&lt;script&gt;b&lt;/script&gt;</dd>", "<dt>href</dt><dd>javascript:alert(1)</dd>")},
		{"empty", "---\n---\nText", "<p>Text</p>"},
		{"a rule", "---\n\nnote: text\n\nMore\n\n---", "<hr>\n<p>note: text</p>\n<p>More</p>\n<hr>"},
		{"behind a blank line", "---\n\nnote: text\n\n---", "<dl class=\"properties\">\n<div><dt>note</dt><dd>text</dd></div>\n</dl>"},
		{"a rule and text", "---\nSome text\n---", "<hr>\n<h2 id=\"some-text\">Some text</h2>"},
		{"a rule and a list", "---\n- a\n- b\n\n---", "<hr>\n<ul>\n<li>a</li>\n<li>b</li>\n</ul>\n<hr>"},
		{"never closed", "---\ntitle: x", "<hr>\n<p>title: x</p>"},
		{"later", "a\n\n---\nb: c\n\n---", "<p>a</p>\n<hr>\n<p>b: c</p>\n<hr>"},
	})
}

func TestTitleBehindProperties(t *testing.T) {
	doc, err := markdown.New().Render(t.Context(), []byte("---\ntags: a, A, b\n---\n\n%%c%%\n\n# Beds\n"), fakeLinks{})
	if err != nil || doc.Title != "Beds" || strings.Join(doc.Tags, " ") != "a b" {
		t.Errorf("title %q and tags %q, want Beds, a and b (%v)", doc.Title, doc.Tags, err)
	}
}

func TestWikilinksInTables(t *testing.T) {
	cell := func(text string) string {
		html := render(t, "| h |\n|---|\n| "+text+" |")
		_, html, _ = strings.Cut(html, "<td>")
		html, _, _ = strings.Cut(html, "</td>")
		return html
	}
	for text, want := range map[string]string{
		`[[Home\|the *start*]]`:         `<a href="/Home" class="wikilink">the *start*</a>`,
		`[[Home\|a\|b]]`:                `<a href="/Home" class="wikilink">a|b</a>`,
		`[[Home#Two words\|x]]`:         `<a href="/Home#two-words" class="wikilink">x</a>`,
		`![[net.png\|50]]`:              `<img src="/-/files/net.png?width=50" alt="net.png" width="50">`,
		`![[net.png\|a net\|50x20]]`:    `<img src="/-/files/net.png?width=50" alt="a net" width="50" height="20">`,
		`[[Home\|x]] \\ [[No page\|y]]`: `<a href="/Home" class="wikilink">x</a> \ <a href="/No%20page" class="wikilink missing">y</a>`,
	} {
		if got := cell(text); got != want {
			t.Errorf("%s: got\n%s\nwant\n%s", text, got, want)
		}
	}
	if got := render(t, "| [[Home\\|x]] |\n|---|"); !strings.Contains(got, `<th><a href="/Home" class="wikilink">x</a></th>`) {
		t.Errorf("in the head of a table: %s", got)
	}
}

func TestNamesWithHash(t *testing.T) {
	checkRender(t, []struct{ name, source, want string }{
		{"whole name", "[[C#]]", `<p><a href="/C%23" class="wikilink">C#</a></p>`},
		{"with a heading", "[[Issue #12#Part|x]]", `<p><a href="/Issue%20%2312#part" class="wikilink">x</a></p>`},
		{"a heading", "[[Home#12]]", `<p><a href="/Home#12" class="wikilink">Home#12</a></p>`},
		{"headings in a row", "[[Home#A#B c]]", `<p><a href="/Home#b-c" class="wikilink">Home#A#B c</a></p>`},
		{"missing", "[[F#]] [[New#a]]", `<p><a href="/F%23" class="wikilink missing">F#</a> <a href="/New#a" class="wikilink missing">New#a</a></p>`},
		{"escaped", "[x](a\\_b.md) [y](https://a.example/?b&amp;copy=1)", `<p><a href="/a_b" class="missing">x</a> <a href="https://a.example/?b&amp;copy=1" rel="nofollow noreferrer">y</a></p>`},
		{"markdown", "[x](C%23.md) [y](<Issue %2312.md#Part one>)", `<p><a href="/C%23">x</a> <a href="/Issue%20%2312#part-one">y</a></p>`},
	})
}

func TestOddNamesInWikilinks(t *testing.T) {
	checkRender(t, []struct{ name, source, want string }{
		{"encoded", "[[a%7Cb%5B1%5D]]", `<p><a href="/a%7Cb%5B1%5D" class="wikilink missing">a|b[1]</a></p>`},
		{"with a label", "[[a%7cb#Part|words]]", `<p><a href="/a%7Cb#part" class="wikilink missing">words</a></p>`},
		{"a file", "![[net%5B1%5D.png]]", `<p><a href="/-/files/?path=net%5B1%5D.png" class="missing">net[1].png</a></p>`},
		{"no code", "[[50%]] [[a%20b]]", `<p><a href="/50%25" class="wikilink missing">50%</a> <a href="/a%2520b" class="wikilink missing">a%20b</a></p>`},
	})
	for name, want := range map[string]string{"a|b": "a%7Cb", "50%": "50%", "[50%]": "%5B50%25%5D", "a%7Cb": "a%257Cb"} {
		if got := markdown.WikiTarget(name); got != want {
			t.Errorf("a wikilink to %q is written %q, not %q", name, got, want)
		}
	}
}

func TestBareAddresses(t *testing.T) {
	link := func(address, words string) string {
		return `<a href="` + address + `" rel="nofollow noreferrer">` + words + `</a>`
	}
	mail := func(address string) string { return `<a href="mailto:` + address + `">` + address + `</a>` }
	checkRender(t, []struct{ name, source, want string }{
		{"not ascii", "https://ru.example/wiki/Вики и", "<p>" + link("https://ru.example/wiki/%D0%92%D0%B8%D0%BA%D0%B8", "https://ru.example/wiki/Вики") + " и</p>"},
		{"host not ascii", "http://köln.example", "<p>" + link("http://k%C3%B6ln.example", "http://köln.example") + "</p>"},
		{"end of a sentence", "See https://a.example/b.", "<p>See " + link("https://a.example/b", "https://a.example/b") + ".</p>"},
		{"host at the end of a sentence", "https://a.example. www.a.example.", "<p>" + link("https://a.example", "https://a.example") + ". " + link("http://www.a.example", "www.a.example") + ".</p>"},
		{"balanced", "(https://a.example/b_(c))", "<p>(" + link("https://a.example/b_(c)", "https://a.example/b_(c)") + ")</p>"},
		{"entity", "https://a.example/?b=c&copy;", "<p>" + link("https://a.example/?b=c", "https://a.example/?b=c") + "©</p>"},
		{"entities", "https://a.example/?b&amp;c&d", "<p>" + link("https://a.example/?b&amp;c&amp;d", "https://a.example/?b&amp;c&amp;d") + "</p>"},
		{"up to <", "https://a.example/<b", "<p>" + link("https://a.example/", "https://a.example/") + "&lt;b</p>"},
		{"in emphasis", "**https://a.example/**", "<p><strong>" + link("https://a.example/", "https://a.example/") + "</strong></p>"},
		{"in quotes", `"https://a.example/"`, "<p>&#34;" + link("https://a.example/", "https://a.example/") + "&#34;</p>"},
		{"behind other letters", "见https://a.example/", "<p>见" + link("https://a.example/", "https://a.example/") + "</p>"},
		{"port", "http://localhost:8000/a", "<p>" + link("http://localhost:8000/a", "http://localhost:8000/a") + "</p>"},
		{"www", "(www.a.example/b)", "<p>(" + link("http://www.a.example/b", "www.a.example/b") + ")</p>"},
		{"mail", "to a.b-c_d@e.example.", "<p>to " + mail("a.b-c_d@e.example") + ".</p>"},
		{"mail with &", "a&b@e.example", "<p><a href=\"mailto:a&amp;b@e.example\">a&amp;b@e.example</a></p>"},
		{"in a list", "- https://a.example/ü", "<ul>\n<li>" + link("https://a.example/%C3%BC", "https://a.example/ü") + "</li>\n</ul>"},
		{"none", "http:// https://_.a_b www. xhttp://a.example a@b javascript://a.example", "<p>http:// https://_.a_b www. xhttp://a.example a@b javascript://a.example</p>"},
		{"in code", "`https://a.example/`", "<p><code>https://a.example/</code></p>"},
		{"in a link", "[https://a.example/](Home.md)", `<p><a href="/Home">https://a.example/</a></p>`},
	})
}

func TestPicturesAndLinksInHTML(t *testing.T) {
	checkRender(t, []struct{ name, source, want string }{
		{"width", `<img src="net.png" width="100">`, `<img src="/-/files/net.png?width=100" width="100">`},
		{"address on GitHub", `<img src="net.png?raw=true" align="right">`, `<img src="/-/files/net.png" align="right">`},
		{"in a line", `a <IMG SRC='net.png' alt="x"/> b`, `<p>a <img src="/-/files/net.png" alt="x"/> b</p>`},
		{"in the middle", "<p align=\"center\">\n  <img src=\"net.png\" width=\"50%\">\n</p>", "<p align=\"center\">\n  <img src=\"/-/files/net.png\" width=\"50%\">\n</p>"},
		{"picture", `<picture><source srcset="dark.png"><img src="net.png"></picture>`, `<p><img src="/-/files/net.png"></p>`},
		{"in a link", `<a href="Home.md"><img src="net.png"></a>`, `<p><a href="/Home"><img src="/-/files/net.png"></a></p>`},
		{"missing", `<img src="no.png" alt="a &amp; b">`, `<a href="/-/files/?path=no.png" class="missing">a &amp; b</a>`},
		{"elsewhere", `<img src="https://b.example/c.png">`, `<a href="https://b.example/c.png" class="external-image" rel="nofollow noreferrer">image</a>`},
		{"elsewhere in a link", `<a href="https://b.example/"><img src="https://b.example/c.png" alt="x"></a>`, `<p><a href="https://b.example/" rel="nofollow noreferrer">x</a></p>`},
		{"missing image in a link", `<a href="Home.md">![x](no.png)</a> ![y](no.png)`, `<p><a href="/Home">x</a> <a href="/-/files/?path=no.png" class="missing">y</a></p>`},
		{"link in a link", `<a href="Home.md">a [*b*](No.md) [[No page]]</a> [c](Home.md)`, `<p><a href="/Home">a <em>b</em> No page</a> <a href="/Home">c</a></p>`},
		{"in a link of Markdown", `[<img src="https://b.example/c.png" alt="x">](Home.md) <img src="no.png" alt="y">`, `<p><a href="/Home">x</a> <a href="/-/files/?path=no.png" class="missing">y</a></p>`},
		{"link in the words of a missing image", `![a [b](Home.md)](no.png)`, `<p><a href="/-/files/?path=no.png" class="missing">a b</a></p>`},
		{"links behind an open anchor", `<a name="top"> [x](Home.md)`, `<p><a id="top"> </a><a href="/Home">x</a></p>`},
		{"page", `<a href="No.md#Part">x</a>`, `<p><a href="/No#part" class="missing">x</a></p>`},
		{"address as words", `<a href="Home.md">https://b.example/</a>`, `<p><a href="/Home">https://b.example/</a></p>`},
		{"anchor by name", `<a name="Part"></a> [x](#Part)`, `<p><a id="Part"></a> <a href="#Part">x</a></p>`},
	})
}

func TestDirections(t *testing.T) {
	checkRender(t, []struct{ name, source, want string }{
		{"heading and text", "# كلمة\n\n1. متن\n\nEnglish.", "<h1 id=\"كلمة\" dir=\"rtl\">كلمة</h1>\n<ol dir=\"rtl\">\n<li>متن</li>\n</ol>\n<p>English.</p>"},
		{"first letter", "123 *שלום* abc\n\nabc שלום", "<p dir=\"rtl\">123 <em>שלום</em> abc</p>\n<p>abc שלום</p>"},
		{"quotation", "> שלום\n>\n> abc", "<blockquote dir=\"rtl\"><p>שלום</p>\n<p dir=\"ltr\">abc</p>\n</blockquote>"},
		{"table", "| שלום | b |\n|-|-|\n| c | שלום |", "<table dir=\"rtl\">\n<thead>\n<tr>\n<th>שלום</th>\n<th dir=\"ltr\">b</th>\n</tr>\n</thead>\n<tbody>\n<tr dir=\"ltr\">\n<td>c</td>\n<td dir=\"rtl\">שלום</td>\n</tr>\n</tbody>\n</table>"},
	})
}

func TestHighlights(t *testing.T) {
	checkRender(t, []struct{ name, source, want string }{
		{"words", "a ==b *c* [[Home]]== d", `<p>a <mark>b <em>c</em> <a href="/Home" class="wikilink">Home</a></mark> d</p>`},
		{"comparison", "a == b, c==d, e === f === g", "<p>a == b, c==d, e === f === g</p>"},
		{"in code", "`==a==`", "<p><code>==a==</code></p>"},
		{"heading", "a\n==", "<h1 id=\"a\">a</h1>"},
	})
}

func TestComments(t *testing.T) {
	checkRender(t, []struct{ name, source, want string }{
		{"in a line", "a %%b *c*%% d", "<p>a  d</p>"},
		{"over lines", "a %%b\nc%% d", "<p>a  d</p>"},
		{"alone", "a\n\n%%b%%\n\nc", "<p>a</p>\n<p>c</p>"},
		{"block", "a\n\n%%\n# b\n\n- c\n%%\n\nd", "<p>a</p>\n<p>d</p>"},
		{"text behind a block", "%% a\n\nb %% c", "<p>c</p>"},
		{"never closed", "a %% b\n\n%% c", "<p>a %% b</p>\n<p>%% c</p>"},
		{"in code", "`%%a%%`\n\n```\n%%b%%\n```", "<p><code>%%a%%</code></p>\n<pre><code>%%b%%\n</code></pre>"},
	})
}
