package web

import (
	"fmt"
	"html/template"
	"strings"

	"github.com/erwik/erwik/internal/lib/budget"
	"github.com/erwik/erwik/internal/lib/i18n"
)

// branchBytes bounds the links of the menu that are kept. Most are the same beside all pages, and a template
// takes a hundred times as long for one.
const branchBytes = budget.Menus / 2

// branchKey is all that the link of a [Branch] shows.
type branchKey struct {
	Link
	lang          i18n.Language
	title         string
	pages         int
	open, current bool
}

// Tree writes the pages of the menu.
func (w *Writer) Tree(all []Branch) (template.HTML, error) {
	parts, err := w.appendTree(make([]string, 0, 256), all)
	return template.HTML(strings.Join(parts, "")), err
}

func (w *Writer) appendTree(parts []string, all []Branch) ([]string, error) {
	parts = append(parts, "<ul>")
	for _, branch := range all {
		item, err := w.branch(branch)
		if err != nil {
			return nil, err
		}
		parts = append(parts, item)
		if len(branch.Below) > 0 {
			parts, err = w.appendTree(parts, branch.Below)
			if err != nil {
				return nil, err
			}
		}
		parts = append(parts, "</li>")
	}
	return append(parts, "\n</ul>"), nil
}

// branch returns an item of the menu up to the end of its link.
func (w *Writer) branch(b Branch) (string, error) {
	key := branchKey{b.Link, w.lang, b.Title, b.Pages, b.Open, b.Current}
	if item, found := w.branches.Get(key); found {
		return item, nil
	}
	var item strings.Builder
	item.WriteString("\n<li>")
	if err := w.templates.ExecuteTemplate(&item, "branch", b); err != nil {
		return "", fmt.Errorf("write %q into the menu: %w", b.Text, err)
	}
	w.branches.Put(key, item.String(), 256+item.Cap())
	return item.String(), nil
}
