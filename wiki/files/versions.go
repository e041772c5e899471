package files

import (
	"net/http"
	"slices"

	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/server"
	"github.com/erwik/erwik/wiki/ui/history"
	"github.com/erwik/erwik/wiki/ui/layout"
	"github.com/erwik/erwik/wiki/ui/media"
	"github.com/erwik/erwik/wiki/ui/screens"
	"github.com/erwik/erwik/wiki/web"
)

// filePage serves GET /-/files/{path}?history: revisions, the choices of a conflict, and forms to replace
// or delete the file. The revisions include those under its earlier names; with &name, they are all that were saved
// under this one, even of other files.
func (h *Handler) filePage(w http.ResponseWriter, r *http.Request, name page.FileName) error {
	before, err := server.ArrivalOf(r)
	if err != nil {
		return err
	}
	f, err := h.Pages.File(name)
	if err != nil {
		return err
	}
	byName, isRenamed := r.URL.Query().Has("name"), h.Pages.RenamedTo(page.Name(name.Shown())) != ""
	if isRenamed && !byName {
		return h.goneFile(w, r, f)
	}
	var revisions []storage.Revision
	address := versionsURL(name)
	if byName {
		address += "&name"
		revisions, err = h.Pages.FileHistory(name, before, history.PageLength+1)
	} else {
		revisions, err = h.Pages.Lineage(page.Name(name.Shown()), before, history.PageLength+1)
	}
	if err != nil {
		return err
	}
	revisions, next := server.CutList(history.PageLength, revisions)
	if len(revisions) == 0 && before == 0 {
		return h.missingFile(w, r, f)
	}
	show, err := h.fileScreen(r, f)
	if err != nil {
		return err
	}
	show.Renamed = isRenamed
	for _, c := range revisions {
		row, err := h.versionRow(r, f, c)
		if err != nil {
			return err
		}
		show.Items = append(show.Items, row)
	}
	if next != "" {
		show.NextURL = address + "&cursor=" + next
	} else if !byName && history.FollowsOthers(revisions, name.Path()) {
		show.OthersURL = address + "&name"
	}
	return screens.Respond(w, r, http.StatusOK, h.Web, screens.File(show))
}

// fileScreen returns the screen of a file, but for the list of its revisions.
func (h *Handler) fileScreen(r *http.Request, f *page.File) (*web.File, error) {
	name := f.Name
	show := &web.File{Chrome: h.Layout().Chrome(r, name.Title()), Name: string(name), URL: fileURL(name), Live: f.Live, Image: f.Live && name.IsImage(), Form: h.fileForm(r)}
	show.Chrome.Folders = folderLinks(name)
	show.EraseURL = screens.EraseURL(h.Guard.Identify(r), name.Shown(), "")
	show.Form.Action, show.Form.Fixed, show.Form.Base = show.URL, true, layout.JoinBase(f.Heads)
	show.Form.Locked = h.Layout().IsLocked(name.Shown())
	deleted, err := h.Pages.DeletedFile(name)
	if err != nil {
		return nil, err
	}
	show.Deleted = deleted != nil
	if show.Choices, err = h.choices(f); err != nil {
		return nil, err
	}
	show.Remarks, err = h.remarks(r, f)
	return show, err
}

// folderLinks returns links to the files of the folders that contain a file, the outermost first.
func folderLinks(name page.FileName) (all []web.Link) {
	for folder := page.Name(name).Folder(); folder != ""; folder = page.Name(folder).Folder() {
		all = append(all, web.Link{URL: layout.FilesURL(folder), Text: page.Name(folder).Title()})
	}
	slices.Reverse(all)
	return all
}

// versionRow describes one revision in the list of the file f.
func (h *Handler) versionRow(r *http.Request, f *page.File, c storage.Revision) (web.FileRow, error) {
	if c.Erased {
		return web.FileRow{Revision: h.Layout().Words().Revision(c.Commit)}, nil
	}
	savedAs, _ := page.FileOfPath(c.Path)
	v, err := h.Pages.FileRevision(savedAs, c.Hash)
	if err != nil {
		return web.FileRow{}, err
	}
	present, err := h.Pages.FileAfterRenames(c.Hash)
	if err != nil {
		return web.FileRow{}, err
	}
	row := h.fileRow(v)
	row.EraseURL = screens.EraseURL(h.Guard.Identify(r), savedAs.Shown(), c.Hash.String())
	row.Current = slices.Contains(f.Heads, c.Hash)
	row.Restores = v.Manifest != nil && present == f.Name && !h.Layout().IsLocked(f.Name.Shown())
	return row, nil
}

// choices returns the versions of a file in conflict, or nil.
func (h *Handler) choices(f *page.File) (all []web.FileChoice, _ error) {
	for _, v := range f.Versions {
		choice := web.FileChoice{FileRow: h.fileRow(v), Shown: v == f.Shown}
		if v.Manifest == nil {
			to, err := h.Pages.MovedBy(v.Hash)
			if err != nil {
				return nil, err
			}
			if to != "" {
				choice.RenamedTo = &web.Link{URL: server.PageURL(to) + "?history", Text: page.PathOf(string(to))}
			}
		}
		all = append(all, choice)
	}
	return all, nil
}

// remarks returns the notices at the top of the screen of a file.
func (h *Handler) remarks(r *http.Request, f *page.File) ([]web.Notice, error) {
	remarks, err := h.readersNotices(f.Name)
	if err != nil {
		return nil, err
	}
	unsearched, err := h.searchNotices(f)
	if err != nil {
		return nil, err
	}
	remarks = append(remarks, unsearched...)
	if claim, isClaimed := h.ClaimOn(f.Name.Shown()); isClaimed {
		remarks = append(remarks, web.Notice{Text: media.DescribeClaim(h.Lang, claim)})
	}
	remarks = append(remarks, screens.ErasedAgain(h.Lang, r)...)
	if r.URL.Query().Has("redirects") {
		remarks = append(remarks, h.redirectNotices(f.Name)...)
	}
	return remarks, nil
}
