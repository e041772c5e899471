package mathml

import (
	"regexp"
	"strings"
	"testing"
)

// short matches the notation of the tests for tokens: i:x is <mi>x</mi>.
var short = regexp.MustCompile(`\b([ino]):([^\s<]+)`)

func math(source string) string {
	return "<math>" + short.ReplaceAllString(source, "<m$1>$2</m$1>") + "</math>"
}

const grid = "<mtr><mtd>i:a</mtd><mtd>i:b</mtd></mtr><mtr><mtd>i:c</mtd><mtd>i:d</mtd></mtr></mtable>"

var formulas = []struct{ name, mathML, want string }{
	{"tokens", "n:1,5 i:x o:− i:α o:∣ i:ab", `1{,}5x-α\mid\mathrm{ab}`},
	{"special characters", `i:a o:{ i:$ o:% o:# o:&amp; o:_ o:\ i:x o:}`, `a\{\$\%\#\&\_\backslash x\}`},
	{"text", `<mtext>\def $5 {a}_b^c|--%</mtext>`, `\text{\textbackslash{}def \$5 \{a\}\_b\textasciicircum{}c\textbar{}-{}-\%}`},
	{"string", "<ms>a b</ms>", `\text{"a b"}`},
	{"spaces", `i:a <mspace width="1em"/>i:b <mspace width="0.1667em"></mspace><mtext>&nbsp;</mtext>`, `a\quad b\,\ `},
	{"fonts", `<mi mathvariant="double-struck">R</mi><mstyle mathvariant="bold">i:v</mstyle>i:w`, `\mathbb{R}\mathbf{v}w`},
	{"functions", "i:sin o:\u2061 i:x i:rank o:\u2061 i:A", `\sin x\operatorname{rank}A`},
	{"negation", "o:≺\u0338", `\not≺`},
	{"fraction", "<mfrac>n:1 <mrow>i:a o:+ i:b</mrow></mfrac>", `\frac{1}{a+b}`},
	{"fraction without a line", `<mfrac linethickness="0">i:a i:b</mfrac>`, `\genfrac{}{}{0pt}{}{a}{b}`},
	{"binomial", `<mrow>o:( <mfrac linethickness="0px">i:n i:k</mfrac>o:)</mrow>`, `\binom{n}{k}`},
	{"roots", "<msqrt>i:a i:b</msqrt><mroot>i:x n:3</mroot>", `\sqrt{ab}\sqrt[3]{x}`},
	{"scripts", "<msubsup>i:x i:i n:10</msubsup><msup>i:f o:″</msup>", `x_i^{10}f''`},
	{"script on a script", "<msup><msup>i:x n:2</msup>n:3</msup>", `{x^2}^3`},
	{"function as a script", "<msub>i:x i:max o:\u2061</msub>", `x_{\max}`},
	{"script on nothing", "i:a <msup><mi></mi>n:2</msup>", `a{}^2`},
	{"limits", "<munderover>o:∑ i:i i:n</munderover><munder>o:lim i:n</munder>", `∑_i^n\lim_n`},
	{"accents", "<mover>i:a o:^</mover><mover><mrow>i:a i:b</mrow>o:¯</mover>", `\hat{a}\overline{ab}`},
	{"brace", "<munder><munder>i:a o:⏟</munder>i:n</munder>", `\underbrace{a}_n`},
	{"stack", "<munderover>o:= i:a i:b</munderover><mover>o:→ i:f</mover>", `\overset{b}{\underset{a}{=}}\xrightarrow{f}`},
	{"multiscripts", "<mmultiscripts>i:C i:a <none/><mprescripts/>n:6 n:14</mmultiscripts>", `{}_6^{14}C_a`},
	{"fences", "<mrow>o:⟨ i:a o:]</mrow>", `\left\langle a\right]`},
	{"two pairs of fences", "o:( i:a o:) o:( i:b o:)", `(a)(b)`},
	{"mfenced", `<mfenced open="{" close="" separators=";,">i:a i:b i:c i:d</mfenced>`, `\left\{a;b,c,d\right.`},
	{"matrix", "i:A o:[ <mtable>" + grid + "o:]", `A\begin{bmatrix} a & b \\ c & d \end{bmatrix}`},
	{"cases", `o:{ <mtable columnalign="left">` + grid, `\begin{cases} a & b \\ c & d \end{cases}`},
	{"aligned", `<mtable columnalign="right left">` + grid, `\begin{aligned} a & b \\ c & d \end{aligned}`},
	{"lines", `<mtable columnlines="solid" rowlines="solid">` + grid, `\begin{array}{c|c} a & b \\ \hline c & d \end{array}`},
	{"label", "<mtable><mlabeledtr><mtd><mtext>(1)</mtext></mtd><mtd>i:a</mtd></mlabeledtr></mtable>", `a\qquad\text{(1)}`},
	{"enclosures", `<menclose notation="box updiagonalstrike">i:a</menclose><mphantom>i:b</mphantom>`, `\boxed{\cancel{a}}\phantom{b}`},
	{"other notations", `<semantics><mpadded>i:a</mpadded><annotation-xml><ci>b</ci></annotation-xml></semantics>`, `a`},
	{"source", `<semantics>i:a <annotation encoding="application/x-tex">\mine</annotation></semantics>`, `\mine`},
}

