package layout

import (
	"github.com/erwik/erwik/internal/api/nodeinfo"
	"github.com/erwik/erwik/internal/lib/i18n"
	"github.com/erwik/erwik/internal/route"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/catalog"
	"github.com/erwik/erwik/wiki/internal/subtree"
	"github.com/erwik/erwik/wiki/internal/through"
	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/server"
	"github.com/erwik/erwik/wiki/web"
)

type Notices struct {
	principal *route.Principal // the reader
	catalog   *catalog.Catalog
	store     server.Store
	nodeInfo  nodeinfo.Source
	lang      i18n.Language
}

func (l Layout) Notices() Notices {
	return Notices{
		principal: &l.wiki.Principal,
		catalog:   l.wiki.Catalog,
		store:     l.wiki.Store,
		nodeInfo:  l.wiki.NodeInfo,
		lang:      l.lang,
	}
}

// StillCopying begins a notice about a page during a copy.
func (n Notices) StillCopying(consequence string) string {
	if n.AwaitsWiki() {
		return n.whyWaiting() + " " + consequence
	}
	return n.lang.T("This node is still copying the wiki.") + " " + consequence
}

// AwaitsWiki reports whether a copy has yet to begin. After a refused join, it never will.
func (n Notices) AwaitsWiki() bool {
	c := n.nodeInfo.Copying()
	return c != nil && c.Missing == 0
}

// whyWaiting gives the reason that /-/readyz tells everybody, too.
func (n Notices) whyWaiting() string {
	ready, reason := n.nodeInfo.Ready()
	if ready {
		return n.lang.T("This node is waiting for the wiki. If that lasts, the command erwik doctor tells why.")
	}
	return n.lang.T("This node is waiting for the wiki (%s). If that lasts, the command erwik doctor tells what to do.", n.lang.Explain(reason))
}

// AboutCopy says where a page comes from, if not from a node that has everything.
func (n Notices) AboutCopy(p through.Reading) []web.Notice {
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

// RestoreLink leads to the offer to undo the deletion of a folder, given one of its commits.
func (n Notices) RestoreLink(folder page.Name, c *storage.Commit) web.Link {
	return web.Link{URL: WithQuery(folder, "deleted-folder", c.Hash.String(), "whole", "1"), Text: n.lang.T("Restore the folder")}
}

// AboutDeletedFolder says so if a commit has deleted a name together with its folder.
func (n Notices) AboutDeletedFolder(name page.Name, c *storage.Commit) []web.Notice {
	folder := subtree.DeletedBy(c, name)
	if folder == "" || n.principal.Accounts && !n.principal.Writes.Has(string(name)) {
		return nil
	}
	return []web.Notice{{Text: n.lang.T("The folder “%s” was deleted.", folder), Links: []web.Link{n.RestoreLink(folder, c)}}}
}

// AboutLastDeletion is deletedFolderNotices for the address of a page or folder.
func (n Notices) AboutLastDeletion(name page.Name) ([]web.Notice, error) {
	folder := subtree.Folder{Name: name, Wiki: n.catalog.WithLinks(), Store: n.store}
	c, err := folder.LastDeletion()
	return n.AboutDeletedFolder(name, c), err
}
