package html

import (
	"fmt"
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
func (h *Handler) conflictPage(w http.ResponseWriter, r *http.Request, p *page.Page) error {
	show := &web.Conflict{Chrome: h.pageChrome(r, p.Name, "conflict"), Why: changedDifferently(p), More: p.Omitted()}
	if w.Header().Get(through.OutdatedHeader) != "" {
		show.Why += " " + stillCopying + " This page may be outdated."
	}
	show.Chrome.Asks, show.Notices = true, h.keptNotices(p)
	left := maxSideBySide
	for _, v := range p.Versions {
		version := web.Version{Revision: h.Revision(v.Commit)}
		left -= len(v.Text)
		version.TooLong = left < 0
		if !v.Deleted && !version.TooLong {
			doc, err := h.renderText(r.Context(), p.Name, v.Text, h.Markdown.RenderPart)
			if err != nil {
				return err
			}
			version.Body = template.HTML(doc.Whole())
		}
		if v.Deleted {
			to, err := h.Pages.MovedBy(v.Commit.Hash)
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
	return server.AnswerPage(w, r, http.StatusOK, h.Web, "conflict", show)
}

// showConflict puts the text of an edit and the texts of others into the editor, as
// one text on top of theirs. It returns what happened, and what to do.
func showConflict(show *web.Edit, c *page.ConflictError) string {
	if c.OutOfSight { // the base stays, so that saving again publishes nothing
		return "Not saved: while you wrote, this page was moved to where you cannot read it. Your text is still below. " +
			"Keep a copy, and " + api.NextOutOfSight + "."
	}
	show.Base = JoinBase(c.Current.Heads)
	if !c.Current.Live {
		return fmt.Sprintf("Not saved yet: %s deleted this page while you wrote. Save again to bring it back with your text.", person(c.Current.Latest.Author.Name))
	}
	show.Yours = show.Text
	show.Text, show.Marker = c.Marked.Text, c.Marked.Marker
	others := []string{person(c.Current.Latest.Author.Name)}
	if len(c.Unseen) > 0 {
		others = authors(c.Unseen)
	}
	show.Others = people(others)
	switch {
	case len(c.Warnings) > 0:
		return askAboutWarnings(people(others), c)
	case c.Marked.Marker == 0:
		return fmt.Sprintf("Not saved yet: %s changed this page too. The text below has both changes. Check it, then save.", people(others))
	case len(c.Base) == 0 && !c.Current.Conflict:
		return fmt.Sprintf("Not saved yet: %s created this page while you wrote. %s", people(others), howToChoose(c.Marked))
	}
	return fmt.Sprintf("Not saved yet: %s changed the same lines. %s", people(others), howToChoose(c.Marked))
}

// howToChoose says what to do with a text that holds several versions.
func howToChoose(m page.Marked) string {
	if m.Left > 0 {
		left := m.Left
		m.Left = 0
		are := "versions are"
		if left == 1 {
			are = "version is"
		}
		return fmt.Sprintf("%s %d %s too long to be shown here; see the page's history.", howToChoose(m), left, are)
	}
	if m.Marker == 0 {
		return "The text below has all changes. Check it, then save."
	}
	return "Choose one, then save. Everything else is merged already."
}

// changedDifferently names the authors of conflicting versions.
func changedDifferently(p *page.Page) string {
	names := authors(p.Versions)
	edits := slices.DeleteFunc(slices.Clone(p.Versions), func(v page.Version) bool { return v.Deleted })
	if deletions := slices.DeleteFunc(slices.Clone(p.Versions), func(v page.Version) bool { return !v.Deleted }); len(deletions) > 0 {
		return people(authors(deletions)) + " removed this page while " + people(authors(edits)) + " changed it."
	}
	if len(names) == 1 {
		return people(names) + " changed this page differently on several nodes."
	}
	return people(names) + " changed this page differently."
}

// authors returns who wrote the versions, as authorsOf does.
func authors(versions []page.Version) []string {
	commits := make([]*storage.Commit, len(versions))
	for i, v := range versions {
		commits[i] = v.Commit
	}
	return authorsOf(commits)
}

// authorsOf returns who made the commits, each once, in the order of their names.
func authorsOf(commits []*storage.Commit) []string {
	var names []string
	for _, c := range commits {
		if name := person(c.Author.Name); !slices.Contains(names, name) {
			names = append(names, name)
		}
	}
	slices.Sort(names)
	return names
}

// person is how a sentence calls the author of an edit.
func person(name string) string {
	if name == "anonymous" {
		return "Anonymous"
	}
	return name
}

// maxPeople is how many names a sentence lists.
const maxPeople = 3

// people lists names for a sentence.
func people(names []string) string {
	if more := len(names) - maxPeople; more > 0 {
		names = append(names[:maxPeople:maxPeople], web.Plural(more, "other"))
	}
	last := len(names) - 1
	if last <= 0 {
		return strings.Join(names, "")
	}
	return strings.Join(names[:last], ", ") + " and " + names[last]
}
