// This file measures a conversion: it finds the words that a source shows, and the rendered page does not.
//
// It reads the page as the wiki renders it, so it also notices words that Markdown swallows. Case, punctuation and
// the order of words do not count.

package report

import (
	"context"
	"path"
	"strings"

	"github.com/erwik/erwik/wiki/markdown"
	"github.com/erwik/erwik/wiki/page"
)

// LossMeter compares sources with pages. It is safe for concurrent use.
type LossMeter struct {
	renderer *markdown.Renderer
}

// NewLossMeter returns a meter.
func NewLossMeter() *LossMeter { return &LossMeter{renderer: markdown.New()} }

// Missing returns the words of the plain text visible that a page with this Markdown lacks, in their order. A word
// that the source has twice and the page once is missing once. It fails only with the error of ctx.
func (m *LossMeter) Missing(ctx context.Context, visible, text string) ([]string, error) {
	shown, err := m.Shown(ctx, text)
	if err != nil {
		return nil, err
	}
	return subtract(split(visible), split(shown)), nil
}

// Shown returns the plain text that a page with this Markdown shows. It fails only with the error of ctx.
func (m *LossMeter) Shown(ctx context.Context, text string) (string, error) {
	rendered, err := m.renderer.Render(ctx, []byte(text), blankWiki{})
	if err != nil {
		return "", err
	}
	return textOf(rendered.Whole()) + " " + strings.Join(rendered.Tags, " "), nil
}

// subtract matches each word of a page with one of the source, and returns those that are left. Words with the same
// neighbors in both are matched first, so that the rest reads like the passages that were lost.
func subtract(source, shown []word) (missing []string) {
	unmatched := map[string]int{}
	adjacent := map[[2]string]bool{}
	for i, w := range shown {
		unmatched[w.key]++
		adjacent[pairAt(shown, i)] = true
	}
	matched := make([]bool, len(source))
	match := func(i int) {
		if key := source[i].key; !matched[i] && unmatched[key] > 0 {
			unmatched[key]--
			matched[i] = true
		}
	}
	for i := range source {
		if adjacent[pairAt(source, i)] || i > 0 && adjacent[pairAt(source, i-1)] {
			match(i)
		}
	}
	for i, w := range source {
		match(i)
		if !matched[i] {
			missing = append(missing, w.text)
		}
	}
	return missing
}

// pairAt returns the keys of a word and of the next one.
func pairAt(words []word, i int) [2]string {
	if i+1 == len(words) {
		return [2]string{words[i].key}
	}
	return [2]string{words[i].key, words[i+1].key}
}

// blankWiki implements [markdown.Links] for a wiki that has every picture and every page, all of them empty.
type blankWiki struct{ markdown.NamesOnly }

func (blankWiki) Resolve(target string, _ bool) (string, bool) { return target, true }

func (blankWiki) Exists(name string) bool { return !strings.Contains(name, "#") }

func (blankWiki) File(target string, _ bool) (name string, image, ok bool) {
	image = page.FileName(target).IsImage()
	return page.FilesFolder + path.Base(target), image, image
}

func (blankWiki) Page() string { return "" }

func (blankWiki) Read(context.Context, string) (markdown.Source, error) {
	return markdown.Source{Links: blankWiki{}}, nil
}
