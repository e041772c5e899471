package node

import (
	"cmp"
	"context"
	"errors"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/route"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/page"
)

// teamWiki gives comments, watches and notifications the whole wiki. They check rights themselves.
type teamWiki struct{ *Node }

func (w *teamWiki) Revision(ctx context.Context, raw string) (commit storage.Hash, exists bool, err error) {
	if name, err := page.ParseName(raw); err != nil || string(name) != raw {
		return commit, false, nil
	}
	p, err := w.wiki.Pages.Page(ctx, page.Name(raw))
	if err == nil && p.Latest != nil {
		commit = p.Latest.Hash
	}
	return commit, err == nil && p.Live, err
}

func (w *teamWiki) Locate(name string, commit storage.Hash) string {
	return string(w.wiki.Pages.Locate(page.Name(name), commit))
}

func (w *teamWiki) Names() uint64 { return w.wiki.Catalog.Names() }

func (w *teamWiki) Renamed(name string) string {
	if w.wiki.Catalog.Count(name) > 0 || w.wiki.Pages.Exists(name) {
		return ""
	}
	folder, _ := w.wiki.Pages.FolderMovedTo(page.Name(name)) // after an error, the old name stays
	return string(cmp.Or(w.wiki.Pages.RenamedTo(page.Name(name)), folder))
}

func (*teamWiki) ParseFolder(name string) (string, error) { return parseFolder(name) }

func (*teamWiki) ParseAuthor(name string) (string, error) {
	author, err := page.ParseAuthor(name)
	if invalid, ok := errors.AsType[*page.EditError](err); ok {
		err = route.BadRequest("author", "%s", invalid.Why)
	}
	return author, err
}

func (w *teamWiki) Activities(q api.ActivityQuery) ([]api.Activity, error) {
	changes, changesErr := w.wiki.RecentActivity(q.Wanted)
	comments, err := w.team.comments.Activities(q)
	return append(changes, comments...), cmp.Or(changesErr, err)
}

func (w *teamWiki) OwnChanges(after uint64) ([]api.Activity, uint64, error) {
	return w.wiki.OwnActivity(after)
}

func (w *teamWiki) Distribute(all []api.Activity) (map[string][]api.Activity, error) {
	return w.team.watches.Distribute(all)
}

func (w *teamWiki) CarryRules(ctx context.Context, pages ...string) error {
	return w.access.CarryRules(ctx, pages...)
}

func (w *teamWiki) PrincipalOf(user string) route.Principal { return w.access.PrincipalOf(user) }

func (w *teamWiki) UserID(name string) string {
	user, _ := w.access.User(name) // zero for an unknown name
	return user.ID
}

func (w *teamWiki) EmailOf(id string) string {
	user, _ := w.access.UserByID(id) // zero for a removed user
	return user.Email
}
