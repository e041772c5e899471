package markdown_test

import (
	"html"
	"regexp"
	"slices"
	"strings"
	"testing"
)

var formulaElement = regexp.MustCompile(`(?s)<span class="math">(.*?)</span>|<code class="language-math">(.*?)</code>`)

// formulas returns the sources of the formulas of a text, each on one line, and the HTML around them.
func formulas(t *testing.T, source string) (found []string, around string) {
	t.Helper()
	page := render(t, source)
	for _, match := range formulaElement.FindAllStringSubmatch(page, -1) {
		found = append(found, strings.Join(strings.Fields(html.UnescapeString(match[1]+match[2])), " "))
	}
	return found, formulaElement.ReplaceAllString(page, "F")
}

func TestFormulasOfSeveralLines(t *testing.T) {
	const sum = `$$\begin{aligned} y &= a \\ - b = > c \end{aligned}$$`
	lines := []string{`$$\begin{aligned}`, `    y &= a \\`, "- b", "=", "", "> c", `\end{aligned}$$`}
	within := func(prefix string) string { return prefix + strings.Join(lines, "\n"+prefix) + "\n" }
	for _, tt := range []struct{ name, source, around string }{
		{"alone", within(""), "<p>F</p>"},
		{"paragraph", "So\n" + within("") + "holds.", "<p>So\nF\nholds.</p>"},
		{"after words", "So " + within("") + "\n# Next", "<p>So F</p>\n<h1 id=\"next\">Next</h1>"},
		{"item", "- So\n" + within("  ") + "- next", "<ul>\n<li>So\nF</li>\n<li>next</li>\n</ul>"},
		{"item, not indented", "- So\n" + within("") + "- next", "<ul>\n<li>So\nF</li>\n<li>next</li>\n</ul>"},
		{"quotation", "> So\n" + within("> "), "<blockquote>\n<p>So\nF</p>\n</blockquote>"},
		{"callout", "> [!note] Sum\n" + within("> "), "<div class=\"callout\"><b>Sum</b>\n<p>F</p>\n</div>"},
		{"admonition", "!!! note\n" + within("    "), "<div class=\"callout\"><b>Note</b>\n<p>F</p>\n</div>"},
		{"fenced box", "``` ad-note\ntitle: Sum\n" + within("") + "```", "<div class=\"callout\"><b>Sum</b>\n<p>F</p>\n</div>"},
	} {
		found, around := formulas(t, tt.source)
		if !slices.Equal(found, []string{sum}) || around != tt.around {
			t.Errorf("%s: %q in\n%s", tt.name, found, around)
		}
	}
}

func TestWhatIsAFormula(t *testing.T) {
	for source, want := range map[string][]string{
		"H$_2$O and 10$^{-3}$":                             {"$_2$", "$^{-3}$"},
		`3$\times$4, $^{14}$C`:                             {`$\times$`, "$^{14}$"},
		`$f = \$10 + x$`:                                   {`$f = \$10 + x$`},
		`$ \frac a b $`:                                    {`$ \frac a b $`},
		`$x \text{ if $y$ is odd}$`:                        {`$x \text{ if $y$ is odd}$`},
		"the $n$th and $ij$th, $a$$b$":                     {"$n$", "$ij$", "$a$", "$b$"},
		"设$n$为$速度$":                                        {"$n$", "$速度$"},
		"$$speed = distance / time$$, $$ a + b $$":         {"$$speed = distance / time$$", "$$ a + b $$"},
		"$$\na\n\n=\n$$ so $$\nb^2\n- c\n$$":               {"$$ a = $$", "$$ b^2 - c $$"},
		"$$\nE\n\n= m\n$$":                                 {"E = m"},
		"cheap ($$), so\n$$\nx^2\n=\n$$":                   {"$$ x^2 = $$"},
		`\(x^2\), \[\pi r\], \( n \), \(a = b\)`:           {`\(x^2\)`, `\[\pi r\]`, `\( n \)`, `\(a = b\)`},
		`\(n\) of \(\alpha\)`:                              {`\(n\)`, `\(\alpha\)`},
		"So\n\\[\na \\\\[2mm]\n- b\n\\]":                   {`\[ a \\[2mm] - b \]`},
		"$\\text{`}a$ and $`b`$":                           {"$\\text{`}a$", "$`b`$"},
		"$\\begin{align}\n  a \\text{ $b$}\n\\end{align}$": {`$\begin{align} a \text{ $b$} \end{align}$`},
		"$\\alpha is open\nand $x$":                        {"$x$"},
		`\[ $\binom n 2$ \]`:                               {`$\binom n 2$`},
		`\(f(x)\), \(x + y\)`:                              {`\(f(x)\)`, `\(x + y\)`},
		`\(x\) and \(x^2\)`:                                {`\(x\)`, `\(x^2\)`},
		"So $E_{x\n\\sim P} [\\log q]$;":                   {`$E_{x \sim P} [\log q]$`},
		"$5 for one, in\nC:\\Users or 6$":                  nil,
		`Pay $10 (US$). find . \( -name a_b -o -name c \)`: nil,
		"https://$host$request_uri":                        nil,
		"$user@$host, $id$name, $src->$dst":                nil,
		"$(pwd)/$(date) and $(CC)$(FLAGS)":                 nil,
		`$HOME\bin;$PATH`:                                  nil,
		"$5 or, with a case, 10$":                          nil,
		"Pizza ($$) and sushi ($$)":                        nil,
		"$$ for pizza and $$ for sushi, or $$/$$$":         nil,
		"- A: $$\n- B: $$":                                 nil,
		"echo $$ > pid\n\nthen kill $$":                    nil,
		"`$$` opens\n- one\n- and `$$` = closes":           nil,
		"$$\n\nsome words in a row, and $x$.\n\n$$":        {"$x$"},
		`\[1\], \[citation needed\], file\(s\)`:            nil,
		`\[^1\], \[a\_b\], \(\d+\), \[ \], \[x\]`:          nil,
		`\(see C:\Users\name\), \\(x^2\\)`:                 nil,
	} {
		if found, _ := formulas(t, source); !slices.Equal(found, want) {
			t.Errorf("%q has the formulas %q, want %q", source, found, want)
		}
	}
}

