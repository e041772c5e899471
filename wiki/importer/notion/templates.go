package notion

import (
	"fmt"
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/erwik/erwik/wiki/page"
)

// setTemplatesAside keeps the templates of a database out of its table. Notion exports them among the rows, and only the
// CSV file with all rows tells them apart. table is the page of that file, whose rows have been matched.
func (n *Export) setTemplatesAside(table *exportPage) {
	if !strings.HasSuffix(table.file, "_all.csv") {
		return
	}
	templates, isSure := n.unlistedIn(table)
	switch {
	case len(templates) == 0:
	case !isSure:
		n.inv.Report.Warn(fmt.Sprintf("%s: its folder has pages that it does not list, such as %q. The table shows them; move any templates away",
			table.file, templates[0].title))
	case len(templates) == 1:
		n.inv.Report.Warn(fmt.Sprintf("%s is no row of its database, so it becomes the template for new rows", templates[0].file))
		templates[0].title = path.Base(page.FolderTemplate(table.title))
	default:
		n.inv.Report.Warn(fmt.Sprintf("%s: %d pages are none of its rows, so they go into its subfolder Templates", table.file, len(templates)))
		for _, p := range templates {
			p.title = page.TemplateFolder + p.title
		}
	}
}

// unlistedIn returns the pages in the folder of a database that none of its rows has taken. It is not sure which those
// are if one shares its title with a row, or if a row has found no page, perhaps because their titles are spelt differently.
func (n *Export) unlistedIn(table *exportPage) (unlisted []*exportPage, isSure bool) {
	isRow, isTitle := map[*exportPage]bool{}, map[string]bool{}
	for _, p := range table.rows {
		isRow[p] = true
		isTitle[lettersOf(p.title)] = true
	}
	children := n.children[n.byID[table.id]]
	isSure = len(table.rest) == 0
	for _, title := range slices.Sorted(maps.Keys(children)) {
		for _, p := range children[title] {
			if !isRow[p] && !isCSV(p.file) {
				unlisted = append(unlisted, p)
				isSure = isSure && !isTitle[title]
			}
		}
	}
	return unlisted, isSure
}
