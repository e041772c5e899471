package fromhtml_test

import (
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/erwik/erwik/internal/lib/testsize"
	"github.com/erwik/erwik/internal/lib/textfile"
	"github.com/erwik/erwik/internal/lib/timing"
	"github.com/erwik/erwik/wiki/fromhtml"
)

// names knows a page and a picture.
func names(address string) (string, bool) {
	name, ok := map[string]string{"Install_1.html": "Install the client", "p.html": "Team/Plan", "net.png": "-/files/a b/net.png", "m.pdf": "-/files/m.pdf"}[address]
	return name, ok
}

func paste(source string) (string, error) {
	d, err := fromhtml.Paste([]byte(source))
	if err != nil {
		return "", err
	}
	return d.Markdown(names)
}

func wordItem(list, marker, words string) string {
	return `<p class=MsoListParagraph style='mso-list:` + list + ` lfo1'><![if !supportLists]><span style='font-family:Symbol'>` +
		`<span style='mso-list:Ignore'>` + marker + `<span>&nbsp;&nbsp; </span></span></span><![endif]>` + words + `<o:p></o:p></p>`
}

func TestMarkdown(t *testing.T) {
	for _, tt := range []struct{ name, html, want string }{
		{"paragraphs", "<p>One\n two</p><p>Three<br>four", "One two\n\nThree  \nfour"},
		{"headings", "<h1>A</h1><h2>B <em>c</em></h2>x", "# A\n\n## B *c*\n\nx"},
		{"marks", "<b>a</b> <i>b</i> <del>c</del> <code>d</code>", "**a** *b* ~~c~~ `d`"},
		{"styles of Google Docs", `<b style="font-weight:normal;"><span style="font-weight:700">a</span><span style="font-weight:400"> b </span><span style="font-style:italic">c</span></b>`, "**a** b *c*"},
		{"lists", "<ul><li>a<ul><li>b</ul><li>c</ul><ol><li>d<li>e</ol>", "- a\n  - b\n- c\n\n1. d\n2. e"},
		{"tasks", `<ul><li><input type="checkbox" checked> a<li><input type=checkbox> b</ul><ul class="inline-task-list"><li class="checked">c</li></ul>`, "- [x] a\n- [ ] b\n\n- [x] c"},
		{
			"lists of Word", wordItem("l0 level1", "·", "a") + wordItem("l0 level2", "o", "<b>b</b>") + wordItem("l0 level1", "·", "c") +
				"<p>x</p>" + wordItem("l1 level1", "3.", "d") + "\n" + wordItem("l1 level2", "a)", "e"),
			"- a\n  - **b**\n- c\n\nx\n\n3. d\n\n   a) e",
		},
		{"task of Google Docs", `<ul><li role="checkbox" aria-checked="true"><img src="data:," aria-roledescription="checkbox"><p>a</p></ul>`, "- [x] a"},
		{"quotation", "<blockquote><p>a</p><p>b</p></blockquote>", "> a\n>\n> b"},
		{"code", `<pre><code class="language-go">if a &lt; b {` + "\n\n" + `	*p = "&amp;"` + "\n}</code></pre>", "```go\nif a < b {\n\n\t*p = \"&\"\n}\n```"},
		{"code of Confluence", `<pre class="syntaxhighlighter-pre" data-syntaxhighlighter-params="brush: java; gutter: false">int i;</pre>`, "```java\nint i;\n```"},
		{"panel of Confluence", `<div class="confluence-information-macro confluence-information-macro-note"><p class="title">Mind</p><span class="aui-icon"></span><div class="confluence-information-macro-body"><p>the gap</p></div></div>`, "> [!warning] Mind\n>\n> the gap"},
		{"table", "<table><tr><th>a<th>b<tr><td>1<td>x | y</table>", "| a | b |\n|---|---|\n| 1 | x \\| y |"},
		{"table without a head", "<table><tr><td>a<td>b<tr><td>1<td>2</table>", "| a | b |\n|---|---|\n| 1 | 2 |"},
		{"blocks in cells", "<table><tr><th>a<th>b<tr><td><p>1</p><p><b>2</b></p><td><ul><li>x<li>y</ul><pre>p\nq</pre></table>", "| a | b |\n|---|---|\n| 1<br>**2** | • x<br>• y<br>`p`<br>`q` |"},
		{"table for the layout", "<table><tr><td>menu<td><table><tr><td>a<td>b<tr><td>1<td>2</table></table>", "menu\n\n| a | b |\n|---|---|\n| 1 | 2 |"},
		{
			"infobox", "<table><tr><td>Flags<td><table><tr><td>a<td>b</table><tr><td>Language<td><tr><td>Capital<td>Tirana</table>",
			"| Flags | a · b |\n|---|---|\n| Language |  |\n| Capital | Tirana |",
		},
		{"table in a cell", "<table><tr><th>a<th>b<tr><td>x<td>y<table><tr><td>1<td>2<tr><td>3<td>4</table></table>", "| a | b |\n|---|---|\n| x | y<br>1 · 2<br>3 · 4 |"},
		{"spans", `<table><tr><th colspan="2">a<tr><td rowspan=2>1<td>2<tr><td>3</table>`, "<table>\n<tr>\n<th colspan=\"2\">a</th>\n</tr>\n<tr>\n<td rowspan=\"2\">1</td>\n<td>2</td>\n</tr>\n<tr>\n<td>3</td>\n</tr>\n</table>"},
		{"exponents", `10<sup>6</sup> H<sub>2</sub>O 2<span style="vertical-align:super">8</span> <code>2<sup>n</sup></code>`, "10<sup>6</sup> H<sub>2</sub>O 2<sup>8</sup> `2^(n)`"},
		{"strike-through", `<style>.c1{text-decoration:line-through}</style><span class="c1">a</span><p style="text-decoration: line-through">b</p><s><ul><li>c</ul></s>`, "~~a~~\n\n~~b~~\n\n- ~~c~~"},
		{"bold before a word", "<b>Note:</b>oars, <b>Note:</b> oars", "<strong>Note:</strong>oars, **Note:** oars"},
		{"bar in code in a cell", "<table><tr><th>a<th>b<tr><td><pre>ls | sort</pre><td>c</table>", "| a | b |\n|---|---|\n| `ls \\| sort` | c |"},
		{"tasks of other editors", `<ul><li><div class="checkbox checkbox-on"></div> a<li><div class="checkbox checkbox-off"></div> b<li aria-checked="true"><p>c</ul>`, "- [x] a\n- [ ] b\n- [x] c"},
		{"code in a quotation", "<blockquote><pre>a\nb</pre></blockquote>", "> ```\n> a\n> b\n> ```"},
		{"adjacent code", "<s><code>a</code></s><s><kbd>b</kbd> c</s>", "~~`a`<!-- -->`b` c~~"},
		{"struck task", `<ul><li style="text-decoration:line-through"><input type=checkbox checked>a</ul>`, "- [x] ~~a~~"},
		{"dollars", "<p>$HOME</p>$a*$", "$HOME\n\n\\$a\\*$"},
		{"frame", `<iframe src="https://example.org/v" title="Film"></iframe><a href="tel:+123">call</a>`, "[Film](https://example.org/v)\n\n[call](tel:+123)"},
		{"links to pages", `See <a href="Install_1.html">the <span>client</span></a>, <a href="Install_1.html">Install the client</a> and <a href="p.html"><b>plan</b></a>.`, "See [[Install the client|the client]], [[Install the client]] and [**plan**](/Team/Plan)."},
		{"link in a table", `<table><tr><th>a<th>b<tr><td><a href="p.html">plan</a><td></table>`, "| a | b |\n|---|---|\n| [[Team/Plan\\|plan]] |  |"},
		{"files", `<img src="net.png" alt="net.png" width=5> <a href="m.pdf">Manual</a>`, "![net](/a%20b/net.png) [Manual](/m.pdf)"},
		{"links elsewhere", `<a href="https://example.org/a?b=c&amp;d">x</a> <a href="mailto:ann@example.org">Ann</a>`, "[x](https://example.org/a?b=c&d) [Ann](mailto:ann@example.org)"},
		{"links to nowhere", `<a href="javascript:alert(1)">a</a> <a href="/b">b</a> <a href="#c">c</a> <a name=x>d</a> <a href="file:///e">e</a> <img src="data:image/png;base64,AA"> <a href="java&#10;script:f()">f</a>`, "a b c d e f"},
		{"characters", "File &gt; Save, a &lt; b, &lt;b&gt;, R&amp;D, 2*3, [1], #tag C# 100%% a==b", "File > Save, a < b, \\<b>, R&D, 2\\*3, \\[1], \\#tag C# 100\\%% a\\==b"},
		{"begins of lines", "<p>&gt; a</p><p>1. b</p><p># c</p><p>- d</p><p>---</p>", "\\> a\n\n1\\. b\n\n\\# c\n\n\\- d\n\n\\---"},
		{"no text", "<meta charset=utf-8><style>p{}</style><script>a<b</script><svg><title>t</title></svg><!-- c -->", ""},
		{"WebKit", `<p>at<span class="Apple-converted-space">&nbsp;</span><b>4&nbsp;bar</b></p>`, "at **4\u00a0bar**"},
		{"Word", "<html xmlns:o='x'><body><!--StartFragment--><p class=MsoNormal>a<o:p></o:p></p><p>b<o:p>&nbsp;</o:p></p><!--EndFragment--></body></html>", "a\n\nb"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			got, err := paste(tt.html)
			if err != nil {
				t.Fatal(err)
			}
			if strings.TrimSuffix(got, "\n") != tt.want {
				t.Errorf("got\n%s\nwant\n%s", got, tt.want)
			}
		})
	}
}

