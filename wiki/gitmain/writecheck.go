package gitmain

import (
	"strings"

	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/gitrepo"
	"github.com/erwik/erwik/wiki/page"
)

// checkWrites asks check about each page and file that a push would change, by its shown name.
func checkWrites(check func(name string) error, c *gitrepo.Change, old storage.Hash, edits []edit) error {
	for _, e := range edits {
		name, _ := page.ShownPath(e.path)
		if err := check(name); err != nil {
			return err
		}
	}
	_, tree := c.Tip()
	return c.Differences(old, tree, func(e gitrepo.Edit) error { // such as .github/, which only git and its mirrors get
		if strings.HasPrefix(e.Path, ".erwik/") { // resolved conflicts are among the edits
			return nil
		}
		return check(strings.TrimSuffix(e.Path, storage.PageSuffix))
	})
}
