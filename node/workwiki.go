package node

import (
	"cmp"
	"context"
	"iter"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/internal/lib/calendar"
	"github.com/erwik/erwik/internal/route"
	"github.com/erwik/erwik/team/comment/mention"
	"github.com/erwik/erwik/team/work"
	"github.com/erwik/erwik/wiki/markdown"
	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/ui"
)

const (
	// indexWait is how long a list of tasks waits for the catalog.
	indexWait = 2 * time.Second
	// maxEditedNames is how many names are followed to find somebody's recent pages.
	maxEditedNames = 100
)

// workWiki gives the page My work the wiki as its caller may use it.
type workWiki struct{ *teamWiki }

func (w workWiki) AwaitIndex(ctx context.Context) bool {
	ctx, cancel := context.WithTimeout(ctx, indexWait)
	defer cancel()
	return w.wiki.Catalog.Await(ctx) == nil && w.wiki.NodeInfo.Copying() == nil
}

func (w workWiki) Tasks(by authz.Principal, q work.Query) (_ iter.Seq[work.Task], err error) {
	whom := mention.OfName(q.For)
	if q.For == "" && by.User != "" {
		if whom, err = mention.OfUser(peopleOf(w.Node), by.User); err != nil {
			return nil, err
		}
	}
	return func(yield func(work.Task) bool) {
		for _, p := range w.wiki.For(by).Catalog.Tasks(whom.Names) {
			if p.Page < q.From {
				continue
			}
			archived := w.wiki.Catalog.IsArchived(page.Name(p.Page))
			if archived && q.SkipsArchived {
				continue
			}
			title := cmp.Or(w.wiki.Catalog.Heading(page.Name(p.Page)), page.Name(p.Page).Title())
			for _, t := range p.Tasks {
				task := work.Task{Path: p.Page, Title: title, Text: t.Text, ID: t.ID, Commit: p.Commit, Offset: t.At, Due: t.Due, Archived: archived}
				if whom.IsIn(t.Prose) && !yield(task) {
					return
				}
			}
		}
	}, nil
}

func (w workWiki) Reviews(by authz.Principal, owners []string, until calendar.Date) (due []api.ReviewedPage, err error) {
	due = w.wiki.For(by).Catalog.DueForReview(until)
	if len(due) == 0 || len(owners) == 0 && by.User == "" {
		return due, nil
	}
	owner := mention.OwnerNamed(owners...)
	if len(owners) == 0 {
		if owner, err = mention.OwnerOf(peopleOf(w.Node), by.User); err != nil {
			return nil, err
		}
	}
	return slices.DeleteFunc(due, func(p api.ReviewedPage) bool { return !owner.IsAmong(p.Owners) }), nil
}

func (w workWiki) Tick(c route.Call, tick work.Tick) (found bool, err error) {
	ctx, by := c.Context(), c.Principal()
	place, err := w.wiki.Pages.Resolve(tick.Commit)
	if err != nil || len(place.Names) != 1 || !by.CanRead(string(place.Names[0])) {
		return false, err
	}
	view := w.wiki.For(by)
	p, err := view.Pages.Page(ctx, place.Names[0])
	if err != nil || !p.Live {
		return false, err
	}
	if p.Conflict { // a save would decide it
		c.W.Header().Set("Erwik-Conflict", "page") // for the script, since the answer is HTML
		return false, api.Refuse(http.StatusConflict, "conflict", "resolve the conflict first", "the page has an unresolved edit conflict")
	}
	outline, err := view.Markdown.Outline(ctx, p.Text)
	if err != nil {
		return false, err
	}
	tasks := outline.Tasks()
	at := slices.IndexFunc(tasks, func(t markdown.Task) bool { return t.ID == tick.ID })
	if at < 0 || tasks[at].Done == tick.Done {
		return at >= 0, nil
	}
	edit := page.Edit{Name: p.Name, Base: p.Heads, Author: cmp.Or(by.Name, w.TypedName(c.R)), Summary: "ticked a task"}
	if !tick.Done {
		edit.Summary = "opened a task again"
	}
	if edit.Text, found = markdown.Tick(p.Text, tasks[at].At, tick.Done); !found {
		return false, nil
	}
	_, err = view.Save(c.W, c.R, func() (page.Saved, error) { return view.Pages.Save(ctx, edit) })
	return true, err
}

func (w workWiki) Edited(by authz.Principal, typed string, most int) (pages []work.Edited, err error) {
	changes, err := w.lastChanges(by, typed)
	if err != nil {
		return nil, err
	}
	listed := map[string]bool{}
	for _, change := range changes {
		names, err := w.PagesOf(change)
		if err != nil {
			return nil, err
		}
		for _, name := range names {
			if listed[name] || !by.CanRead(name) || !w.wiki.Pages.IsLive(page.Name(name)) {
				continue
			}
			listed[name] = true
			title := cmp.Or(w.wiki.Catalog.Heading(page.Name(name)), page.Name(name).Title())
			pages = append(pages, work.Edited{Path: name, Title: title, Time: change.Time})
			if len(pages) == most {
				return pages, nil
			}
		}
	}
	return pages, nil
}

// lastChanges returns somebody's last change under each name, the newest first.
func (w workWiki) lastChanges(by authz.Principal, typed string) ([]api.Activity, error) {
	seen := map[string]bool{}
	return w.wiki.RecentEdits(nil, func(a api.Activity) bool {
		isOwn := a.User == by.User
		if by.User == "" {
			isOwn = typed == "" || a.Author == typed
		}
		if !isOwn || len(seen) == maxEditedNames || seen[a.Page] {
			return false
		}
		if a.Kind != api.PageChanged || strings.HasPrefix(a.Page, page.FilesFolder) || !by.CanRead(a.Page) {
			return false
		}
		seen[a.Page] = true
		return true
	})
}

func (w workWiki) Unread(by authz.Principal) ([]api.InboxItem, error) {
	return w.team.watches.Unread(by)
}

func (workWiki) TypedName(r *http.Request) string { return ui.TypedName(r) }

func (w workWiki) Shown(by authz.Principal, name, words string) string {
	return w.team.comments.Named(by, name, words)
}

func (workWiki) WithoutDue(words string) string { return markdown.WithoutDueDate(words) }