func TestMathML(t *testing.T) {
	for _, c := range formulas {
		if got := Read(math(c.mathML)); got != (Formula{TeX: c.want}) {
			t.Errorf("%s:\n got %+v\nwant %s", c.name, got, c.want)
		}
	}
}

func TestUnknownElementsKeepTheirText(t *testing.T) {
	for source, want := range map[string]string{
		"<mstack>n:12 n:34</mstack>":                 `12\;34`,
		"<mfrac>i:a i:b i:c</mfrac>":                 `a\;b\;c`,
		"<ci>x_1</ci>":                               `\text{x\_1}`,
		`<menclose notation="circle">i:a</menclose>`: `a`,
	} {
		if got := Read(math(source)); got != (Formula{TeX: want, Approximated: 1}) {
			t.Errorf("%s:\n got %+v\nwant %s", source, got, want)
		}
	}
}

func TestMathJax(t *testing.T) {
	letters := strings.NewReplacer(
		"X", `<mjx-mi class="mjx-i"><mjx-c class="mjx-c1D465 TEX-I"></mjx-c></mjx-mi>`,
		"ONE", `<mjx-mn class="mjx-n"><mjx-c class="mjx-c31"></mjx-c></mjx-mn>`,
		"SUM", `<mjx-mo class="mjx-lop"><mjx-c class="mjx-c2211 TEX-S2"></mjx-c></mjx-mo>`,
		"</", "</mjx-", "<", "<mjx-")
	for drawn, want := range map[string]string{
		"<msubsup>X<script>ONE<spacer></spacer>X</script></msubsup>":                               `x_x^1`,
		"<mfrac><frac><num><nstrut></nstrut>ONE</num><dbox><den>X</den></dbox></frac></mfrac>":     `\frac{1}{x}`,
		"<mroot><root>ONE</root><sqrt><surd>SUM</surd><box>XX</box></sqrt></mroot>":                `\sqrt[1]{xx}`,
		"<munderover><over>X</over><box><munder>SUM<under>ONE</under></munder></box></munderover>": `∑_1^x`,
	} {
		got := Read(`<mjx-container display="true"><mjx-math>` + letters.Replace(drawn))
		if got != (Formula{TeX: want, Display: true}) {
			t.Errorf("%s:\n got %+v\nwant %s", drawn, got, want)
		}
	}
}

func TestLimits(t *testing.T) {
	for name, c := range map[string]struct {
		source string
		words  int
	}{
		"depth":  {strings.Repeat("<msqrt>", maxDepth) + "i:x", 1},
		"nodes":  {strings.Repeat("<mi>x</mi>", maxNodes), maxNodes},
		"length": {"<mtext>" + strings.Repeat("$", maxTeX/2), 1},
	} {
		if got := Read(math(c.source)); got != (Formula{Words: c.words}) {
			t.Errorf("%s: %.100q, %d words", name, got.TeX, got.Words)
		}
	}
}

// FuzzRead checks that no content leaves its group, ends the formula or begins a comment.
func FuzzRead(f *testing.F) {
	for _, c := range formulas {
		f.Add(math(c.mathML))
	}
	f.Add(`<mjx-container><mjx-math><mjx-msup><mjx-mi><mjx-c class="mjx-c7B"></mjx-c></mjx-mi><mjx-script><mjx-mn>2`)
	escaped := regexp.MustCompile(`\\.`)
	f.Fuzz(func(t *testing.T, source string) {
		tex := Read(source).TeX
		root, _, _ := parse(source)
		if sourceIn(root) != "" {
			return
		}
		bare, open := escaped.ReplaceAllString(tex, ""), 0
		for _, r := range bare {
			if r == '{' {
				open++
			}
			if r == '}' {
				open--
			}
			if open < 0 {
				break
			}
		}
		if open != 0 || strings.ContainsAny(bare, "$%#\\\n") || len(tex) > maxTeX {
			t.Errorf("%q", tex)
		}
	})
}
