// This file finds the file whose TeX macros apply to a page. The answer depends only on names and access
// rules, so views, doctor and all nodes agree on it.

package page

import (
	"cmp"
	"path"

	"github.com/erwik/erwik/internal/authz"
)

// PreambleName is that of a file whose macros apply to the pages in its folder and below, as in Obsidian vaults.
const PreambleName = "preamble.sty"

// PreambleOf returns the preamble of a page by its name below [page.FilesFolder], or "". That is the one beside the page, else
// the nearest whose writers may all write the page, else the nearest. writers is nil in a wiki without rules.
func PreambleOf(name Name, exists func(file string) bool, writers authz.Writers) string {
	nearest := ""
	for folder := range authz.Folders(name.Folder()) {
		file := FilesFolder + path.Join(folder, PreambleName)
		if !exists(file) {
			continue
		}
		if writers == nil || folder == name.Folder() || !writers.Widens(string(name), file) {
			return file
		}
		nearest = cmp.Or(nearest, file)
	}
	return nearest
}
