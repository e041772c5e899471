// This file decides which controls a screen offers. Each decision calls the check of [authz.Principal] that the
// control's route makes.

package layout

import (
	"encoding/json"
	"net/http"
	"slices"

	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/starter"
	"github.com/erwik/erwik/wiki/web"
)

// MayWrite reports whether the sender of r may change the named page: by the access rules in a wiki with accounts, and
// otherwise by the edit token, if one is required. Screens use the result to decide which controls to offer. A save
// checks the right again.
func (l Layout) MayWrite(r *http.Request, name page.Name) bool {
	if l.wiki.Principal.Accounts {
		return l.wiki.Principal.CanWrite(string(name))
	}
	return l.wiki.Guard.MayEdit(r)
}

// IsLocked reports whether the rules keep the reader from changing a page, folder or file. A missing edit token locks
// nothing, since forms ask for it.
func (l Layout) IsLocked(name string) bool {
	return l.wiki.Principal.Accounts && !l.wiki.Principal.CanWrite(name)
}

// offers returns the controls that work for a page or folder, or for the whole wiki if name is empty. arranges is
// whether the reader may arrange any folder.
func (l Layout) offers(name page.Name, arranges bool) web.Offers {
	p := &l.wiki.Principal
	entry := page.Name(web.StandsFor(string(name))) // as the menu has it
	isOutside := func(folder string) bool { return !authz.Contains(string(entry), folder) }
	return web.Offers{
		Share:    p.Can(authz.Account) && p.CanRead(string(entry)),
		Rename:   !l.IsLocked(string(name)) && (name == starter.Home || !l.IsLocked(name.Folder())),
		Move:     !l.IsLocked(string(entry)) && slices.ContainsFunc(l.writableFolders(), isOutside),
		Step:     arranges && (!p.Accounts || p.CanArrange(entry.Folder())),
		Template: !l.IsLocked(page.TemplateFolder),
	}
}

// writableFolders returns the topmost folders in which the reader may write, in order. "" is the top of the wiki.
func (l Layout) writableFolders() (folders []string) {
	if !l.IsLocked("") {
		folders = append(folders, "")
	}
	for folder := range l.wiki.Principal.Writes.Borders() {
		if folder != "" && !l.IsLocked(folder) {
			folders = append(folders, folder)
		}
	}
	slices.Sort(folders)
	return folders
}

// WritableFolder returns the folder for a new page or file that is started from the named one. That is its own folder
// if the reader may write there, and else the nearest in which they may. If there is none, it is its own folder too.
func (l Layout) WritableFolder(from page.Name) string {
	if !l.IsLocked(from.Folder()) {
		return from.Folder()
	}
	folders := l.writableFolders()
	if used := slices.DeleteFunc(slices.Clone(folders), l.isUnused); len(used) > 0 {
		folders = used
	}
	for above := range authz.Folders(string(from)) {
		if at := slices.IndexFunc(folders, func(folder string) bool { return authz.Contains(above, folder) }); at >= 0 {
			return folders[at]
		}
	}
	return from.Folder()
}

// isUnused reports whether a folder has no pages. Its rule may be one that a move has left behind.
func (l Layout) isUnused(folder string) bool {
	return folder != "" && !l.wiki.Pages.IsLive(page.Name(folder)) && l.wiki.Catalog.Count(folder) == 0
}

// arrangedFolders tells arrange.js where the reader may arrange: a JSON object in which the longest matching folder
// decides. It names only folders that the reader may read.
func (l Layout) arrangedFolders() string {
	p := &l.wiki.Principal
	folders := map[string]bool{"": !p.Accounts || p.CanArrange("")}
	for _, scope := range []*authz.Scope{p.Reads, p.Writes} {
		for folder := range scope.Borders() {
			if p.CanRead(folder) {
				folders[folder] = p.CanArrange(folder)
			}
		}
	}
	text, _ := json.Marshal(folders) // it cannot fail for this type
	return string(text)
}
