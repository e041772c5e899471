package markdown

import (
	"strings"

	"github.com/erwik/erwik/internal/lib/lazyregexp"
)

// This file decides between a page and a file, for views and for the index of links. A link leads to a page that
// exists, or else to a file that exists. The ending of a name only says what to offer if both are missing.

var fileEnding = lazyregexp.New(`\.([A-Za-z][A-Za-z0-9]{1,4}|[0-9][A-Za-z]{1,2}|canvas)$`)

func looksLikeFile(name string) bool { return fileEnding.MatchString(name) && !HasMDSuffix(name) }

// pathTarget returns what the path of a link in Markdown or HTML means. The name is empty if it can mean nothing.
func pathTarget(links Links, exists func(name string) bool, path string) (name string, found bool) {
	page, canBePage := "", false
	if !strings.HasPrefix(path, filesAddress) {
		page, canBePage = links.Resolve(path, false)
	}
	if canBePage && exists(page) {
		return page, true
	}
	file, _, canBeFile := links.File(path, false)
	switch {
	case canBeFile && exists(file):
		return file, true
	case canBePage && !looksLikeFile(path):
		return page, false
	case canBeFile:
		return file, false
	}
	return "", false
}

// fileTarget returns the existing file that a wikilink names, or "". part is such as "#page=3", or empty.
func fileTarget(links Links, exists func(name string) bool, target string) (file, part string) {
	for name, part := range readings(target) {
		if file, _, ok := links.File(name, true); ok && exists(file) {
			return file, part
		}
	}
	return "", ""
}
