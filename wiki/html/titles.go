package html

import (
	"cmp"
	"context"
	"slices"

	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/catalog"
	"github.com/erwik/erwik/wiki/markdown"
	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/web"
)

// This file says what menus and lists call a page. The catalog has no title of a page that the reader may not read.

// shownTitle returns the title of a page, or else the last part of a name.
func (t pageTitles) shownTitle(name page.Name) string {
	return cmp.Or(t.catalog.Heading(name), name.Title())
}

// titleInFolder is shownTitle for a list that mixes folders.
func (t pageTitles) titleInFolder(name page.Name) string {
	return withFolder(name, t.catalog.Heading(name))
}

func withFolder(name page.Name, title string) string {
	if title == "" || name.Folder() == "" {
		return cmp.Or(title, string(name))
	}
	return name.Folder() + " / " + title
}

// titleBytes is how much of a deleted page is searched for its title.
const titleBytes = 8 << 10

// lastTitle returns the title that a page had before a deletion, or "" if the reader gets none.
func (h *historyHandler) lastTitle(ctx context.Context, name page.Name, deletion *storage.Commit) string {
	if len(deletion.Parents) == 0 {
		return ""
	}
	_, text, err := h.pages.Revision(name, deletion.Parents[0])
	if err != nil {
		return ""
	}
	outline, err := h.markdown.Outline(ctx, text[:min(len(text), titleBytes)])
	if err != nil {
		return ""
	}
	return outline.Title
}

// branchesOf lists entries of one folder. Those that share a title have their names below it.
func (t pageTitles) branchesOf(children []catalog.Child) []web.Branch {
	branches := make([]web.Branch, len(children))
	uses := make(map[string]int, len(children))
	for i, c := range children {
		title := t.shownTitle(page.Name(c.Path))
		branches[i] = web.Branch{Link: web.Link{URL: markdown.URL(c.Path), Text: title}, Pages: c.Pages}
		uses[title]++
	}
	for i, c := range children {
		if title := branches[i].Text; uses[title] > 1 && title != c.Name {
			branches[i].Title = c.Name
		}
	}
	return branches
}

// breadcrumbs returns the folders of a page, the outermost first.
func (t pageTitles) breadcrumbs(name page.Name) (all []web.Link) {
	for folder := name.Folder(); folder != ""; folder = page.Name(folder).Folder() {
		all = append(all, web.Link{URL: markdown.URL(folder), Text: t.shownTitle(page.Name(folder))})
	}
	slices.Reverse(all)
	return all
}

// showTitles puts titles in the place of names, in a finished list of changes.
func (h *historyHandler) showTitles(days []web.Day) {
	retitle := func(changes []web.Revision) {
		for i, c := range changes {
			if !c.Deleted { // another page may have its name by now
				changes[i].Page = h.titles.titleInFolder(page.Name(c.Page))
			}
		}
	}
	for _, day := range days {
		for _, by := range day.People {
			retitle(by.Items)
			retitle(by.More)
		}
	}
}
