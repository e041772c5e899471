package draft

import (
	"slices"
	"strings"
)

// Item is a line of nested lists.
type Item struct {
	// Marks has a sign for each level, as in wikitext: * for a bullet, # for a number, and : for a quotation.
	Marks string
	HTML  string
}

// levelTags returns the HTML that begins a level, that stands between two of its items, and that ends it.
func levelTags(mark byte) (start, between, end string) {
	switch mark {
	case '*':
		return "<ul><li>", "</li><li>", "</li></ul>"
	case '#':
		return "<ol><li>", "</li><li>", "</li></ol>"
	}
	return "<blockquote>", "", "</blockquote>"
}

// List returns the HTML of items that follow each other.
func List(items []Item) string {
	var b strings.Builder
	open := ""
	for _, item := range slices.Concat(items, []Item{{}}) { // the last one ends all levels
		marks := item.Marks[:min(len(item.Marks), MaxDepth)]
		for !strings.HasPrefix(marks, open) {
			_, _, end := levelTags(open[len(open)-1])
			b.WriteString(end)
			open = open[:len(open)-1]
		}
		if open == marks && open != "" {
			_, between, _ := levelTags(open[len(open)-1])
			b.WriteString(between)
		}
		for _, mark := range []byte(marks[len(open):]) {
			start, _, _ := levelTags(mark)
			b.WriteString(start)
		}
		open = marks
		if marks == "" || strings.HasSuffix(marks, ":") {
			item.HTML = "<p>" + item.HTML + "</p>"
		}
		b.WriteString(item.HTML)
	}
	return b.String()
}
