package search

import (
	"bytes"
	"context"
	"crypto/sha256"
	"strings"

	"github.com/erwik/erwik/wiki/page"
)

// shown is what a result shows of a page.
type shown struct {
	title string // one line
	text  string // without markup
}

// packShown returns the hash of a page's source, and the [excerpts] of it that are shown. So the index does
// not hold the text again, and a query need not parse each of its results.
func packShown(source []byte, s shown) []byte {
	sum := sha256.Sum256(source)
	return append(sum[:], excerpts(source, []byte(s.title+"\n"+s.text))...)
}

// unpackShown reverses packShown. It reports false for any other source.
func unpackShown(source, packed []byte) (shown, bool) {
	sum := sha256.Sum256(source)
	steps, isSame := bytes.CutPrefix(packed, sum[:])
	if !isSame {
		return shown{}, false
	}
	both, ok := applyExcerpts(source, steps)
	title, text, _ := strings.Cut(string(both), "\n")
	return shown{title, text}, ok
}

// shownOf returns what to show of the current revision of a page, even if the index still has an older one.
func (x *Index) shownOf(ctx context.Context, p *page.Page, packed []byte) (shown, error) {
	s, isCurrent := unpackShown(p.Text, packed)
	if isCurrent {
		return s, nil
	}
	outline, err := x.markdown.Outline(ctx, p.Text)
	if err != nil {
		return shown{}, err
	}
	return shown{titleOf(p.Name, outline), plainText(outline)}, nil
}
