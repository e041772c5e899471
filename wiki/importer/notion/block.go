package notion

import (
	"encoding/json"
	"fmt"
	"path"
	"slices"
	"strings"
)

// The limits of a pages block, which docs/reference/limits.md lists.
const (
	blockColumns     = 12
	blockRows        = 200 // unless it states a limit
	blockRowsAtMost  = 1000
	blocksInEachPage = 10
)

// folderOfRows returns the folder in which all the pages lie, or "". Pages that keep the names of an earlier import may
// lie in several.
func (n *Export) folderOfRows(pages []*exportPage) string {
	if len(pages) == 0 {
		return ""
	}
	folder := path.Dir(n.inv.NameOf(pages[0].file))
	isElsewhere := func(p *exportPage) bool { return path.Dir(n.inv.NameOf(p.file)) != folder }
	if folder == "." || slices.ContainsFunc(pages, isElsewhere) {
		return ""
	}
	return folder
}

// blockOf returns the lines of a pages block, in the page holder, for the rows in a folder.
func blockOf(holder, folder string, columns []string, rows int) string {
	in := folder + "/*"
	if below, isBelow := strings.CutPrefix(in, holder+"/"); isBelow {
		in = "./" + below // it survives a rename
	}
	lines := "in: " + wordOf(in) + "\n"
	var shown []string
	for _, name := range propertyNames(columns[:min(len(columns), blockColumns)]) {
		shown = append(shown, wordOf(name))
	}
	if len(shown) > 0 {
		lines += "show: [" + strings.Join(shown, ", ") + "]\n"
	}
	if rows > blockRows/2 { // with room for new rows
		lines += fmt.Sprintf("limit: %d\n", blockRowsAtMost)
	}
	return lines
}

// wordOf quotes a name if a block needs that.
func wordOf(name string) string {
	if !strings.ContainsAny(name, ",\"'[]{}`=!<>#:\\") && name == strings.TrimSpace(name) {
		return name
	}
	var quoted strings.Builder
	out := json.NewEncoder(&quoted)
	out.SetEscapeHTML(false)
	_ = out.Encode(name) // a string cannot fail
	return strings.TrimSpace(quoted.String())
}
