package html

import (
	"html/template"
	"net/http"
	"slices"
	"strings"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/internal/through"
	"github.com/erwik/erwik/wiki/merge"
	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/server"
	"github.com/erwik/erwik/wiki/web"
)

// maxSideBySide is how much text, in bytes, is shown side by side. Versions beyond
// it are only linked.
const maxSideBySide = page.MaxText

// maxDiffering is in how many lines the page of a conflict looks for what differs.
const maxDiffering = 200

// conflictPage shows all versions side by side.
func (h *conflictHandler) conflictPage(w http.ResponseWriter, r *http.Request, p *page.Page) error {
	show := &web.Conflict{Chrome: h.layout.pageChrome(r, p.Name, "conflict"), Why: h.words.changedDifferently(p), More: p.Omitted()}
	if w.Header().Get(through.OutdatedHeader) != "" {
		show.Why += " " + h.notices.stillCopying(h.lang.T("This page may be outdated."))
	}
	show.Chrome.Asks, show.Notices = true, h.keptNotices(p)
	left := maxSideBySide
	for _, v := range p.Versions {
		version := web.Version{Revision: h.words.Revision(v.Commit)}
		left -= len(v.Text)
		version.TooLong = left < 0
		if !v.Deleted && !version.TooLong {
			doc, err := h.renderer.renderPart(r.Context(), p.Name, v.Text)
			if err != nil {
				return err
			}
			version.Body = template.HTML(doc.Whole())
		}
		if v.Deleted {
			to, err := h.wiki.Pages.MovedBy(v.Commit.Hash)
			if err != nil {
				return err
			}
			if to != "" {
				version.RenamedTo = &web.Link{URL: server.PageURL(to), Text: string(to)}
			}
		}
		show.Versions = append(show.Versions, version)
	}
	if v := p.Versions; len(v) == 2 && !v[0].Deleted && !v[1].Deleted {
		hunks, _, err := merge.Diff(r.Context(), string(v[0].Text), string(v[1].Text), maxDiffering)
		if err != nil {
			return err
		}
		authors := map[merge.Op]string{merge.Remove: show.Versions[0].Author, merge.Add: show.Versions[1].Author}
		for _, hunk := range hunks {
			for _, line := range hunk.Lines {
				if author := authors[line.Op]; author != "" && strings.TrimSpace(line.Text) != "" {
					show.Differ = append(show.Differ, web.OwnLine{Author: author, Line: line})
				}
			}
		}
	}
	screen, err := h.conflictScreen(r, show, p)
	if err != nil {
		return err
	}
	return h.layout.Respond(w, r, http.StatusOK, screen)
}

// showConflict puts the text of an edit and the texts of others into the editor, as
// one text on top of theirs. It returns what happened, and what to do.
func (h *editingHandler) showConflict(show *web.Edit, c *page.ConflictError) string {
	if c.OutOfSight { // the base stays, so that saving again publishes nothing
		return h.lang.T("Not saved: while you wrote, this page was moved to where you cannot read it. Your text is still below. " +
			"Keep a copy, and ask whoever moved the page, or an admin, for access.")
	}
	show.Base = joinBase(c.Current.Heads)
	erased := h.lang.T("Not saved yet: the version that you edited was erased. Your text may hold what was erased: remove that before you save.")
	if c.Erased && !c.Current.Live {
		return erased
	}
	if !c.Current.Live {
		return h.lang.T("Not saved yet: %s deleted this page while you wrote. Save again to bring it back with your text.", h.words.author(c.Current.Latest))
	}
	show.Yours = show.Text
	show.Text, show.Marker = c.Marked.Text, c.Marked.Marker
	others := []string{h.words.author(c.Current.Latest)}
	if len(c.Unseen) > 0 {
		others = h.words.authors(c.Unseen)
	}
	show.Others = h.words.people(others)
	switch {
	case c.Erased:
		return erased
	case len(c.Warnings)+len(c.Clashes) > 0:
		return h.askAboutWarnings(h.words.people(others), c)
	case c.Marked.Marker == 0:
		return h.lang.T("Not saved yet: %s changed this page too. The text below has both changes. Check it, then save.", h.words.people(others))
	case len(c.Base) == 0 && !c.Current.Conflict:
		return h.lang.T("Not saved yet: %s created this page while you wrote. %s", h.words.people(others), h.howToChoose(c.Marked))
	}
	return h.lang.T("Not saved yet: %s changed the same lines. %s", h.words.people(others), h.howToChoose(c.Marked))
}

// howToChoose says what to do with a text that holds several versions.
func (h *editingHandler) howToChoose(m page.Marked) string {
	how := h.lang.T("Choose one, then save. Everything else is merged already.")
	if m.Marker == 0 {
		how = h.lang.T("The text below has all changes. Check it, then save.")
	}
	if m.Left > 0 {
		how += " " + h.lang.T("%d versions are too long to be shown here; see the page's history.", m.Left)
	}
	return how
}

// changedDifferently names the authors of conflicting versions.
func (w wording) changedDifferently(p *page.Page) string {
	names := w.authors(p.Versions)
	edits := slices.DeleteFunc(slices.Clone(p.Versions), func(v page.Version) bool { return v.Deleted })
	if deletions := slices.DeleteFunc(slices.Clone(p.Versions), func(v page.Version) bool { return !v.Deleted }); len(deletions) > 0 {
		return w.lang.T("%s removed this page while %s changed it.", w.people(w.authors(deletions)), w.people(w.authors(edits)))
	}
	if len(names) == 1 {
		return w.lang.T("%s changed this page differently on several nodes.", names[0])
	}
	return w.lang.T("%s changed this page differently.", w.people(names))
}

// authors returns who wrote the versions, as authorsOf does.
func (w wording) authors(versions []page.Version) []string {
	return w.authorsOf(api.Map(versions, func(v page.Version) *storage.Commit { return v.Commit }))
}
