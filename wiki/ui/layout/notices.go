package layout

import (
	"github.com/erwik/erwik/internal/api/nodeinfo"
	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/internal/lib/i18n"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/catalog"
	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/remotepage"
	"github.com/erwik/erwik/wiki/server"
	"github.com/erwik/erwik/wiki/subtree"
	"github.com/erwik/erwik/wiki/web"
)

// Notices words the notices that screens of several packages show: that the node is still copying the wiki, and that a
// page was deleted together with its folder.
type Notices struct {
	principal *authz.Principal // the reader
	catalog   *catalog.Catalog
	store     server.ViewStore
	nodeInfo  nodeinfo.Source
	lang      i18n.Language
}

// Notices returns the helper that builds, in the user's language, the notices that the node is still copying the wiki
// from its peers, or that a folder was deleted.
func (l Layout) Notices() Notices {
	return Notices{
		principal: &l.wiki.Principal,
		catalog:   l.wiki.Catalog,
		store:     l.wiki.Store,
		nodeInfo:  l.wiki.NodeInfo,
		lang:      l.lang,
	}
}

// StillCopying returns a sentence that says that the node is still copying the wiki, or is waiting to begin, followed
// by consequence. consequence is a translated sentence such as "This page may be outdated."
func (n Notices) StillCopying(consequence string) string {
	if n.AwaitsWiki() {
		return n.whyWaiting() + " " + consequence
	}
	return n.lang.T("This node is still copying the wiki.") + " " + consequence
}

// AwaitsWiki reports whether the node needs a copy of the wiki, but has not yet learned from any neighbor what to
// fetch. If the mesh has refused the node, this state lasts until the operator acts.
func (n Notices) AwaitsWiki() bool {
	c := n.nodeInfo.Copying()
	return c != nil && c.Missing == 0
}

// whyWaiting returns the sentences that say that the node is waiting for the wiki, and that recommend erwik doctor. If
// the node is not ready, they include the reason. Any reader may see the reason, because /-/readyz publishes it too.
func (n Notices) whyWaiting() string {
	ready, reason := n.nodeInfo.Ready()
	if ready {
		return n.lang.T("This node is waiting for the wiki. If that lasts, the command erwik doctor tells why.")
	}
	return n.lang.T("This node is waiting for the wiki (%s). If that lasts, the command erwik doctor tells what to do.", n.lang.Explain(reason))
}

// AboutCopy returns a warning if the page p was read while the node lacks part of the wiki. The warning names the
// neighbor that has supplied the page, or says that the page may be outdated or not here yet. For a page that was read
// normally, the result is nil.
func (n Notices) AboutCopy(p remotepage.Reading) []web.Notice {
	switch {
	case p.From != "":
		return []web.Notice{{Class: "warn", Text: n.StillCopying(n.lang.T("The page was read through %s; its history follows.", p.From))}}
	case p.Outdated && len(p.Heads) == 0:
		return []web.Notice{{Class: "warn", Text: n.StillCopying(n.lang.T("If this page was written elsewhere, it is not here yet."))}}
	case p.Outdated:
		return []web.Notice{{Class: "warn", Text: n.StillCopying(n.lang.T("This page may be outdated."))}}
	}
	return nil
}

// AboutWaiting returns a notice for each old name of a page at which an edit waits that the page still lacks.
func (n Notices) AboutWaiting(oldNames []page.Name) (notices []web.Notice) {
	for _, old := range oldNames {
		notices = append(notices, web.Notice{
			Class: "warn",
			Text:  n.lang.T("This page lacks an edit that was made under its old name “%s”.", old),
			Links: []web.Link{{URL: server.PageURL(old), Text: n.lang.T("See the edits")}},
		})
	}
	return notices
}

// RestoreLink returns the link "Restore the folder", which leads to the screen that offers to undo the deletion of
// folder. Such a deletion has one commit for each page and file; c may be any of them.
func (n Notices) RestoreLink(folder page.Name, c *storage.Commit) web.Link {
	return web.Link{URL: WithQuery(folder, "deleted-folder", c.Hash.String(), "whole", "1"), Text: n.lang.T("Restore the folder")}
}

// AboutDeletedFolder returns a notice with a link to restore a folder, if the commit c has deleted name as part of
// deleting that whole folder. It returns nil for any other commit, for a nil c, and for a reader who may not write
// name.
func (n Notices) AboutDeletedFolder(name page.Name, c *storage.Commit) []web.Notice {
	return n.offerRestore(name, subtree.DeletedBy(c, name), c)
}

// offerRestore returns the notice for name about the deletion of folder, to which c belongs. folder may be empty.
func (n Notices) offerRestore(name, folder page.Name, c *storage.Commit) []web.Notice {
	if folder == "" || n.principal.Accounts && !n.principal.Writes.Has(string(name)) {
		return nil
	}
	return []web.Notice{{Text: n.lang.T("The folder “%s” was deleted.", folder), Links: []web.Link{n.RestoreLink(folder, c)}}}
}

// AboutLastDeletion looks for the newest deletion of the named folder, or of a folder above name, and returns a notice
// that offers to restore that folder. It returns no notice if there was no such deletion, or if the reader may not
// write name.
func (n Notices) AboutLastDeletion(name page.Name) ([]web.Notice, error) {
	folder := subtree.Folder{Name: name, Wiki: n.catalog.WithLinks(), Store: n.store}
	c, deleted, err := folder.LastDeletion()
	return n.offerRestore(name, deleted, c), err
}
