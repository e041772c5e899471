package node

import (
	"net/http"

	"github.com/erwik/erwik/internal/route"
	"github.com/erwik/erwik/internal/team/access/personal"
)

func (n *Node) newPersonal() *personal.Service {
	return personal.New(n.access.Directory, personalWiki{n}, n.access.Age.HasOlderPast)
}

var errStillCopying = route.Refuse(http.StatusServiceUnavailable, "copying", "try again in a moment, or use another node",
	"this node is still copying pages, and cannot tell whether a folder is empty")

// personalWiki implements [personal.Wiki].
type personalWiki struct{ *Node }

func (personalWiki) ParseFolder(name string) (string, error) { return parseFolder(name) }

func (w personalWiki) lacksPages() bool { return w.awaitsWiki() || w.member.Copying() != nil }

func (w personalWiki) EverHeld(folder string) (bool, error) {
	if w.lacksPages() {
		return false, errStillCopying
	}
	return everHeld(w.wiki, w.store, folder)
}

func (w personalWiki) Holds(folder string) (bool, error) {
	if w.lacksPages() {
		return false, errStillCopying
	}
	return w.wiki.Readers.IsOccupied(folder)
}