// TestHostile: no HTML takes long. If it is accepted, the text stays.
//
//suite:timing
func TestHostile(t *testing.T) {
	large := []int{fromhtml.MaxHTML/4 - 1000, fromhtml.MaxHTML - 1000}
	for _, size := range testsize.Pick(t, []int{10_000}, large) {
		testHostile(t, size)
	}
}

func testHostile(t *testing.T, size int) {
	fill := func(s string) string { return strings.Repeat(s, size/len(s)) }
	for name, source := range map[string]string{
		"a million elements": strings.Repeat("<b>", 1_000_000) + "x", "nested div": fill("<div>") + "x", "div and text": fill("<div>x"), "lists": fill("<ul><li>x"), "lists and lines": strings.Repeat("<ul><li>", 12) + fill("x<br>"),
		"quotations": strings.Repeat("<blockquote>", 100) + fill("<br>x"), "formatting": fill("<p><b><i><s><u>x"), "links": fill(`<a href="https://x.y">x`),
		"brackets": fill("["), "images": fill("!["), "stars": fill("*a"), "lone stars": fill("* "), "underscores": fill("_"), "dashes": fill("-"), "dashes and spaces": fill("- "),
		"equals": fill("="), "backticks": fill("`"), "tildes": fill("~"), "hashes": fill("#"), "hashes and spaces": fill("# "), "angles": fill("&gt;"), "angles in code": "<code>" + fill("&lt;"),
		"spans": fill("a<span>b</span>"), "styled": fill(`<span style="font-weight:700">b</span>`), "comments": fill("a<!-- -->"), "code": fill("<code>`</code>"), "bold code": fill("<b><code>x</code></b>"),
		"wide": "<table><tr>" + strings.Repeat("<td>", 100_000) + fill("<tr><td>x"), "tables": fill("<table><tr><td>x"), "cells": "<table>" + fill("<tr><td>x<td>y"),
		"colspan": "<table><tr>" + fill(`<td colspan=99 rowspan=99>x`), "rowspan": "<table>" + fill(`<tr><td rowspan=1000000000 colspan=1000000000>x`),
		"breaks": fill("<br>"), "breaks in bold": "<b>" + fill("<br>x"), "blank lines in code": "<pre>" + fill("\n"), "list and code": strings.Repeat("<ul><li>", 12) + "<pre>" + fill("\nx"),
		"paragraphs": fill("<p>x"), "headings": fill("<h1>x"), "end tags": fill("</div>"), "attributes": "<a " + fill("a=b ") + ">x", "numbers": fill("1. "), "spaces": fill("&nbsp;"), "pluses": fill("+ "),
	} {
		t.Run(name, func(t *testing.T) {
			start := time.Now()
			text, err := paste(source)
			timing.Target(t, "conversion", time.Since(start), 5*time.Second)
			if err != nil && !errors.Is(err, fromhtml.ErrTooLarge) {
				t.Error(err)
			}
			if err == nil && strings.Contains(source, "x") && !strings.Contains(text, "x") {
				t.Error("the text is lost")
			}
		})
	}
}

