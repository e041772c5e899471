package fromhtml

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"golang.org/x/net/html"
	"golang.org/x/net/html/atom"

	"github.com/erwik/erwik/internal/lib/lazyregexp"
)

// The color of a cell can be all that it says, and pages have no colors. Grey and white only decorate a table.

// minChroma is by how much red, green and blue must differ, out of 255, for a color that is not grey.
const minChroma = 16

var (
	backgroundStyle = lazyregexp.New(`(?i)\bbackground(?:-color)?\s*:\s*(rgba?\([^)]{0,30}|#?\w{1,30})`)
	backgroundClass = lazyregexp.New(`\b(?:highlight|block-color)-(#?[a-z0-9]+)`)
	noColor         = lazyregexp.New(`^$|gr[ae]y|white|black|silver|gainsboro|transparent|none|inherit|initial|unset|default|^(url|var)$`)
)

// countColors counts the colored cells outside of headers.
func (d *Document) countColors() {
	for row := range d.content.Descendants() {
		if row.DataAtom != atom.Tr {
			continue
		}
		rowHasColor := isColor(d.backgroundOf(row))
		for cell := range row.ChildNodes() {
			own := d.backgroundOf(cell)
			if cell.DataAtom == atom.Td && (isColor(own) || own == "" && rowHasColor) {
				d.drop(lostColors, 1)
			}
		}
	}
}

func (d *Document) backgroundOf(n *html.Node) string {
	color := cmp.Or(backgroundIn(attribute(n, "style")), attribute(n, "bgcolor"), attribute(n, "data-highlight-colour"))
	for class := range strings.FieldsSeq(attribute(n, "class")) {
		color = cmp.Or(color, d.classes[class].background, firstGroup(backgroundClass, class))
	}
	return strings.ToLower(color)
}

func backgroundIn(css string) string { return firstGroup(backgroundStyle, css) }

func isColor(value string) bool {
	if noColor.MatchString(value) {
		return false
	}
	if len(value) == len("#rgb") && value[0] == '#' {
		value = string([]byte{'#', value[1], value[1], value[2], value[2], value[3], value[3]})
	}
	rgb := make([]int, 3)
	for _, notation := range []string{"#%2x%2x%2x", "rgb(%d,%d,%d", "rgba(%d,%d,%d", "rgb(%d %d %d"} {
		if _, err := fmt.Sscanf(value, notation, &rgb[0], &rgb[1], &rgb[2]); err == nil {
			return slices.Max(rgb)-slices.Min(rgb) >= minChroma
		}
	}
	return true
}
