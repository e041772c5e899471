// This file finds out which pictures, documents and parts of pages the published pages need.

package generator

import (
	"context"
	"net/url"
	"path"
	"regexp"
	"strings"

	"github.com/erwik/erwik/wiki/importer/mdtext"
)

// importedPage captures the relative path of a page that MDX shows within another.
var importedPage = regexp.MustCompile(`(?m)^import\s.*\sfrom\s+["'](\.[^"']*\.mdx?)["']`)

// findLinked returns the pictures and documents that a held-back page links to by a relative path, and for each whether
// a draft does.
func (u *Unpublished) findLinked(ctx context.Context, source Source) (map[string]bool, error) {
	linked := map[string]bool{}
	err := source.Texts(func(file, text string) error {
		isDraft := u.IsDraft(file)
		if !isDraft && !u.IsExcluded(file) {
			return nil
		}
		links, err := source.Inventory.LinksIn(ctx, text)
		for _, link := range links {
			if mdtext.IsMedia(link.Target) && !path.IsAbs(link.Target) {
				target := path.Join(path.Dir(file), link.Target)
				linked[target] = linked[target] || isDraft
			}
		}
		return err
	})
	return linked, err
}

// findUsed returns those of the linked and skipped files that a published page uses. For a picture or document, its name
// anywhere in the page is enough, since MDX can also use a file without a link.
func (u *Unpublished) findUsed(source Source) (map[string]bool, error) {
	open := map[string]bool{} // what no page has used so far
	for file := range u.linked {
		open[file] = true
	}
	for _, file := range source.Files {
		if u.isSkipped(file) {
			open[file] = true
		}
	}
	used := map[string]bool{}
	if len(open) == 0 {
		return used, nil
	}
	err := source.eachPage(func(file, text string) error {
		if u.IsDraft(file) || u.IsExcluded(file) {
			return nil
		}
		for _, found := range importedPage.FindAllStringSubmatch(text, -1) {
			used[path.Join(path.Dir(file), found[1])] = true
		}
		for target := range open {
			name := path.Base(target)
			if mdtext.IsMedia(name) && (strings.Contains(text, name) || strings.Contains(text, url.PathEscape(name))) {
				used[target] = true
				delete(open, target)
			}
		}
		return nil
	})
	return used, err
}
