package history

import (
	"context"
	"net/http"

	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/server"
	"github.com/erwik/erwik/wiki/subtree"
	"github.com/erwik/erwik/wiki/ui/layout"
	"github.com/erwik/erwik/wiki/ui/screens"
	"github.com/erwik/erwik/wiki/web"
)

// Deleted serves GET /-/deleted: the deleted pages under their last titles, the newest deletion first. If some were
// deleted with a whole folder, one notice for each folder offers to restore it. With ?files, it lists files.
func (h *Handler) Deleted(w http.ResponseWriter, r *http.Request) error {
	before, err := server.ArrivalOf(r)
	if err != nil {
		return err
	}
	if r.URL.Query().Has("files") {
		return h.deletedFiles(w, r, before)
	}
	pages, before, err := h.Wiki.Pages.NewestDeleted(before, PageLength)
	if err != nil {
		return err
	}
	show := &web.Recent{Chrome: h.Layout.Chrome(r, h.Lang.T("Deleted pages"))}
	var notices []web.Notice
	offers := folderOffers{}
	for _, p := range pages {
		c, _, err := h.Wiki.Pages.Revision(p.Name, p.Heads[0].Hash)
		if err != nil {
			return err
		}
		notices = append(notices, offers.once(h.Notices, p.Name, c)...)
		rev := h.Words.Revision(c)
		rev.Page = layout.WithFolder(p.Name, h.lastTitle(r.Context(), p.Name, c))
		rev.Locked = h.Layout.IsLocked(string(p.Name))
		day := dayOf(&show.Days, rev, layout.ReaderZone(r))
		day.Items = append(day.Items, rev)
	}
	if before != 0 {
		show.NextURL = "/-/deleted?cursor=" + server.CursorOf(before)
	}
	show.Notices = notices
	return h.Layout.Respond(w, r, http.StatusOK, screens.Deleted(show))
}

// folderOffers has the deleted folders that a list has offered to restore.
type folderOffers map[page.Name]bool

// once returns the offer to restore the folder with which a commit has deleted name, unless it was made already.
func (offered folderOffers) once(notices layout.Notices, name page.Name, deletion *storage.Commit) []web.Notice {
	folder := subtree.DeletedBy(deletion, name)
	if offered[folder] {
		return nil
	}
	offer := notices.AboutDeletedFolder(name, deletion)
	offered[folder] = len(offer) > 0
	return offer
}

// titleBytes is how much of a deleted page is searched for its title.
const titleBytes = 8 << 10

// lastTitle returns the title that the named page had just before the given commit deleted it. The catalog has no
// titles of deleted pages, so lastTitle parses the first titleBytes of the old text. It returns "" if the text had no
// title or cannot be read.
func (h *Handler) lastTitle(ctx context.Context, name page.Name, deletion *storage.Commit) string {
	if len(deletion.Parents) == 0 {
		return ""
	}
	_, text, err := h.Wiki.Pages.Revision(name, deletion.Parents[0])
	if err != nil {
		return ""
	}
	outline, err := h.Wiki.Markdown.Outline(ctx, text[:min(len(text), titleBytes)])
	if err != nil {
		return ""
	}
	return outline.Title
}
