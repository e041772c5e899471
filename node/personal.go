package node

import (
	"github.com/erwik/erwik/access/personal"
)

func (n *Node) newPersonal() *personal.Service {
	return personal.New(n.access.Directory, personalWiki{n})
}

// personalWiki implements [personal.Wiki].
type personalWiki struct{ *Node }

func (personalWiki) ParseFolder(name string) (string, error) { return parseFolder(name) }

func (w personalWiki) lacksPages() bool { return w.awaitsWiki() || w.member.Copying() != nil }

func (w personalWiki) EverHeld(folder string) (bool, error) {
	if w.lacksPages() {
		return false, personal.ErrCopying
	}
	return w.wiki.Readers.EverHeld(folder)
}

func (w personalWiki) Holds(folder string) (bool, error) {
	if w.lacksPages() {
		return false, personal.ErrCopying
	}
	return w.wiki.Readers.IsOccupied(folder)
}
