// This file says which pages are templates for new ones. Their tasks and dates are nobody's yet, so they
// remind nobody, and are no rows of a register.

package page

import "strings"

const (
	// TemplateFolder holds the templates that every new page is offered.
	TemplateFolder = "Templates/"
	// own is the name of a folder's own template. It lies in the folder, so that it has the same readers, and moves with it.
	own = "/_Template"
)

// IsTemplate reports whether the page with this name is a template.
func IsTemplate(name string) bool {
	return strings.HasPrefix(name, TemplateFolder) || IsFolderTemplate(name)
}

// IsFolderTemplate reports whether the page with this name is the template of its folder.
func IsFolderTemplate(name string) bool { return strings.HasSuffix(name, own) }

// FolderTemplate returns the name that the template of a folder has.
func FolderTemplate(folder string) string { return folder + own }
