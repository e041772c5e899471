package reading

import (
	"context"
	"net/http"
	"net/url"

	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/remotepage"
	"github.com/erwik/erwik/wiki/server"
	"github.com/erwik/erwik/wiki/ui/layout"
	"github.com/erwik/erwik/wiki/ui/screens"
	"github.com/erwik/erwik/wiki/web"
)

// missingPage answers a request for the page p, which does not exist at present. The first case that applies decides:
//   - The page was renamed to one new name: redirect there.
//   - The name is a folder, and the reader has neither just deleted the page, nor asks for it with ?deleted: show the
//     folder's index page or list.
//   - The name was a folder that has moved: redirect there.
//   - Nothing was ever here, and a reader who may write has followed a link in the wiki: open the editor.
//   - Otherwise answer 404, with what happened to the page, the pages that link to it, and similar names.
func (h *Handler) missingPage(w http.ResponseWriter, r *http.Request, p *page.Page) error {
	to, err := h.Wiki.Pages.MovedTo(r.Context(), p)
	if err != nil {
		return err
	}
	if len(to) == 1 {
		w.Header()["Cache-Control"] = server.ValueNoCache
		http.Redirect(w, r, layout.WithQuery(to[0], "from", string(p.Name)), http.StatusTemporaryRedirect)
		return nil
	}
	isFolder, err := h.isFolder(r.Context(), p)
	if err != nil {
		return err
	}
	if len(to) == 0 && isFolder && !r.URL.Query().Has("saved") && !r.URL.Query().Has("deleted") {
		if index := h.Wiki.Catalog.IndexOf(string(p.Name)); index != "" {
			w.Header()["Cache-Control"] = server.ValueNoCache
			http.Redirect(w, r, server.PageURL(index), http.StatusTemporaryRedirect)
			return nil
		}
		return h.lists.Folder(w, r, string(p.Name))
	}
	if p.Latest == nil {
		folder, err := h.Wiki.Pages.FolderMovedTo(p.Name)
		if err != nil {
			return err
		}
		if folder != "" {
			w.Header()["Cache-Control"] = server.ValueNoCache
			http.Redirect(w, r, server.PageURL(folder), http.StatusTemporaryRedirect)
			return nil
		}
	}
	notices, err := h.Notices.AboutLastDeletion(p.Name)
	if err != nil {
		return err
	}
	if p.Latest == nil && len(notices) == 0 && followsLink(r) && h.Wiki.Principal.Writes.Has(string(p.Name)) && !h.Layout.Reader(r).Account.ReadOnly {
		w.Header().Set("Cache-Control", "no-store")
		http.Redirect(w, r, server.PageURL(p.Name)+"?edit", http.StatusSeeOther)
		return nil
	}
	chrome := h.Layout.PageChrome(r, p.Name, "missing")
	chrome.Missing = true
	show := &web.Missing{Chrome: chrome, Files: h.Layout.Menu().FilesLink(string(p.Name))}
	for _, name := range to {
		show.Moved = append(show.Moved, h.Titles.PageItem(name))
	}
	switch {
	case p.Latest == nil:
	case p.Latest.Erased && h.Wiki.Pages.Erasures().Now().Count(p.Latest.Parents) > 0:
		notices = append(notices, web.Notice{Text: h.Lang.T("This page was erased.")})
	default:
		show.EraseURL = screens.EraseURL(h.Wiki.Guard.Identify(r), string(p.Name), "")
		show.Deleted, show.Undo = new(h.Words.Revision(p.Latest)), r.URL.Query().Has("saved")
	}
	if show.OutOfSight, err = h.Wiki.Pages.OutOfSight(p); err != nil {
		return err
	}
	links, _, err := h.Wiki.Catalog.Backlinks(r.Context(), string(p.Name), "", layout.ShownBacklinks)
	if err != nil {
		return err
	}
	show.LinkedFrom, show.Linked = h.Titles.LinkItems(links), h.Words.LinkCount(len(links))
	for _, s := range h.Wiki.Catalog.Suggest(p.Name.Title(), 3) {
		show.Similar = append(show.Similar, h.Titles.PageItem(s.Name))
	}
	show.Notices = notices
	return h.Layout.Respond(w, r, http.StatusNotFound, screens.Missing(show))
}

// isFolder reports whether the catalog has pages below the name of p, or files or empty folders if no page was ever
// there: a deleted page leaves them behind. It waits a moment for those that only the store has so far, as just after their save or a start.
func (h *Handler) isFolder(ctx context.Context, p *page.Page) (bool, error) {
	folder, filesCount := string(p.Name), p.Latest == nil
	if isKept, err := h.Wiki.Readers.Folders().Has(folder); isKept && filesCount || err != nil {
		return isKept, err
	}
	isKnown := func() bool {
		return h.Wiki.Catalog.Count(folder) > 0 || filesCount && h.Wiki.Catalog.CountFiles(folder) > 0
	}
	isCurrent := h.Wiki.Catalog.Reached() >= h.Wiki.Pages.Position()
	if known := isKnown(); known || isCurrent {
		return known, nil
	}
	pages, _, err := h.Wiki.Pages.Pages(folder+"/", "", 1)
	if err != nil {
		return false, err
	}
	files, _, err := h.Wiki.Pages.FileNames(folder+"/", "", 1)
	if err != nil {
		return false, err
	}
	if len(pages) > 0 || filesCount && len(files) > 0 {
		remotepage.AwaitSaves(ctx, h.Wiki)
	}
	return isKnown(), nil
}

// followsLink reports whether the Referer of r is another page of this wiki. People who follow a link to a missing page
// probably want to write it, whereas a typed address may just be wrong.
func followsLink(r *http.Request) bool {
	from, err := url.Parse(r.Referer())
	return err == nil && r.Host != "" && from.Host == r.Host && from.Path != r.URL.Path
}
