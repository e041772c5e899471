package editing

import (
	"net/http"
	"slices"

	"github.com/erwik/erwik/wiki/html/internal/layout"
	"github.com/erwik/erwik/wiki/internal/through"
	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/web"
)

// showConflict puts the text of an edit and the texts of others into the editor, as
// one text on top of theirs. It returns what happened, and what to do.
func (h *Handler) showConflict(show *web.Edit, c *page.ConflictError) string {
	if c.OutOfSight { // the base stays, so that saving again publishes nothing
		return h.lang.T("Not saved: while you wrote, this page was moved to where you cannot read it. Your text is still below. " +
			"Keep a copy, and ask whoever moved the page, or an admin, for access.")
	}
	show.Base = layout.JoinBase(c.Current.Heads)
	erased := h.lang.T("Not saved yet: the version that you edited was erased. Your text may hold what was erased: remove that before you save.")
	if c.Erased && !c.Current.Live {
		return erased
	}
	if !c.Current.Live {
		return h.lang.T("Not saved yet: %s deleted this page while you wrote. Save again to bring it back with your text.", h.words.Author(c.Current.Latest))
	}
	show.Yours = show.Text
	show.Text, show.Marker = c.Marked.Text, c.Marked.Marker
	others := []string{h.words.Author(c.Current.Latest)}
	if len(c.Unseen) > 0 {
		others = h.words.VersionAuthors(c.Unseen)
	}
	show.Others = h.words.People(others)
	switch {
	case c.Erased:
		return erased
	case len(c.Warnings)+len(c.Clashes) > 0:
		return h.askAboutWarnings(h.words.People(others), c)
	case c.Marked.Marker == 0:
		return h.lang.T("Not saved yet: %s changed this page too. The text below has both changes. Check it, then save.", h.words.People(others))
	case len(c.Base) == 0 && !c.Current.Conflict:
		return h.lang.T("Not saved yet: %s created this page while you wrote. %s", h.words.People(others), h.howToChoose(c.Marked))
	}
	return h.lang.T("Not saved yet: %s changed the same lines. %s", h.words.People(others), h.howToChoose(c.Marked))
}

// howToChoose says what to do with a text that holds several versions.
func (h *Handler) howToChoose(m page.Marked) string {
	how := h.lang.T("Choose one, then save. Everything else is merged already.")
	if m.Marker == 0 {
		how = h.lang.T("The text below has all changes. Check it, then save.")
	}
	if m.Left > 0 {
		how += " " + h.lang.T("%d versions are too long to be shown here; see the page's history.", m.Left)
	}
	return how
}

// offerBetterMerge gives the editor of a merge with warnings a repaired text, or both versions of the doubtful places.
func (h *Handler) offerBetterMerge(r *http.Request, show *web.Edit, reading through.Reading) error {
	p := reading.Page
	notice := h.lang.T("This text is a merge.") + " " + h.words.ListWarnings(p.Warnings)
	if reading.From == "" && !r.URL.Query().Has("rev") { // a page of another node has no history here
		marked, err := h.wiki.Pages.Marked(r.Context(), p)
		if err != nil {
			return err
		}
		if marked.Text != show.Text && marked.Left == 0 {
			show.Text, show.Marker = marked.Text, marked.Marker
			notice += " " + h.howToRepair(marked)
		}
	}
	show.Notices = []web.Notice{{Class: "warn", Text: notice}}
	return nil
}

// askAboutWarnings says why an edit was not saved although its lines merge.
func (h *Handler) askAboutWarnings(others string, c *page.ConflictError) string {
	why := h.lang.T("Not saved yet: %s changed this page too, and a merge could change the meaning. %s", others, h.words.ListWarnings(slices.Concat(c.Clashes, c.Warnings)))
	return why + " " + h.howToRepair(c.Marked)
}

func (h *Handler) howToRepair(m page.Marked) string {
	if m.Marker > 0 {
		return h.howToChoose(m)
	}
	return h.lang.T("The text below has both changes, repaired where that was possible. Check it, then save.")
}
