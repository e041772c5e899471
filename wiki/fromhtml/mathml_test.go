package fromhtml_test

import (
	"errors"
	"maps"
	"strings"
	"testing"

	"github.com/erwik/erwik/wiki/fromhtml"
	"github.com/erwik/erwik/wiki/markdown"
)

const square = "<math><msup><mi>x</mi><mn>2</mn></msup></math>"

// TestCopiedFormulasAndDiagrams has HTML as a browser copies it, without annotations and scripts.
func TestCopiedFormulasAndDiagrams(t *testing.T) {
	const (
		glyphs   = `<nobr><span class="math"><span class="mi">x</span><span class="mn">2</span></span></nobr>`
		picture  = `<img src="data:image/svg+xml,x" alt="Diagram: graph TD` + "\n" + `  A--&gt;B">`
		diagram  = "```mermaid\ngraph TD\n  A-->B\n```"
		leftOut  = `a \[formula left out] b`
		formulas = "controls, drawings, formulas and players"
		words    = "words in controls, drawings and formulas"
	)
	type counts = map[string]int
	for _, c := range []struct {
		name, html, want string
		dropped          counts
	}{
		{"KaTeX", `<span class="katex"><span class="katex-mathml">` + square + `</span><span class="katex-html">x2</span></span>`, "$x^2$", nil},
		{"MathJax 2", `<div class="MathJax_Display"><span class="MathJax" data-mathml="` + square + `">` + glyphs + `</span></div>`, "$$\nx^2\n$$", nil},
		{"MathJax 2 with its script", `<span class="MathJax" data-mathml="` + square + `">` + glyphs + `</span><script type="math/tex">\sq x</script>`, `$\sq x$`, nil},
		{"MathJax 3", `a <mjx-container><mjx-math></mjx-math><mjx-assistive-mml>` + square + `</mjx-assistive-mml></mjx-container> b`, "a $x^2$ b", nil},
		{"prefix", `<m:math display="block"><m:mi>x</m:mi></m:math>`, "$$\nx\n$$", nil},
		{"not closed", "<p><math><mi>x</mi><p>b", "$x$\n\nb", nil},
		{"two in a container", `<div class="equation-container">` + square + " or " + square + "</div>", "$x^2$ or $x^2$", nil},
		{"in code", "<pre>a " + square + "</pre>", "```\na x^2\n```", nil},
		{"unknown element", "<math><mstack><mn>1</mn><mn>2</mn></mstack></math>", `$1\;2$`, counts{"forms of parts of formulas": 1}},
		{"drawing of KaTeX", `a <span class="katex"><span class="katex-html">x2</span></span> b`, leftOut, counts{formulas: 1, words: 1}},
		{"drawing of MathJax 2", `a <span class="MathJax">` + glyphs + `</span> b`, leftOut, counts{formulas: 1, words: 2}},
		{"drawing of MathJax 3", `a <mjx-container jax="SVG"><svg><path/></svg></mjx-container> b`, leftOut, counts{formulas: 1}},
		{"drawing on its own line", `a<mjx-container display="true"></mjx-container>b`, "a\n\n\\[formula left out]\n\nb", counts{formulas: 1}},
		{"own formula", `a <span class="formula" data-tex="\sq x">` + square + `</span> b`, `a $\sq x$ b`, nil},
		{"own display", `<p>a <span class="formula alone" data-tex="x\\` + "\n" + `y">` + square + `</span> b`, "a\n\n$$\nx\\\\\ny\n$$\n\nb", nil},
		{"own diagram", `<div class="diagram" data-mermaid="pie">` + picture + picture + `</div>`, "```mermaid\npie\n```", nil},
		{"its pictures", `<div class="diagram">` + picture + picture + `</div>`, diagram, nil},
		{"one picture", picture, diagram, nil},
		{"another picture", `<img src="https://example.org/a.png" alt="Diagram: a net">`, "![Diagram: a net](https://example.org/a.png)", nil},
		{"lost line breaks", `<div class="mermaid" style="color: red">graph LR C--&gt;D</div>`,
			"```mermaid\ngraph LR C-->D\n%% The browser copied this diagram without its line breaks. Put them back.\n```", counts{"line breaks of diagrams": 1}},
		{"no need for line breaks", `<div class="mermaid" style="color: red">graph LR; C--&gt;D</div>`, "```mermaid\ngraph LR; C-->D\n```", nil},
	} {
		d, err := fromhtml.Paste([]byte(c.html))
		if err != nil {
			t.Fatal(err)
		}
		got, err := d.Markdown(names)
		if err != nil || got != c.want+"\n" || !maps.Equal(d.Dropped, c.dropped) {
			t.Errorf("%s: %v, %v\n got %q\nwant %q", c.name, err, d.Dropped, got, c.want+"\n")
		}
	}
}

func TestTextStaysInItsFormula(t *testing.T) {
	const formula = "<math><mo>|</mo><mtext>$5 | 5% `*a*` &lt;b&gt; \\</mtext></math>"
	for _, source := range []string{"a " + formula + " b", "<table><tr><th>a<th>b<tr><td>" + formula + "<td>c</table>"} {
		text, err := paste(source)
		if err != nil {
			t.Fatal(err)
		}
		rendered, err := markdown.New().Render(t.Context(), []byte(text), anyPage{})
		if err != nil {
			t.Fatal(err)
		}
		shown := string(rendered.Whole())
		_, inside, _ := strings.Cut(shown, `<span class="math">`)
		if !strings.Contains(inside, `\text{\$5 \textbar{} 5\% \char96{}*a*\char96{} &lt;b&gt; \textbackslash{}}$</span>`) {
			t.Errorf("%q shows %q", text, shown)
		}
	}
}

func TestFormulasMayNotOutgrowAPage(t *testing.T) {
	long := "<math><mtext>" + strings.Repeat(`\`, 3000) + "</mtext></math>"
	_, err := fromhtml.Paste([]byte(strings.Repeat(long, 100)))
	if !errors.Is(err, fromhtml.ErrTooLarge) {
		t.Error(err)
	}
}
