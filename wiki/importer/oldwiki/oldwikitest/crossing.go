package oldwikitest

import (
	"bytes"
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"testing"

	"golang.org/x/net/html"

	"github.com/erwik/erwik/wiki/markdown"
)

// Inline is a kind of markup within a line. In all fields, @ stands for a word of its own.
type Inline struct {
	Markup string
	// Element is the tag that shows Text, or "math". It is empty if any will do.
	Element, Text string
}

// Crossing is a page with inline markup in a container.
type Crossing struct {
	Source  string
	inlines []Inline
}

// Cross puts every inline into every container, at the sign §: once alone, and once between two random others.
func Cross(seed uint64, containers []string, inlines []Inline) (crossings []Crossing) {
	random := rand.New(rand.NewPCG(seed, 0))
	pick := func() Inline { return inlines[random.IntN(len(inlines))] }
	for _, container := range containers {
		for _, inline := range inlines {
			crossings = append(crossings, cross(container, inline), cross(container, pick(), inline, pick()))
		}
	}
	return crossings
}

func cross(container string, inlines ...Inline) Crossing {
	var markup []string
	for i, in := range inlines {
		named := strings.NewReplacer("@", []string{"gull", "möwe", "чайка"}[i])
		inlines[i].Text = named.Replace(in.Text)
		markup = append(markup, named.Replace(in.Markup))
	}
	return Crossing{Source: strings.Replace(container, "§", strings.Join(markup, " and "), 1), inlines: inlines}
}

// CheckCrossings converts a wiki that has each crossing as the page with its number. The rendered pages must show
// their inlines, and the report must name no lost words.
func (w *Wiki) CheckCrossings(t testing.TB, crossings []Crossing) {
	t.Helper()
	pages, renderer := w.Histories(t), markdown.New()
	for i, c := range crossings {
		text := pages[strconv.Itoa(i)][0].Text
		c.check(t, renderer, text)
		prefix := fmt.Sprint(i, " loses")
		if at := slices.IndexFunc(w.report, func(line string) bool { return strings.HasPrefix(line, prefix) }); at >= 0 {
			t.Errorf("%q becomes %q: %s", c.Source, text, w.report[at])
		}
	}
}

func (c Crossing) check(t testing.TB, renderer *markdown.Renderer, text string) {
	t.Helper()
	rendered, err := renderer.Render(t.Context(), []byte(text), allPages{})
	if err != nil {
		t.Fatal(err)
	}
	root, err := html.Parse(bytes.NewReader(rendered.Whole()))
	if err != nil {
		t.Fatal(err)
	}
	for _, in := range c.inlines {
		if !in.isIn(root) {
			t.Errorf("%q becomes %q, which lacks %s %q", c.Source, text, in.Element, in.Text)
		}
	}
}

func (in Inline) isIn(root *html.Node) bool {
	if in.Element == "" {
		return strings.Contains(textOf(root), in.Text)
	}
	sameTeX := strings.NewReplacer(`\Vert `, `\|`, `\Vert`, `\|`)
	for n := range root.Descendants() {
		isElement := n.Type == html.ElementNode && n.Data == in.Element
		hasClass := slices.Contains(n.Attr, html.Attribute{Key: "class", Val: in.Element})
		if (isElement || hasClass) && sameTeX.Replace(textOf(n)) == in.Text {
			return true
		}
	}
	return false
}

func textOf(root *html.Node) string {
	var b strings.Builder
	for n := range root.Descendants() {
		if n.Type == html.TextNode {
			b.WriteString(n.Data)
		}
	}
	return b.String()
}

// allPages implements [markdown.Links] for a wiki that has every page, and no file.
type allPages struct{ markdown.NamesOnly }

func (allPages) Resolve(target string, _ bool) (string, bool) {
	return strings.TrimPrefix(target, "/"), true
}
func (allPages) Exists(string) bool                     { return true }
func (allPages) File(string, bool) (string, bool, bool) { return "", false, false }
func (allPages) Page() string                           { return "" }

func (allPages) Read(context.Context, string) (markdown.Source, error) { return markdown.Source{}, nil }