// export is a page as Confluence exports it.
const export = `<!DOCTYPE html><html><head><title>Office IT : Install the client</title><link rel="stylesheet" href="styles/site.css"></head>
<body class="theme-default"><div id="page"><div id="main" class="aui-page-panel">
<div id="main-header"><div id="breadcrumb-section"><ol id="breadcrumbs"><li class="first"><span><a href="index.html">Office IT</a></span></li></ol></div>
<h1 id="title-heading" class="pagetitle"><span id="title-text">Office IT : Install the client</span></h1></div>
<div id="content" class="view"><div class="page-metadata">Created by <span class='author'>Ann</span>, last modified on Mar 3, 2020</div>
<div id="main-content" class="wiki-content group"><div class="toc-macro"><ul><li><a href="#Client-Windows">Windows</a></li></ul></div>
<h2 id="Client-Windows">Windows</h2><p>See <a href="#Client-Windows">above</a>.</p></div>
<div class="pageSection group"><div class="pageSectionHeader"><h2 id="attachments" class="pageSectionTitle">Attachments:</h2></div>
<div class="greybox" align="left"><img src="images/icons/bullet_blue.gif" alt=""/> <a href="m.pdf">Manual.pdf</a> (application/pdf)<br/></div></div>
</div></div><div id="footer" role="contentinfo"><section class="footer-body"><p>Document generated by Confluence</p></section></div></div></body></html>`

