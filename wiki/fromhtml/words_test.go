package fromhtml_test

import (
	"context"
	"fmt"
	"html"
	"maps"
	"math/rand/v2"
	"regexp"
	"strings"
	"testing"

	"github.com/erwik/erwik/internal/lib/testsize"
	"github.com/erwik/erwik/wiki/fromhtml"
	"github.com/erwik/erwik/wiki/markdown"
)

// anyPage is a wiki in which every page exists.
type anyPage struct{ markdown.NamesOnly }

func (anyPage) Resolve(target string, _ bool) (string, bool)          { return target, true }
func (anyPage) Exists(name string) bool                               { return !strings.Contains(name, "#") }
func (anyPage) File(string, bool) (string, bool, bool)                { return "", false, false }
func (anyPage) Page() string                                          { return "Here" }
func (anyPage) Read(context.Context, string) (markdown.Source, error) { return markdown.Source{}, nil }

// generator writes random HTML in which no word repeats.
type generator struct {
	*rand.Rand
	kept    []string
	dropped int
}

func (g *generator) pick(from ...string) string { return from[g.IntN(len(from))] }

func (g *generator) word() string {
	form := "@"
	if g.IntN(3) == 0 {
		form = g.pick("@:", "(@)", "<@>", "@|x", "*@*", "_@_", "`@`", "[@]", "[[@]]", "%%@%%", "#@", "^@", "{#@}", "{.@}", "@::", "$@*$", "~@~", "&@;", `@\`, "<!--@-->", "@:smile:", "[@]:", "==@==", "@!")
	}
	word := strings.Replace(form, "@", fmt.Sprintf("w%dw", len(g.kept)), 1)
	g.kept = append(g.kept, word)
	return html.EscapeString(word)
}

// fill replaces W in a template by a word, I by inline content, B by blocks, and D by a word that is dropped.
func (g *generator) fill(template string, depth int) string {
	var b strings.Builder
	for _, r := range template {
		switch {
		case r == 'D':
			g.dropped++
			b.WriteString("gone")
		case r == 'W', depth == 0 && (r == 'I' || r == 'B'):
			b.WriteString(g.word())
		case r == 'I':
			b.WriteString(g.fill(g.pick("W", "I I", "I I", "II", "<b>I</b>", "<em>I</em>", "<s>I</s>", "W<sup>I</sup>", "<sub>I</sub>", "<u>I</u>", "<code>W W</code>", "<kbd>W</kbd>",
				`<span style="text-decoration:line-through">I</span>`, `<a href="p.html">W</a>`, `<a href="https://example.org/a|b">W <i>W</i></a>`, `<a href="lost.html">W</a>`,
				"I<br>I", "<x-y>I</x-y>", "W <button>D</button>", "W <svg><text>D</text></svg>", "W <textarea>D D</textarea>", `W <input value="D">`), depth-1))
		case r == 'B':
			b.WriteString(g.fill(g.pick("<p>I</p>", "<p>I</p>", "BB", "<h2>I</h2>", "<div>I B</div>", "<ul><li>I<li>B</ul>", "<ol>W<li>B</li></ol>", "<blockquote>B</blockquote>",
				"<pre>W\nW</pre>", "<dl><dt>I<dd>B</dl>", "<details><summary>I</summary>B</details>", "<figure>B<figcaption>I</figcaption></figure>", "<del>B</del>",
				"<table><caption>I</caption><tr><th>I<th>I<tr><td>B<td>I<td>W</table>", "<table><tr><td rowspan=2>B<td colspan=2>I<tr><td>I<td>W</table>",
				"<table>W<td>I<td>I<tr>W<td>W<th>W</table>", "<table><thead><tr><th>W<tr><th>W<tbody><tr><td>I<tfoot><tr><td>W</table>",
				`<a href="p.html"><h3>W</h3><p>W</p></a>`, `<div class="confluence-information-macro confluence-information-macro-tip"><p class="title">W</p>B</div>`,
				"<ul><li><input type=checkbox checked>I</ul>", "<nav>D D</nav>"), depth-1))
		default:
			b.WriteRune(r)
		}
	}
	return b.String()
}

// TestEveryWordIsShownOrCounted converts and renders random pages.
func TestEveryWordIsShownOrCounted(t *testing.T) {
	renderer, tags := markdown.New(), regexp.MustCompile(`<[^>]*>`)
	markup := regexp.MustCompile(`</?(strong|em|del|su[bp]|t[dhr]|table|br)\b`)
	for seed := range testsize.Pick[uint64](t, 300, 3000) {
		g := &generator{Rand: rand.New(rand.NewPCG(seed, 0))}
		source := g.fill(g.pick("B", "<head><title>t</title>B", "<p>D</p><main>B</main><footer>D</footer>", `<div class="wiki-content">B</div><div id="comments">B</div>`), 2+int(seed%5))
		d, err := fromhtml.Read([]byte(source))
		if err != nil {
			t.Fatal(err)
		}
		text, err := d.Markdown(names)
		if err != nil {
			t.Fatal(err)
		}
		rendered, err := renderer.Render(t.Context(), []byte(text), anyPage{})
		if err != nil {
			t.Fatal(err)
		}
		shown := html.UnescapeString(tags.ReplaceAllString(string(rendered.Whole()), ""))
		wrong := markup.FindAllString(shown, 1)
		for _, word := range g.kept {
			if !strings.Contains(shown, word) {
				wrong = append(wrong, word)
			}
		}
		counted := 0
		for what, n := range d.Dropped {
			if strings.HasPrefix(what, "words ") {
				counted += n
			}
		}
		if len(wrong) > 0 || counted != g.dropped {
			t.Errorf("seed %d: wrong %q, %d of %d counted\n%q\n%q\n%q", seed, wrong, counted, g.dropped, source, text, shown)
		}
	}
}

func TestDropped(t *testing.T) {
	d, err := fromhtml.Read([]byte(`<nav>a b</nav><img src="no.png"><a href="no.html">c</a><a name="x">d</a><canvas></canvas><p hidden>e</p><b style="display: none">f g</b>`))
	if err == nil {
		_, err = d.Markdown(names)
	}
	want := map[string]int{"words of menus, headers and footers": 2, "images that were not found": 1, "targets of links": 1, "controls, drawings, formulas and players": 1}
	want["the hiding of words, so that pages show them"] = 3
	if err != nil || !maps.Equal(d.Dropped, want) {
		t.Errorf("%v, %v", d, err)
	}
}
