package fromhtml

import (
	"bytes"
	"fmt"
	"strings"

	"github.com/JohannesKaufmann/html-to-markdown/v2/converter"
	"golang.org/x/net/html"
	"golang.org/x/net/html/atom"

	"github.com/erwik/erwik/internal/lib/lazyregexp"
)

// needsHTML reports whether a table has cells that span or hold blocks, which those of Markdown cannot.
func needsHTML(table *html.Node) bool {
	return find(table, func(n *html.Node) bool {
		return isCell(n) && (!isLineCell(n) || span(n, "colspan")*span(n, "rowspan") > 1)
	}) != nil
}

// plainCell matches text that means the same in Markdown and in HTML.
var plainCell = lazyregexp.New(`^[\pL\pN ,;?'/]*$`)

// renderHTMLTable writes such a table. Blank lines around the content of a
// cell make it Markdown again.
func renderHTMLTable(ctx converter.Context, w converter.Writer, table *html.Node) converter.RenderStatus {
	if table.DataAtom != atom.Table || !needsHTML(table) {
		return converter.RenderTryNext
	}
	w.WriteString("\n\n<table>\n")
	for row := range table.Descendants() {
		if row.DataAtom != atom.Tr || tableOf(row) != table {
			continue
		}
		w.WriteString("<tr>\n")
		for cell := range row.ChildNodes() {
			if isCell(cell) {
				renderCell(ctx, w, cell)
			}
		}
		w.WriteString("</tr>\n")
	}
	w.WriteString("</table>\n\n")
	return converter.RenderSuccess
}

func renderCell(ctx converter.Context, w converter.Writer, cell *html.Node) {
	w.WriteString("<" + cell.Data)
	for _, key := range []string{"colspan", "rowspan"} {
		if n := span(cell, key); n > 1 {
			fmt.Fprintf(w, ` %s="%d"`, key, n)
		}
	}
	var b bytes.Buffer
	ctx.RenderChildNodes(ctx, &b, cell)
	content := strings.TrimSpace(b.String())
	if !plainCell.MatchString(content) {
		content = "\n\n" + content + "\n\n"
	}
	fmt.Fprintf(w, ">%s</%s>\n", content, cell.Data)
}
