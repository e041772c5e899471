package gitmain

import (
	"context"
	"strings"

	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/gitrepo"
	"github.com/erwik/erwik/wiki/page"
)

type writeCheckKey struct{}

// WithWriteCheck returns a context in which [Main.Push] asks check about each page and file that it would
// change, by its shown name. One error refuses the whole push.
func WithWriteCheck(ctx context.Context, check func(name string) error) context.Context {
	return context.WithValue(ctx, writeCheckKey{}, check)
}

func checkWrites(ctx context.Context, c *gitrepo.Change, old storage.Hash, edits []edit) error {
	check, found := ctx.Value(writeCheckKey{}).(func(string) error)
	if !found {
		return nil
	}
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
