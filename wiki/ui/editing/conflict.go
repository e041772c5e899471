package editing

import (
	"net/http"
	"slices"
	"strings"

	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/remotepage"
	"github.com/erwik/erwik/wiki/ui/layout"
	"github.com/erwik/erwik/wiki/web"
)

// showConflict prepares the editor, which holds the author's text, for another try after the save has met the conflict
// c. It returns the notice that says what happened and what to do.
//
// Normally the text is replaced with a merge of the author's and the others' changes, with markers where they clash.
// The form then names the page's present versions as those being edited, so that the next save resolves the conflict.
// If the page was deleted meanwhile, the author's text is kept. If the page was moved to where the author cannot read
// it, nothing changes.
func (h *Handler) showConflict(show *web.Edit, c *page.ConflictError) string {
	if c.OutOfSight { // the base stays, so that saving again publishes nothing
		return h.Lang.T("Not saved: while you wrote, this page was moved to where you cannot read it. Your text is still below. " +
			"Keep a copy, and ask whoever moved the page, or an admin, for access.")
	}
	show.Base = layout.JoinBase(c.Current.Heads)
	erased := h.Lang.T("Not saved yet: the version that you edited was erased. Your text may hold what was erased: remove that before you save.")
	if c.Erased && !c.Current.Live {
		return erased
	}
	if !c.Current.Live {
		return h.Lang.T("Not saved yet: %s deleted this page while you wrote. Save again to bring it back with your text.", h.Words.Author(c.Current.Latest))
	}
	show.Yours = show.Text
	show.Text, show.Marker = h.withNames(c.Marked, c.Unseen), c.Marked.Marker
	others := []string{h.Words.Author(c.Current.Latest)}
	if len(c.Unseen) > 0 {
		others = h.Words.VersionAuthors(c.Unseen)
	}
	show.Others = h.Words.People(others)
	switch {
	case c.Erased:
		return erased
	case len(c.Warnings)+len(c.Clashes) > 0:
		return h.askAboutWarnings(h.Words.People(others), c)
	case c.Marked.Marker == 0:
		return h.Lang.T("Not saved yet: %s changed this page too. The text below has both changes. Check it, then save.", h.Words.People(others))
	case len(c.Base) == 0 && !c.Current.Conflict:
		return h.Lang.T("Not saved yet: %s created this page while you wrote. %s", h.Words.People(others), h.howToChoose(c.Marked))
	}
	return h.Lang.T("Not saved yet: %s changed the same lines. %s", h.Words.People(others), h.howToChoose(c.Marked))
}

// offerVersions prepares the editor for the page p, which is in conflict: it gets all versions as one text, and a
// notice that says what has happened, and what saving does.
func (h *Handler) offerVersions(r *http.Request, show *web.Edit, p *page.Page) error {
	marked, err := h.Wiki.Pages.Marked(r.Context(), p)
	if err != nil {
		return err
	}
	to, err := h.Wiki.Pages.WaitsFor(p)
	if err != nil {
		return err
	}
	notice := h.Words.ConflictCause(p) + " " + h.howToChoose(marked)
	if to != "" && h.Layout.MayWrite(r, to) {
		notice = h.Lang.T("This page is now “%s”. Saving merges the text below into it.", to)
		if marked.Marker > 0 {
			notice += " " + h.howToChoose(marked)
		}
	}
	show.Text, show.Marker = h.withNames(marked, p.Versions), marked.Marker
	show.Notices = []web.Notice{{Class: "warn", Text: notice}}
	return nil
}

// withNames returns the text of m, whose markers then call the authors of the versions as other screens do.
func (h *Handler) withNames(m page.Marked, versions []page.Version) string {
	var labels []string
	for _, v := range versions {
		if v.Commit.Author.Name != layout.Anonymous { // the script translates it
			labels = append(labels, page.VersionLabel(v.Commit, v.Commit.Author.Name), page.VersionLabel(v.Commit, h.Words.Author(v.Commit)))
		}
	}
	return strings.NewReplacer(labels...).Replace(m.Text)
}

// howToChoose returns the instruction for an editor that holds m, the combined text of several versions: to choose
// between the versions if m has conflict markers, and otherwise just to check the text. It also says how many versions
// were too long to be included.
func (h *Handler) howToChoose(m page.Marked) string {
	how := h.Lang.T("Choose one, then save. Everything else is merged already.")
	if m.Marker == 0 {
		how = h.Lang.T("The text below has all changes. Check it, then save.")
	}
	if m.Left > 0 {
		how += " " + h.Lang.T("%d versions are too long to be shown here; see the page's history.", m.Left)
	}
	return how
}

// offerBetterMerge prepares the editor for a page whose text is an automatic merge that may have changed the meaning.
// It shows the merge's warnings and, where possible, replaces the editor's text with a repaired merge, or with both
// versions of each doubtful passage.
//
// The text is left alone if r asks for an old revision. It is also left alone if this node is still copying the wiki
// and had to fetch the page from a peer, because redoing the merge needs the page's history.
func (h *Handler) offerBetterMerge(r *http.Request, show *web.Edit, reading remotepage.Reading) error {
	p := reading.Page
	notice := h.Lang.T("This text is a merge.") + " " + h.Words.ListWarnings(p.Warnings)
	if reading.From == "" && !r.URL.Query().Has("rev") { // a page of another node has no history here
		marked, err := h.Wiki.Pages.Marked(r.Context(), p)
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

// askAboutWarnings returns the notice for an edit that was not saved because merging it with concurrent edits could
// change the meaning. The notice names the other authors, lists the warnings in c, and says how to proceed.
func (h *Handler) askAboutWarnings(others string, c *page.ConflictError) string {
	why := h.Lang.T("Not saved yet: %s changed this page too, and a merge could change the meaning. %s", others, h.Words.ListWarnings(slices.Concat(c.Clashes, c.Warnings)))
	return why + " " + h.howToRepair(c.Marked)
}

// howToRepair returns the instruction for an editor that holds m, the replacement for a doubtful merge: to choose a
// version if m has conflict markers, and otherwise to check the automatically repaired text.
func (h *Handler) howToRepair(m page.Marked) string {
	if m.Marker > 0 {
		return h.howToChoose(m)
	}
	return h.Lang.T("The text below has both changes, repaired where that was possible. Check it, then save.")
}