func TestRead(t *testing.T) {
	for _, tt := range []struct{ name, html, title, want string }{
		{"Confluence", export, "Install the client", "## Windows\n\nSee [[#Windows|above]].\n\n## Attachments\n\n- [Manual.pdf](/m.pdf)\n"},
		{"start of an export", `<title>IT (Office IT)</title><div id="content"><div id="main-content" class="pageSection"><p>Key: IT</p></div><div class="pageSection"><h2>Available Pages:</h2><ul><li><a href="Install_1.html">Install the client</a></ul></div></div>`,
			"IT (Office IT)", "Key: IT\n\n## Available Pages:\n\n- [[Install the client]]\n"},
		{"web site", `<title>Part 1 : Ropes</title><body><nav>menu</nav><header>top</header><main><h1>Ropes</h1><p>Text</p><footer>f</footer></main><footer>foot</footer>`, "Part 1 : Ropes", "# Ropes\n\nText\n"},
		{"name of the site", "<title>Ropes | Climbing club</title><h1>Ropes</h1>Text", "Ropes", "# Ropes\n\nText\n"},
		{"Windows-1252", "<meta http-equiv=Content-Type content='text/html; charset=ISO-8859-1'><h1>Gr\xfcn</h1>", "Grün", "# Grün\n"},
		{"declared as in XML", "<?xml version='1.0' encoding='windows-1251'?><p>\xcc\xee\xf1\xea\xe2\xe0", "", "Москва\n"},
		{"converted to UTF-8", "<meta charset=windows-1252><p>Grün", "", "Grün\n"},
		{"UTF-16", "\xff\xfeG\x00\xf6\x00", "", "Gö\n"},
		{"ISO-2022-JP", "<meta charset=ISO-2022-JP><p>\x1b$B$\"\x1b(B", "", "あ\n"},
		{"an old declaration in a comment", "<!-- <meta charset=gbk> --><meta charset=windows-1252><p>Gr\xf6\xdfe", "", "Größe\n"},
		{"behind an empty comment", "<!--><meta charset=windows-1252><!-- a --><p>Gr\xf6\xdfe", "", "Größe\n"},
		{"Shift JIS", "<meta charset=shift_jis><p>\x82\xa0", "", "あ\n"},
		{"old page", "<h1>Ropes</h1>Text<hr>More<script>f()</script>", "Ropes", "# Ropes\n\nText\n\n* * *\n\nMore\n"},
		{"several articles", "<body><article>a</article><article>b</article>", "", "a\n\nb\n"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			d, err := fromhtml.Read([]byte(tt.html))
			if err != nil {
				t.Fatal(err)
			}
			got, err := d.Markdown(names)
			if err != nil || got != tt.want || d.Title != tt.title {
				t.Errorf("%v: %q\n%s\nwant %q\n%s", err, d.Title, got, tt.title, tt.want)
			}
		})
	}
	d, err := fromhtml.Read([]byte(export))
	for _, source := range []string{"<!-- <meta charset=gbk> -->Gr\xf6\xdfe", "<meta charset=utf-8>\x82\xa0", "<p>\xcc\xee\xf1\xea\xe2\xe0", "<p>Write charset=koi8-r. Gr\xfcn"} {
		if _, err := fromhtml.Read([]byte(source)); !errors.Is(err, textfile.ErrNotUTF8) {
			t.Errorf("%q: got %v, want %v", source, err, textfile.ErrNotUTF8)
		}
	}
	if err != nil || !slices.Contains(d.Layout, "styles/site.css") || !slices.Contains(d.Layout, "images/icons/bullet_blue.gif") || !slices.Contains(d.Links, "m.pdf") {
		t.Errorf("%v: links %q, layout %q", err, d.Links, d.Layout)
	}
}

