package node

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strings"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/internal/lib/i18n"
	"github.com/erwik/erwik/internal/state/pageref"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/team/comment"
	"github.com/erwik/erwik/wiki/markdown"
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
		commit = cmp.Or(p.TextCommit(), p.Latest).Hash
	}
	return commit, err == nil && p.Live, err
}

func (w *teamWiki) Locate(ref pageref.Ref) (pageref.Place, error) {
	pages, name := w.wiki.Pages, page.Name(ref.Page)
	if ref.Commit.IsZero() && pages.RenamedTo(name) != "" { // the deletion leads to the page that had the name last
		heads, err := w.store.Heads(name.Path())
		if err != nil || len(heads) == 0 {
			return pageref.At(ref.Page), err
		}
		ref.Commit = heads[0].Hash
	}
	place, err := pages.Resolve(ref.Commit)
	if err != nil || len(place.Via) == 0 {
		return pageref.At(ref.Page), err
	}
	if !slices.Contains(place.Via, name) { // a ban has revoked the rename to it
		place.Via = append(place.Via, name)
	}
	return pageref.Place{Names: plain(place.Names), Deleted: plain(place.Deleted), Via: plain(place.Via)}, nil
}

// claimWiki finds files too, through their renames.
type claimWiki struct{ *teamWiki }

func (w claimWiki) Locate(ref pageref.Ref) (pageref.Place, error) {
	if !strings.HasPrefix(ref.Page, page.FilesFolder) {
		return w.teamWiki.Locate(ref)
	}
	name, err := w.wiki.Pages.FileAfterRenames(ref.Commit)
	if name == "" {
		return pageref.At(ref.Page), err
	}
	return pageref.At(name.Shown()), nil
}

func (w *teamWiki) Widens(from, to string) bool { return w.wiki.Readers.Widens(from, to) }

func (w *teamWiki) Title(name string) string {
	return cmp.Or(w.wiki.Catalog.Heading(page.Name(name)), name)
}

func (w *teamWiki) Byline(id string) string { return w.access.DisplayName(id) }

func plain(names []page.Name) []string {
	return api.Map(names, func(name page.Name) string { return string(name) })
}

func (w *teamWiki) PagesOf(a api.Activity) ([]string, error) {
	if a.IsComment() {
		return w.team.comments.PagesOf(a.ID)
	}
	commit, err := storage.ParseHash(a.ID)
	if err != nil {
		return nil, err
	}
	place, err := w.Locate(pageref.Ref{Page: a.Page, Commit: commit})
	return slices.Concat(place.Names, place.Deleted), err
}

func (w *teamWiki) PagesBelow(by authz.Principal, folder string, most int) ([]pageref.Ref, error) {
	listed, _, err := w.wiki.For(by).Pages.Pages(folder+"/", "", most)
	return api.Map(listed, func(p page.Listed) pageref.Ref {
		return pageref.Ref{Page: string(p.Name), Commit: p.Heads[0].Hash}
	}), err
}

func (w *teamWiki) Folders(name string, held []pageref.Ref) (folders []string, err error) {
	commits := api.Map(held, func(ref pageref.Ref) storage.Hash { return ref.Commit })
	found, err := w.wiki.Pages.ResolveFolder(page.Name(name), commits)
	return plain(found), err
}

func (*teamWiki) ParseFolder(name string) (string, error) { return parseFolder(name) }

func (*teamWiki) ParseAuthor(name string) (string, error) {
	author, err := page.ParseAuthor(name)
	if invalid, ok := errors.AsType[*page.EditError](err); ok {
		err = api.BadRequest("author", "%s", i18n.Text(invalid.Why))
	}
	return author, err
}

func (w *teamWiki) Activities(q api.ActivityQuery) ([]api.Activity, error) {
	var changes []api.Activity
	var changesErr error
	if len(q.Folders) > 0 { // changes concern only those who watch
		changes, changesErr = w.wiki.RecentEdits(q.MayBeWatched, q.Wanted)
	}
	comments, err := w.team.comments.Activities(q)
	mentions, mentionsErr := w.team.mentions.Activities(q)
	return slices.Concat(changes, comments, mentions), cmp.Or(changesErr, err, mentionsErr)
}

func (w *teamWiki) OwnChanges(after uint64) ([]api.Activity, uint64, error) {
	return w.wiki.OwnActivity(after)
}

func (w *teamWiki) Distribute(all []api.Activity) (map[string][]api.Activity, error) {
	return w.team.watches.Distribute(all)
}

func (w *teamWiki) CarryRules(ctx context.Context, pages ...string) error {
	return w.access.Directory.CarryRules(ctx, pages...)
}

func (w *teamWiki) PrincipalOf(user string) authz.Principal { return w.access.PrincipalOf(user) }

func (w *teamWiki) AuthorsOf(name string) ([]string, error) { return w.wiki.AuthorsOf(page.Name(name)) }

func (w *teamWiki) WriterOf(c *storage.Commit) string { return w.wiki.WriterOf(c) }

func (w *teamWiki) Prose(ctx context.Context, text []byte) (string, error) {
	outline, err := w.wiki.Markdown.Outline(ctx, text)
	if err != nil {
		return "", err
	}
	return outline.Prose(), nil
}

func (w *teamWiki) LinksOf(reader authz.Principal, from string) comment.Links {
	links := w.wiki.For(reader).Catalog.LinksOf(page.Name(from))
	return func(target string) (string, bool) {
		return markdown.Reference{Target: target, Wiki: true}.Address(links)
	}
}

func (w *teamWiki) ReadersComment() bool { return w.team.settings.ReadersComment() }

func (w *teamWiki) DisplayName(id string) string {
	user, _ := w.access.Accounts.UserByID(id) // zero for a removed user
	return user.DisplayName
}

func (w *teamWiki) EmailOf(id string) string {
	user, _ := w.access.Accounts.UserByID(id) // zero for a removed user
	return user.Email
}

// KnownOn returns the IDs of the users whom an external reader of a page may learn of there: its last writers, those
// who have commented, those whom its rule names by login, the reader, and the admin who has invited the reader.
func (w *teamWiki) KnownOn(reader authz.Principal, name string) ([]string, error) {
	if !reader.CanRead(name) {
		return []string{reader.User}, nil
	}
	writers, writersErr := w.AuthorsOf(name)
	commenters, commentersErr := w.team.comments.Commenters(reader, name)
	named, namedErr := w.access.Rules.NamedBy(name)
	known := slices.Concat(writers, commenters, named, []string{reader.User})
	inviter, inviterErr := w.access.Accounts.InviterOf(reader.User)
	if inviter != "" {
		known = append(known, inviter)
	}
	return known, cmp.Or(writersErr, commentersErr, namedErr, inviterErr)
}
