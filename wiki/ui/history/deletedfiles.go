package history

import (
	"net/http"
	"net/url"
	"strings"

	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/server"
	"github.com/erwik/erwik/wiki/ui/layout"
	"github.com/erwik/erwik/wiki/ui/media"
	"github.com/erwik/erwik/wiki/ui/screens"
	"github.com/erwik/erwik/wiki/web"
)

// DeletedFilesURL returns the address of the list of files that were deleted in a folder and below. The empty folder is
// the whole wiki.
func DeletedFilesURL(folder string) string {
	if folder == "" {
		return "/-/deleted?files"
	}
	return "/-/deleted?files&in=" + url.QueryEscape(folder)
}

// deletedFiles serves GET /-/deleted?files, the newest deletion first, before an arrival. ?in= limits it to a folder.
func (h *Handler) deletedFiles(w http.ResponseWriter, r *http.Request, before uint64) error {
	folder := strings.Trim(r.URL.Query().Get("in"), "/")
	files, before, err := h.Wiki.Pages.NewestDeletedFiles(strings.TrimPrefix(folder+"/", "/"), before, PageLength)
	if err != nil {
		return err
	}
	show := screens.DeletedFiles{Chrome: h.Layout.Chrome(r, h.Lang.T("Deleted files"))}
	if folder != "" {
		show.Folder = &web.Link{URL: layout.FolderURL(folder), Text: folder}
	}
	offers := folderOffers{}
	for _, f := range files {
		show.Notices = append(show.Notices, offers.once(h.Notices, page.Name(f.Name), f.Deletion)...)
		row := media.Row(h.Lang, h.Words.Revision(f.Deletion), f.Last)
		row.Restores = !h.Layout.IsLocked(f.Name.Shown())
		show.Items = append(show.Items, row)
	}
	if before != 0 {
		show.NextURL = DeletedFilesURL(folder) + "&cursor=" + server.CursorOf(before)
	}
	return h.Layout.Respond(w, r, http.StatusOK, show)
}
