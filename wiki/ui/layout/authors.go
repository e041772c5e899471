package layout

import (
	"cmp"
	"slices"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/coedit"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/markdown"
	"github.com/erwik/erwik/wiki/merge/automerge"
	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/scoped"
	"github.com/erwik/erwik/wiki/server"
	"github.com/erwik/erwik/wiki/web"
)

// Anonymous is the author of an edit that was saved without a name.
const Anonymous = "anonymous"

// Revision describes the commit c of a page or file for a list of changes: who made it and when, its summary, and the
// addresses of the version and of its difference. In a wiki with accounts, an author's name that no login confirms is
// marked as unverified. An erased commit says that it was erased, and by whom if known, in place of its summary.
func (w Words) Revision(c *storage.Commit) web.Revision {
	r := web.Revision{
		Hash: c.Hash.String(), Short: c.Hash.String()[:10], Page: server.ShownPath(c.Path),
		Author: w.byline(c), Unverified: slices.ContainsFunc(automerge.Edits(w.commits, c), w.isUnverified),
		Node: c.Committer.Name, Summary: coedit.Summary(c),
		Time: web.At(c.Author.When()), Deleted: c.Kind == storage.KindDelete, First: len(c.Parents) == 0,
	}
	if scoped.IsVerified(c) && w.Author(c) != c.Author.Name {
		r.Login = c.Author.Name
	}
	if name, ok := page.FileOfPath(c.Path); ok {
		r.File, r.FileName = true, string(name)
	}
	r.PageURL = markdown.URL(r.Page)
	r.URL = r.PageURL + "?rev=" + r.Hash
	r.DiffURL = r.PageURL + "?diff=.." + r.Hash
	if api.IsAutomaticMerge(c) {
		r.Summary = w.lang.T("Merged automatically")
	}
	if c.Erased {
		r.Erased, r.Unverified, r.Summary = true, false, w.lang.T("Erased")
		if by := w.pages.Erasures().By(c.Hash); by != "" {
			r.Summary = w.lang.T("Erased by %s", by)
		}
	} else if c.From != nil {
		r.From = server.ShownPath(c.From.Path)
	}
	return r
}

func (w Words) isUnverified(c *storage.Commit) bool {
	return w.principal.Accounts && !scoped.IsVerified(c) && c.Author.Name != Anonymous
}

// Author returns the name by which a sentence calls the author of c, or the writers if c is an automatic merge.
func (w Words) Author(c *storage.Commit) string {
	if !api.IsAutomaticMerge(c) {
		return w.nameOf(c)
	}
	var names []string
	for _, edit := range automerge.Edits(w.commits, c) {
		names = append(names, w.writers(edit)...)
	}
	slices.Sort(names)
	return w.People(slices.Compact(names))
}

// nameOf returns the present display name of the account that has made or sent c in its own name if there is one, a translated "Anonymous" for
// an edit without a name, and otherwise the name in the commit.
func (w Words) nameOf(c *storage.Commit) string {
	if user := scoped.UserOf(c); user != "" {
		return cmp.Or(w.users.DisplayName(user), c.Author.Name)
	}
	if sender := scoped.SenderOf(c); sender.User != "" && sender.Name == c.Author.Name {
		return cmp.Or(w.users.DisplayName(sender.User), c.Author.Name)
	}
	if c.Author.Name == Anonymous {
		return w.lang.T("Anonymous")
	}
	return c.Author.Name
}

// writers returns the name of the author of c, followed by the co-authors if c comes from a collaborative editing
// session. In a wiki with accounts, a co-author who has only typed a name is marked "(not logged in)", since anybody
// can type any name.
func (w Words) writers(c *storage.Commit) []string {
	names := []string{w.nameOf(c)}
	for _, other := range coedit.MarkOf(c).CoAuthors {
		switch {
		case other.User != "":
			names = append(names, cmp.Or(w.users.DisplayName(other.User), other.Name))
		case other.Name == Anonymous:
			names = append(names, w.lang.T("Anonymous"))
		case w.principal.Accounts:
			names = append(names, w.lang.T("%s (not logged in)", other.Name))
		default:
			names = append(names, other.Name)
		}
	}
	return names
}

// byline returns whom a list credits with the commit c. That is all writers if they wrote together, "Ann (sent by Bob)"
// if the user Bob has imported or pushed Ann's commit, and otherwise just the author.
func (w Words) byline(c *storage.Commit) string {
	if coedit.IsMarked(c) {
		return w.lang.List(w.writers(c))
	}
	if sender := scoped.SenderOf(c); sender.Name != "" && sender.Name != c.Author.Name {
		return w.lang.T("%s (sent by %s)", w.Author(c), cmp.Or(w.users.DisplayName(sender.User), sender.Name))
	}
	return w.Author(c)
}

// AuthorsOf returns the names of the authors of commits, sorted and without repeats.
func (w Words) AuthorsOf(commits []*storage.Commit) []string {
	var names []string
	for _, c := range commits {
		names = append(names, api.Map(automerge.Edits(w.commits, c), w.nameOf)...)
	}
	slices.Sort(names)
	return slices.Compact(names)
}

// VersionAuthors returns the names of the people who wrote versions, the competing versions of a page, sorted and
// without repeats.
func (w Words) VersionAuthors(versions []page.Version) []string {
	return w.AuthorsOf(api.Map(versions, func(v page.Version) *storage.Commit { return v.Commit }))
}

// MaxPeople is the most names of people or nodes that a sentence lists before it says "others".
const MaxPeople = 3

// People joins names for use in a sentence. It lists at most [MaxPeople] names and counts the rest, as in
// "Ann, Bob, Cy and 2 others".
func (w Words) People(names []string) string {
	if more := len(names) - MaxPeople; more > 0 {
		names = append(names[:MaxPeople:MaxPeople], w.lang.T("%d others", more))
	}
	return w.lang.List(names)
}

// ConflictCause returns a sentence that says whose edits have put the page p into conflict. It tells three cases apart:
// somebody removed the page while others changed it, one person changed it on several nodes, or several people changed
// it differently.
func (w Words) ConflictCause(p *page.Page) string {
	names := w.VersionAuthors(p.Versions)
	edits := slices.DeleteFunc(slices.Clone(p.Versions), func(v page.Version) bool { return v.Deleted })
	if deletions := slices.DeleteFunc(slices.Clone(p.Versions), func(v page.Version) bool { return !v.Deleted }); len(deletions) > 0 {
		return w.lang.T("%s removed this page while %s changed it.", w.People(w.VersionAuthors(deletions)), w.People(w.VersionAuthors(edits)))
	}
	if len(names) == 1 {
		return w.lang.T("%s changed this page differently on several nodes.", names[0])
	}
	return w.lang.T("%s changed this page differently.", w.People(names))
}
