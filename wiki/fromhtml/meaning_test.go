package fromhtml_test

import (
	"fmt"
	"math/rand/v2"
	"regexp"
	"strings"
	"testing"

	"golang.org/x/net/html"

	"github.com/erwik/erwik/internal/lib/testsize"
	"github.com/erwik/erwik/wiki/fromhtml"
	"github.com/erwik/erwik/wiki/markdown"
)

// render converts a file, and returns its Markdown and the HTML of its page.
func render(t *testing.T, renderer *markdown.Renderer, source string) (text, page string) {
	t.Helper()
	d, err := fromhtml.Read([]byte(source))
	if err == nil {
		text, err = d.Markdown(names)
	}
	if err != nil {
		t.Fatal(err)
	}
	rendered, err := renderer.Render(t.Context(), []byte(text), anyPage{})
	if err != nil {
		t.Fatal(err)
	}
	return text, string(rendered.Whole())
}

// reading returns the text of a page with the numbers of its lists. Code, formulas and what is struck out or raised
// stand in brackets.
func reading(t *testing.T, page string) string {
	t.Helper()
	root, err := html.Parse(strings.NewReader(page))
	if err != nil {
		t.Fatal(err)
	}
	return strings.Join(strings.Fields(readNode(root)), " ")
}

func readNode(n *html.Node) (text string) {
	if n.Type == html.TextNode {
		return n.Data
	}
	kind, number := n.Data, 1
	for _, a := range n.Attr {
		if a.Key == "data-language" && a.Val == "math" {
			kind, n = "math", n.FirstChild
		} else if a.Key == "start" {
			fmt.Sscan(a.Val, &number)
		} else if a.Key == "class" && a.Val == "math" {
			kind = "math"
		}
	}
	for child := range n.ChildNodes() {
		if kind == "ol" && child.Data == "li" {
			text += fmt.Sprint(number, ". ")
			number++
		}
		text += readNode(child)
	}
	switch kind {
	case "math":
		return "math⟨" + strings.NewReplacer(`\vert`, "|", `\Vert`, `\|`, " ", "", "\n", "", "$", "").Replace(text) + "⟩"
	case "code", "del", "sup":
		return kind + "⟨" + text + "⟩"
	case "a", "span", "strong", "em":
		return text
	}
	return " " + text + " "
}

// inlines are pairs of HTML and its reading.
var inlines = [][2]string{
	{`a|b \| *c* $1 $2 [d] &lt;e&gt; %%f%%`, `a|b \| *c* $1 $2 [d] <e> %%f%%`},
	{"a<br>b", "a b"},
	{"<s>a</s>", "del⟨a⟩"},
	{"x<sup>2</sup>", "xsup⟨2⟩"},
	{"<code>a | b `c` *d* &lt;e&gt;</code>", "code⟨a | b `c` *d* <e>⟩"},
	{`<code>grep 'a\|b'</code>`, `code⟨grep 'a\|b'⟩`},
	{"<code>make<br>make install</code>", "code⟨make⟩ code⟨make install⟩"},
	{"<tt><span>a<br>b</span></tt>", "code⟨a⟩ code⟨b⟩"},
	{`<span data-tex="|x| \|y\|"></span>`, `math⟨|x|\|y\|⟩`},
	{"<span data-tex='a_1 % b\n+ c_1 * 5\\%'></span>", `math⟨a_1+c_1*5\%⟩`},
	{`<span class="display" data-tex="P(A|B) \\ a<b"></span>`, `math⟨P(A|B)\\a<b⟩`},
	{`<a href="p.html">a b</a>`, "a b"},
	{`<a href="https://example.org/a|b">a|b</a>`, "a|b"},
	{`<code><a href="p.html">a_b</a></code>`, "code⟨a_b⟩"},
	{"<ruby>海<rp>（</rp><rt>うみ</rt><rp>）</rp></ruby>", "海(うみ)"},
}

// Lines hold inlines, and blocks hold lines or blocks.
var (
	lines = []string{
		"@", "<p>@</p>", "<p><b>@</b></p>", "<h2>@</h2>", "<dl><dt>@<dd>x</dl>", "<details><summary>@</summary>x</details>",
		"<table><caption>@</caption><tr><td>x<td>y</table>", "<figure><figcaption>@</figcaption></figure>",
		`<div class="confluence-information-macro confluence-information-macro-tip"><p class="title">@</p>x</div>`,
	}
	blocks = []string{
		"@", "<ul><li>@</ul>", "<ol><li>@</ol>", `<ol type="a"><li>@</ol>`, "<blockquote>@</blockquote>", "<details><summary>x</summary>@</details>",
		"<table><tr><th>x<th>y<tr><td>@<td>z</table>", "<table><tr><th>@<th>y</table>", "<table><tr><td colspan=2>@<tr><td>x<td>y</table>",
	}
)

