package website

import (
	"slices"
	"strings"

	"github.com/erwik/erwik/wiki/fromhtml"
)

// Which part of a web page is its content is a guess. A site repeats its layout, so a text beside the content that
// only one page has may well be content, and is reported as missing.

func (w *Site) countAround(d *fromhtml.Document) {
	for _, text := range slices.Compact(slices.Sorted(slices.Values(d.Around))) {
		w.around[text]++
	}
}

// visibleText returns the text against which a page is measured.
func (w *Site) visibleText(d *fromhtml.Document) string {
	own := slices.DeleteFunc(d.Around, func(text string) bool { return w.around[text] > 1 })
	return d.Visible + "\n" + strings.Join(own, "\n")
}
