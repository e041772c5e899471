package node

import (
	"slices"
	"strings"

	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/page"
)

// maxCounted bounds the names, and the revisions, that a question about new readers counts.
const maxCounted = 10_000

// contentsOf counts what the rule of a page or folder governs, as far as it is wanted.
func (n *Node) contentsOf(by authz.Principal, folder string, isWanted, isHidden func(name string) bool) (found authz.Contents, err error) {
	below, err := n.store.Paths(strings.TrimPrefix(folder+"/", "/"), "", maxCounted)
	if err != nil {
		return found, err
	}
	found.Partial = len(below) == maxCounted
	for _, p := range append([]storage.PathHeads{{Path: folder + storage.PageSuffix}, {Path: folder}}, below...) {
		name := pageName(p.Path)
		if name == "" || !by.CanRead(name) || !isWanted(name) {
			continue
		}
		if err := n.addContents(&found, p.Path, folder); err != nil {
			return found, err
		}
	}
	found.Comments, err = n.team.comments.CountUnder(by, isWanted, isHidden)
	return found, err
}

func (n *Node) addContents(found *authz.Contents, path, folder string) error {
	name := pageName(path)
	limit := max(2, maxCounted-found.Revisions)
	revisions, err := n.store.History(path, 0, limit)
	if err != nil {
		return err
	}
	found.Partial = found.Partial || len(revisions) == limit
	revisions = slices.DeleteFunc(revisions, func(r storage.Revision) bool { // an erasure that only hides may be cancelled
		return n.store.Erased().IsStub(r.Hash) || r.Kind == storage.KindDelete
	})
	if len(revisions) == 0 {
		return nil
	}
	bare, isFile := strings.CutPrefix(name, page.FilesFolder)
	found.Revisions += len(revisions) - 1
	switch {
	case !n.wiki.Pages.Exists(name):
		found.Gone = append(found.Gone, bare)
		found.Revisions++
	case bare == folder:
	case isFile:
		found.Files = append(found.Files, bare)
	default:
		found.Pages = append(found.Pages, name)
	}
	return nil
}
