//go:build !race

// The race detector makes the runtime ask for more memory than a node does.

package markdown_test

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"runtime"
	"slices"
	"strings"
	"testing"

	"github.com/erwik/erwik/internal/lib/testsize"
	"github.com/erwik/erwik/wiki/markdown"
)

// maxText is the greatest length of a page.
const maxText = 1 << 20

// fill repeats a text up to the greatest length of a page.
func fill(unit string) string { return strings.Repeat(unit, maxText/len(unit)) }

// count joins what f makes of 0, 1, 2... up to the greatest length of a page.
func count(f func(i int) string) string {
	var b strings.Builder
	for i := 0; ; i++ {
		unit := f(i)
		if b.Len()+len(unit) > maxText {
			return b.String()
		}
		b.WriteString(unit)
	}
}

// hostile are texts of which parsers make more than they are, or through which
// they go many times.
func hostile() map[string]string {
	half, quarter := maxText/2, maxText/4
	texts := map[string]string{
		"columns":                  strings.Repeat("|a", 1000) + "\n" + strings.Repeat("|-", 1000) + "\n" + strings.Repeat("x\n", 4096),
		"columns behind a decoy":   "|a\n|-|:|\n" + strings.Repeat("|a", 9000) + "\n" + strings.Repeat("|-", 9000) + "\n" + strings.Repeat("x\n", quarter),
		"escaped pipes":            "|a|\n|-|\n" + strings.Repeat("`a\\|`|\n", maxText/8),
		"shortcut references":      fill("[x]\n"),
		"footnote references":      fill("[^1]a\n"),
		"footnotes":                count(func(i int) string { return fmt.Sprintf("[^%d]: x\n\n[^%d]\n\n", i, i) }),
		"definitions":              count(func(i int) string { return fmt.Sprintf("[r%d]: x\n", i) }),
		"one long definition":      "[a]: /" + strings.Repeat("y", half) + "\n\n" + strings.Repeat("[a] ", quarter/2),
		"openers, then closers":    strings.Repeat("*a ", quarter/2) + strings.Repeat("b_ ", quarter/2),
		"idle delimiters":          strings.Repeat("* ", half/2) + strings.Repeat("_a_ ", quarter/4),
		"emphasis in links":        fill("[*a](b) "),
		"open pictures":            strings.Repeat("![", quarter) + strings.Repeat("](x)", quarter/4),
		"open destinations":        fill("[a]("),
		"title of many lines":      "[a]: b '" + strings.Repeat("x\n", half/4) + "'",
		"label of many lines":      "[" + strings.Repeat("x\n", half/4) + "]: b",
		"open code":                fill("`` a\n` b\n"),
		"open titles":              fill("[a](b \""),
		"backquotes":               count(func(i int) string { return strings.Repeat("`", i+1) + " " }),
		"open tags":                fill("<x y='"),
		"long tag":                 "<a " + strings.Repeat("b=c ", quarter-2) + ">x</a>",
		"wide nesting":             fill(strings.Repeat(">", 190) + "a\n"),
		"deep lists":               count(func(i int) string { return strings.Repeat(" ", i) + "- x\n" }),
		"different wikilinks":      count(func(i int) string { return fmt.Sprintf("[[%d]]", i) }),
		"different hashes":         fill("[[" + strings.Repeat("#", 1000) + "]]"),
		"code":                     "```go\n" + fill("if \"a\" { b = 1 } // c\n"),
		"code with marks":          "```js\n" + fill("'\\`/*\"\"\""),
		"many blocks of code":      fill("```html\n<a b='\n```\n"),
		"addresses in underscores": "www." + fill("a_www.")[:half],
	}
	for _, unit := range []string{"[", "![", "[[", "]", "> ", ">", "*a ", "a**b", "*a**b*", "_", "a_a", "- ", "- - - - a\n", "-\n", "1. ", "`a`", "<", "<a ", "</", "<b>", "<a href=\"b\">c</a>",
		"<div>\n\n", "<!-- ", "<?", "&", "&amp", "\"", "\\", "#\n", "# a\n", "a\n", "a  \n", "a\n\n", "\n", "a\n-\n", "* * *\n", "http://a.b ", "www.a ", "a@b.c ", "[[x]] ", "![[a]]", "[a](b)", "~~a~~ ", "==a== ", "a==", "a~~~\n",
		"|a|b|\n|-|-|\n|c|\n\n", "```\na\n", "- [ ] a\n", "> [!a]\n\n", "> [!a]- b\n", "%%", "%% ", ":::tip\n", "!!! a\n", "{.a}", ":a: ", "a:: b\n", "<div><b>", "*a@b.c", "[[a|b]]", "é", "ا ", "(", "\x00"} {
		texts[unit] = fill(unit)
	}
	return texts
}

// maxGarbage bounds the memory that one render asks for, in bytes. It frees a
// part before it asks for the rest.
const maxGarbage = 100 << 20