func TestTextAroundPriceMarksStays(t *testing.T) {
	checkRender(t, []struct{ name, source, want string }{
		{"list", "- A: $$\n- B: $$", "<ul>\n<li>A: $$</li>\n<li>B: $$</li>\n</ul>"},
		{"brackets", `\[1\] \(a\)`, "<p>[1] (a)</p>"},
		{"code", "$$\n```\nx^2\n$$\n```", "<p>$$</p>\n<pre><code>x^2\n$$\n</code></pre>"},
	})
}

func TestBarsOfFormulasInCells(t *testing.T) {
	math := func(tex string) string { return `<span class="math">` + tex + "</span>" }
	for row, cells := range map[string][2]string{
		`| $\|x - y\|$ | b |`:      {math(`$|x - y|$`), "b"},
		`| $\\|x\\|$ | $$a\|b$$ |`: {math(`$\|x\|$`), math(`$$a|b$$`)},
		"| $`a\\|b`$ | b |":        {math("$`a|b`$"), "b"},
		`| $P(A|B)$ | $|x|$ |`:     {math(`$P(A|B)$`), math(`$|x|$`)},
		`\(P(A | B)\) | $$|x|$$`:   {math(`\(P(A | B)\)`), math(`$$|x|$$`)},
		"| $a|b$ | `c\\|d` |":      {math(`$a|b$`), "<code>c|d</code>"},
		`|$a|b$|`:                  {"$a", "b$"},
		`| $5 | $6 | $7 |`:         {"$5", "$6 | $7"},
	} {
		want := "<td>" + cells[0] + "</td>\n<td>" + cells[1] + "</td>"
		for _, source := range []string{"| A | B |\n|-|-|\n" + row, "> A | B\n> -|-\n> " + row + "\n"} {
			if got := render(t, source); !strings.Contains(got, want) {
				t.Errorf("%q gives %q, want %q", source, got, want)
			}
		}
	}
	if got := render(t, `$\|x\|$`); !strings.Contains(got, math(`$\|x\|$`)) {
		t.Errorf("a norm outside a table gives %q", got)
	}
}

func TestTeXWithoutDelimiters(t *testing.T) {
	const equation = "\\begin{equation}\na_1 * b_1\n- c * d\n=\ne\n\\end{equation}"
	for source, want := range map[string][]string{
		"So\n" + equation + "\nby \\eqref{eq:a_1}.": {equation, `\eqref{eq:a_1}`},
		`\begin{gather*}a\\b\end{gather*}`:          {`\begin{gather*}a\\b\end{gather*}`},
		`Write \begin{align} and then \end{align}.`: nil,
		"\\begin{equation}\nx = 1":                  nil,
		`\begin{itemize}\item a\end{itemize}`:       nil,
	} {
		got := render(t, source)
		if strings.Count(got, `class="math"`) != len(want) {
			t.Errorf("%q gives %q, want %d formulas", source, got, len(want))
		}
		for _, formula := range want {
			if !strings.Contains(got, `class="math">`+formula+"</span>") {
				t.Errorf("%q gives %q, which lacks %q", source, got, formula)
			}
		}
	}
}