func TestEveryInlineInEveryContainer(t *testing.T) {
	renderer := markdown.New()
	for seed := range testsize.Pick[uint64](t, 2, 20) {
		random := rand.New(rand.NewPCG(seed, 0))
		for n := range len(inlines) * len(lines) * len(blocks) {
			inline, line, block := inlines[n%len(inlines)], lines[n/len(inlines)%len(lines)], blocks[n/len(inlines)/len(lines)]
			source := strings.Replace(block, "@", strings.Replace(line, "@", "left "+inline[0]+" right", 1), 1)
			for range seed % 3 {
				source = strings.Replace(blocks[random.IntN(len(blocks))], "@", source, 1)
			}
			text, page := render(t, renderer, source)
			if got := reading(t, page); !strings.Contains(got, "left "+inline[1]+" right") {
				t.Errorf("seed %d: %q becomes %q, which reads %q", seed, source, text, got)
			}
		}
	}
}

func TestListsKeepTheirLabels(t *testing.T) {
	for source, want := range map[string]string{
		`<ol type="a" start="2"><li>x<li><p>y<ol type="I"><li>z</ol></ol>`: "b. x c. y I. z",
		`<ol style="list-style-type: lower-roman"><li>x<li>y</ol>`:         "i. x ii. y",
		`<ol><li>x<li value="7">y<li>z</ol>`:                               "1. x 7. y 8. z",
		`<ol reversed><li>x<li>y</ol>`:                                     "2. x 1. y",
		`<ol><li>x<li><li>z</ol>`:                                          "1. x 2. 3. z",
		`<ol><li>x</ol> <ol><li>y</ol><ol start="2"><li>z</ol>`:            "1. x 1. y 2. z",
		`<div><ol><li>x</ol></div><div><ol start="5"><li>y</ol></div>`:     "1. x 5. y",
		`<ol><li>x<ol start="4"><li>y</ol></ol>`:                           "1. x 4. y",
		`<table><tr><td>x<td><ol start="3"><li><p>y<li><p>z</ol></table>`:  "x 3. y 4. z",
		`<ol><li><span class="list-label">§ 2</span> x</ol>`:               "§ 2 x",
	} {
		text, page := render(t, markdown.New(), source)
		if got := reading(t, page); got != want {
			t.Errorf("%s becomes %q, which reads %q", source, text, got)
		}
	}
}

func TestLinksArriveAtTheirSections(t *testing.T) {
	const confluence = `<title>Club : Our rules</title><div class="page-metadata">ann</div><div class="wiki-content">`
	for _, c := range [][2]string{ // the link must lead to the words "there"
		{"a", `<h2>Use</h2>x<h2 id="a">Use</h2>there`},
		{"navigation", `<section id="navigation"><h2>Use</h2>there</section>`},
		{"gr%C3%B6%C3%9Fe", `<a name="größe"></a><h2>C# &amp; more</h2>there`},
		{"Fn:1", `<ol><li>x<li id="Fn:1"><p><code>there</code></ol>`},
		{"a", `<table><tr><td>x<td><h3 id="a">there</h3></table>`},
		{"a", `x<pre id="a">there</pre>`},
		{"Step-2%3A--Pay", confluence + `<h2 id="Ourrules-Step2:Pay">Step 2:  Pay</h2>there`},
		{"fees", confluence + `<p>x <span class="confluence-anchor-link" id="Ourrules-fees"></span>there</p>`},
	} {
		for _, words := range []string{"go", "<b>go</b>"} {
			text, page := render(t, markdown.New(), c[1]+`<p><a href="#`+c[0]+`">`+words+`</a>`)
			link := regexp.MustCompile(`href="#([^"]*)"[^>]*>(<strong>)?go`).FindStringSubmatch(page)
			if link == nil || !regexp.MustCompile(`id="`+regexp.QuoteMeta(link[1])+`"[^>]*>(.*</h2>)?(\s|<[^>]*>)*there`).MatchString(page) {
				t.Errorf("%s becomes %q:\n%s", c[1], text, page)
			}
		}
	}
}

func TestPartsOfConfluence(t *testing.T) {
	const tip = `<div class="confluence-information-macro confluence-information-macro-tip">b</div>`
	_, page := render(t, markdown.New(), `<div class="wiki-content"><table><tr><td>a<td>`+tip+`</table></div><div class="wiki-content"><iframe src="" />c</div>`)
	if got := reading(t, page); got != "a (tip) b c" {
		t.Errorf("it reads %q", got)
	}
}

func TestPermalinkKeepsItsPlace(t *testing.T) {
	text, _ := render(t, markdown.New(), `<p id="unused">a<p id="m.sum">b<a class="headerlink" href="#m.sum">¶</a>`)
	if text != "a\n\n<span id=\"at-m-sum\"></span>b\n" {
		t.Errorf("got %q", text)
	}
}

func TestVisible(t *testing.T) {
	d, err := fromhtml.Read([]byte(`<title>t</title><nav>menu</nav><p>un<b>real</b><p>a<br>b<button>Send</button><span data-tex="x"></span>c`))
	if err != nil {
		t.Fatal(err)
	}
	if got := strings.Join(strings.Fields(d.Visible), " "); got != "unreal a b Send c" {
		t.Errorf("got %q", got)
	}
}