// checkBounds renders a text, and checks how much memory that takes and that the
// answer is safe.
func checkBounds(t *testing.T, name, source string) {
	t.Helper()
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	doc, err := markdown.New().Render(t.Context(), []byte(source), fakeLinks{})
	runtime.ReadMemStats(&after)
	if err != nil {
		t.Errorf("%.60q: %v", name, err)
		return
	}
	if garbage := after.TotalAlloc - before.TotalAlloc; garbage > maxGarbage {
		t.Errorf("%.200q takes %d MiB of memory", name, garbage>>20)
	}
	if len(doc.Whole()) > 6*maxText {
		t.Errorf("%.60q becomes %d MiB of HTML", name, len(doc.Whole())>>20)
	}
	safe(t, name, doc.Whole())
}

func TestHostileTexts(t *testing.T) {
	texts := hostile()
	for _, name := range testsize.Sample(t, 6, slices.Sorted(maps.Keys(texts))) {
		checkBounds(t, name, texts[name])
	}
}

// TestRandomTexts combines what parsers find hard.
func TestRandomTexts(t *testing.T) {
	units := []string{"[", "![", "[[", "]", "]]", "](", ")", "(", "> ", "- ", "1. ", "*", "**", "_", "~~", "`", "``", "<", ">", "<a ", "href=x", "</a>", "<div>", "<!--", "-->", "\"", "'", "=",
		"[^1]", "[^1]: ", "[a]: b", "|", "|-", "\\|", "\n", "\n\n", " ", "    ", "a", "é", "ا", "http://a.b", "www.a", "a@b.c", "#", "---\n", "```\n", "[!note]", "```js\n", "<!--", "%%", "&amp;", "\\", ":"}
	random := rand.New(rand.NewPCG(1, 2))
	for range testsize.Pick(t, 3, 40) {
		var source strings.Builder
		parts := 1 + random.IntN(3)
		for range parts {
			unit := ""
			for range 1 + random.IntN(6) {
				unit += units[random.IntN(len(units))]
			}
			source.WriteString(strings.Repeat(unit, maxText/parts/len(unit)))
		}
		checkBounds(t, source.String(), source.String())
	}
}

// tooComplex begins a page that is shown as plain text.
const tooComplex = `<p class="notice">This page is too complex to format, so it is shown as plain text.</p>` + "\n<pre>"

// TestTooComplex: the budget counts steps, so these texts are over it everywhere.
func TestTooComplex(t *testing.T) {
	texts := hostile()
	names := []string{"columns", "columns behind a decoy", "escaped pipes", "footnotes", "definitions", "one long definition", "openers, then closers", "idle delimiters",
		"emphasis in links", "open pictures", "open destinations", "open titles", "title of many lines", "label of many lines", "open code", "backquotes", "open tags", "wide nesting", "deep lists", "different wikilinks", "different hashes"}
	for _, name := range testsize.Sample(t, 3, names) {
		if got := render(t, texts[name]); !strings.HasPrefix(got, tooComplex) {
			t.Errorf("%s: the page is formatted: %.80s", name, got)
		}
	}
	source := strings.Repeat("> ", 1000) + "<b>\"end\" &amp;"
	want := tooComplex + strings.Repeat("&gt; ", 1000) + "&lt;b&gt;\"end\" &amp;amp;</pre>"
	if got := render(t, source); got != want {
		t.Errorf("got %.200s", got)
	}
}

// TestLongPages: pages as people write them are formatted up to the greatest length.
func TestLongPages(t *testing.T) {
	const words = "some words as people write them, one after another"
	lines := map[string]string{
		"paragraphs":    strings.Repeat(words+" ", 5) + "with [words](page.md), a [[link|and a label]], `code` and *stress*.\n\n",
		"one paragraph": words + " with [words](page.md) and *stress*\n",
		"list":          "- " + words + "\n  - [one](x) " + words + "\n    1. " + words + "\n",
		"table":         "| " + words + " | [b](c) | 1 |\n",
		"changes":       "- " + words + " ([#123](https://a.example/pull/123)) by [@me](https://a.example/me)\n",
		"quotation":     "> " + words + " [x](y)\n> > twice\n",
		"log":           "[12:30] <me> " + words + "\n",
		"references":    "[" + words + "][1] text\n\n",
		"code":          "    " + words + "\n",
	}
	for _, name := range testsize.Sample(t, 2, slices.Sorted(maps.Keys(lines))) {
		line := lines[name]
		source := "| a | b | c |\n|---|---|---|\n"
		if name != "table" {
			source = ""
		}
		source += strings.Repeat(line, (maxText-len(source))/len(line))
		if strings.HasPrefix(render(t, source), tooComplex) {
			t.Errorf("%s: a page of 1 MiB is shown as plain text", name)
		}
	}
}

// TestRenderStops: a render ends when its client leaves.
func TestRenderStops(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	doc, err := markdown.New().Render(ctx, []byte(fill("some words and a [link](c)\n\n")), fakeLinks{})
	if doc != nil || !errors.Is(err, context.Canceled) {
		t.Errorf("answer %v, error %v; want %v", doc, err, context.Canceled)
	}
}