// FuzzPaste: no HTML breaks the converter, and no link leads to a script.
func FuzzPaste(f *testing.F) {
	for _, seed := range []string{
		export, "<h1>C#</h1><h2>#</h2>", "<table><tr><th colspan=2>a<td><pre>x\n</table>", `<a href="p.html"><b>x</b></a><a href="JavaScript:f()">y</a>`,
		"<ul><li><input type=checkbox><ol><li><blockquote>x<br><br>", "<b><i><a><code></code></a></i></b>", "<dl><dt>a<dd>b</dl><hr><img src=net.png>",
		"<math><msup><mi>x</mi><mtext>$|</mtext></msup></math><mjx-container><mjx-math><mjx-mi>y<p>z",
	} {
		f.Add(seed)
	}
	f.Fuzz(func(t *testing.T, source string) {
		text, err := paste(source)
		if err != nil && !errors.Is(err, fromhtml.ErrTooLarge) {
			t.Fatal(err)
		}
		if strings.Contains(strings.ToLower(text), "](javascript:") {
			t.Errorf("%q", text)
		}
		if d, err := fromhtml.Read([]byte(source)); err == nil {
			if _, err := d.Markdown(names); err != nil && !errors.Is(err, fromhtml.ErrTooLarge) {
				t.Fatal(err)
			}
		}
	})
}

func TestBylineDates(t *testing.T) {
	for written, want := range map[string]string{"Mar 3, 2020": "2020-03-03", "04.02.2015": "2015-02-04", "2015-02-04": "2015-02-04", "01/02/2024": "0001-01-01"} {
		d, err := fromhtml.Read([]byte(strings.Replace(export, "Mar 3, 2020", written, 1)))
		if err != nil || d.Modified.Format(time.DateOnly) != want || d.Author != "Ann" || !strings.HasSuffix(d.Byline, written) {
			t.Errorf("%s: %+v, %v", written, d, err)
		}
	}
}

func TestHeadingOfMediaWiki(t *testing.T) {
	d, err := fromhtml.Read([]byte(`<title>T</title><h2>Uses<span class="mw-editsection">[<a href="/e">edit</a>]</span></h2>`))
	if err != nil {
		t.Fatal(err)
	}
	got, err := d.Markdown(names)
	if err != nil || got != "## Uses\n" {
		t.Errorf("got %q, %v", got, err)
	}
}

func TestCopiedMention(t *testing.T) {
	got, err := paste(`<p>do <span class="mention" title="@li" style="font-weight: 600"><span style="font-size: 0px">@li</span></span> now</p>`)
	if err != nil || strings.TrimSpace(got) != "do @li now" {
		t.Errorf("%q, %v", got, err)
	}
}
