package fromhtml_test

import (
	"strings"
	"testing"

	"github.com/erwik/erwik/wiki/fromhtml"
)

func katex(tex string) string {
	return `<span class="katex"><span class="katex-mathml"><math><semantics><mn>10</mn>` +
		`<annotation encoding="application/x-tex">` + tex + `</annotation></semantics></math></span>` +
		`<span class="katex-html" aria-hidden="true"><span>10</span><span>3</span></span></span>`
}

func display(tex string) string { return `<span class="katex-display">` + katex(tex) + `</span>` }

func TestFormulasAndDiagrams(t *testing.T) {
	const mathJax = `<script src="https://example.org/mathjax.js"></script>`
	for _, c := range []struct{ name, html, want string }{
		{"KaTeX", "<p>It is " + katex(`a_1 * b_2 &lt; \{c\}`) + " a year.", `It is $a_1 * b_2 < \{c\}$ a year.`},
		{"lines", "<p>So" + display("a % why\n\n= 5\\% b") + "holds.", "So\n\n$$\na\n= 5\\% b\n$$\n\nholds."},
		{"in a list", "<ul><li><b>x" + display("a\n-b") + "</b></ul>", "- **x**\n\n  $$\n  a\n  -b\n  $$"},
		{"in a table", "<table><tr><th>a<th>b<tr><td>" + display(`|x|\|`) + "<td>c</table>", "| a | b |\n|---|---|\n| $$\\vert x\\vert \\Vert$$ | c |"},
		{"beside digits", "2" + katex("x") + "3 H" + katex("_2") + "O", "2<!-- -->$x$<!-- -->3 H$_2$O"},
		{"beside a price", "$5 or " + katex("x"), `\$5 or $x$`},
		{"Wikipedia", `<span class="mwe-math-element"><span style="display:none"><math alttext="{\displaystyle E=mc^{2}}"><mi>E</mi></math></span>` +
			`<img class="mwe-math-fallback-image-inline" src="https://example.org/e.svg" alt="{\displaystyle E=mc^{2}}"></span>`, "$E=mc^{2}$"},
		{"picture", `<img class="latex" src="https://example.org/e.png" alt="x^2">`, "$x^2$"},
		{"MathML", `<math display="block"><semantics><mi>x</mi><annotation encoding="TeX">x</annotation></semantics></math>`, "$$\nx\n$$"},
		{"MathJax 2", `a <span class="MathJax_Preview"></span><span class="MathJax"><span>x2</span><math><mi>x</mi></math></span>` +
			`<script type="math/tex">x^2<y</script> b<script type="math/tex; mode=display">z</script>`, "a $x^2<y$ b\n\n$$\nz\n$$"},
		{"pandoc and Sphinx", `<span class="math inline">\(x_1\)</span><div class="math notranslate">` + "\n" + `\[y\]</div>`, "$x_1$\n\n$$\ny\n$$"},
		{"text for MathJax", mathJax + `<p>\(x_1\) costs $5 and $6 <code>\(y\)</code>`, "$x_1$ costs \\$5 and $6 `\\(y\\)`"},
		{"dollars for MathJax", `<script>MathJax = {tex: {inlineMath: [['$', '$']]}}</script><p>$x_1$`, "$x_1$"},
		{"text without MathJax", `<p>\(x\)`, `\\(x\\)`},
		{"Mermaid", "<pre class=\"mermaid\">\n  graph TD\n    A[a<br>b] --> B\n</pre>", "```mermaid\ngraph TD\n  A[a<br>b] --> B\n```"},
		{"Mermaid in a div", `<div class="mermaid">pie</div>`, "```mermaid\npie\n```"},
		{"toggle", "<details open><summary>More <b>words</b></summary><p>a</details>", "> [!note]+ More **words**\n>\n> a"},
	} {
		got, err := paste(c.html)
		if err != nil || got != c.want+"\n" {
			t.Errorf("%s: %v\n got %q\nwant %q", c.name, err, got, c.want+"\n")
		}
	}
}

func TestCopiesOfFormulasDoNotCount(t *testing.T) {
	long := strings.Replace(katex("x"), "<span>3</span>", strings.Repeat("<span>3</span>", 100), 1)
	got, err := paste(strings.Repeat("<p>"+long, 1000))
	if err != nil || strings.Count(got, "$x$") != 1000 {
		t.Errorf("%.100q, %v", got, err)
	}
}

func TestNotion(t *testing.T) {
	for _, c := range []struct{ name, html, want string }{
		{"callout", `<figure class="callout"><div style="font-size:1.5em"><span class="icon">💡</span></div><div>Ask.</div></figure>`, "> [!tip] 💡\n>\n> Ask."},
		{"callout with a picture", `<figure class="callout"><div style="font-size:1.5em"><img class="icon" src="https://example.org/i.svg"></div><div>Ask.</div></figure>`, "> [!note]\n>\n> Ask."},
		{"toggle", `<ul class="toggle"><li><details open=""><summary>Why</summary><p>So.</p></details></li></ul>`, "> [!note]- Why\n>\n> So."},
		{"lists", `<div style="display:contents"><ol class="numbered-list" start="1"><li>a</li></ol></div>` +
			`<div style="display:contents"><ol class="numbered-list" start="2"><li>b</li></ol></div>`, "1. a\n2. b"},
		{"contents", `<nav class="table_of_contents"><div class="table_of_contents-item table_of_contents-indent-0"><a href="#1">A</a></div>` +
			`<div class="table_of_contents-item table_of_contents-indent-1"><a href="#2">B</a></div></nav><h2 id="1">A</h2><h3 id="2">B</h3>`,
			"- [[#A|A]]\n  - [[#B|B]]\n\n## A\n\n### B"},
		{"properties", `<table class="properties"><tbody><tr><th><span class="icon property-icon"><svg></svg></span>Tags</th>` +
			`<td><span class="selected-value">a</span><span class="selected-value">b</span></td></tr></tbody></table>`, "- **Tags:** a, b"},
		{"bookmark", `<figure><a class="bookmark source" href="https://example.org/"><div class="bookmark-title">Cells</div>` +
			`<div class="bookmark-description">All of them</div><img src="https://example.org/i.png"></a></figure>`, "[Cells](https://example.org/): All of them"},
		{"headings", `<h1 class="page-title">T</h1><h1>A</h1><h2>B</h2>`, "# T\n\n## A\n\n### B"},
		{"equation", `<figure class="equation"><div class="equation-container">` + display("x") + `</div></figure>`, "$$\nx\n$$"},
		{"diagram", `<pre class="code"><code class="language-Mermaid">pie</code></pre>`, "```mermaid\npie\n```"},
	} {
		d, err := fromhtml.Read([]byte(`<article class="page sans"><div class="page-body">` + c.html))
		if err != nil {
			t.Fatal(err)
		}
		got, err := d.Markdown(names)
		if err != nil || got != c.want+"\n" || len(d.Dropped) > 0 {
			t.Errorf("%s: %v, %v\n got %q\nwant %q", c.name, err, d.Dropped, got, c.want+"\n")
		}
	}
}
