package inventory

import (
	"path"
	"slices"
	"strings"

	"github.com/erwik/erwik/internal/api"
)

// OrderOf returns the orders that put the pages of some files into that sequence, each within its folder. Only the
// first mention of a file counts.
func (inv *Inventory) OrderOf(files []string) []api.FolderOrder {
	return OrderOfNames(api.Map(files, inv.NameOf))
}

// OrderOfNames is OrderOf for the names of pages and folders in the wiki.
func OrderOfNames(names []string) (orders []api.FolderOrder) {
	index := map[string]int{} // in orders, by folder
	seen := map[string]bool{"": true}
	for _, name := range names {
		if seen[name] {
			continue
		}
		seen[name] = true
		folder, entry := path.Split(name)
		at, known := index[folder]
		if !known {
			at = len(orders)
			index[folder] = at
			orders = append(orders, api.FolderOrder{Folder: strings.TrimSuffix(folder, "/")})
		}
		orders[at].Names = append(orders[at].Names, entry)
	}
	return slices.DeleteFunc(orders, func(o api.FolderOrder) bool { return len(o.Names) < 2 })
}
