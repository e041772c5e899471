// Package pagetemplate says which pages are templates for new ones. Their tasks and dates are nobody's yet, so they
// remind nobody, and are no rows of a register.
package pagetemplate

import "strings"

const (
	// Folder holds the templates that every new page is offered.
	Folder = "Templates/"
	// own is the name of a folder's own template. It lies in the folder, so that it has the same readers, and moves with it.
	own = "/_Template"
)

// Is reports whether the page with this name is a template.
func Is(name string) bool { return strings.HasPrefix(name, Folder) || IsOfFolder(name) }

// IsOfFolder reports whether the page with this name is the template of its folder.
func IsOfFolder(name string) bool { return strings.HasSuffix(name, own) }

// OfFolder returns the name that the template of a folder has.
func OfFolder(folder string) string { return folder + own }
