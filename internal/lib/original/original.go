// Package original says which file is the document that a page was converted from.
//
// An import keeps the Word file of the page Review as Review/Review.docx; release 0.6.0 kept it as Review.docx. The file
// has the page's text, but neither a link nor a record ties the two together, so only their names can tell.
package original

import (
	"path"
	"slices"
	"strings"
)

// Ending is that of every original, in any capitals.
const Ending = ".docx"

// Is reports whether file is an original of the page whose present and earlier names are pageNames. It lies beside or
// directly below one of these names, and so begins with it. An original that has followed a renamed page is still called
// after an earlier name.
func Is(file string, pageNames ...string) bool {
	beside := PageBeside(file)
	if beside == "" {
		return false
	}
	if slices.Contains(pageNames, beside) {
		return true
	}
	isNamesake := func(name string) bool { return path.Base(name) == path.Base(beside) }
	return slices.Contains(pageNames, path.Dir(file)) && slices.ContainsFunc(pageNames, isNamesake)
}

// PageBeside returns the name that an import gives the page of file, or "" if file is no Word document.
func PageBeside(file string) string {
	ending := path.Ext(file)
	if !strings.EqualFold(ending, Ending) {
		return ""
	}
	return strings.TrimSpace(strings.TrimSuffix(file, ending))
}
