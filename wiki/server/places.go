package server

import (
	"slices"

	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/starter"
)

// places implements [scoped.Places]. It asks the store, since the catalog may lag behind a move.
type places struct{ server *Server }

func (p places) EverHeld(folder string) (bool, error) {
	pages, store := p.server.Pages, p.server.Store
	if pages.Holds(page.Name(folder)) || pages.Holds(page.Name(page.FilesFolder+folder)) {
		return true, nil
	}
	below, err := store.Paths(folder+"/", "", 1)
	if err != nil || len(below) > 0 {
		return len(below) > 0, err
	}
	below, err = store.Files(folder+"/", "", 1)
	if err != nil || len(below) > 0 {
		return len(below) > 0, err
	}
	return p.IsOccupied(folder) // by pages that come with the program
}

func (p places) IsOccupied(folder string) (bool, error) {
	pages := p.server.Pages
	if pages.Exists(folder) || pages.Exists(page.FilesFolder+folder) {
		return true, nil
	}
	isBelow := func(name page.Name) bool { return authz.Contains(folder, string(name)) && pages.IsLive(name) }
	if slices.ContainsFunc(starter.Names(), isBelow) {
		return true, nil
	}
	for after := ""; ; { // files first, since the list of pages has to pass them all
		files, next, err := pages.FileNames(folder+"/", after, 1)
		if err != nil || len(files) > 0 {
			return len(files) > 0, err
		}
		if after = next; next == "" {
			break
		}
	}
	for after := ""; ; {
		below, next, err := pages.Pages(folder+"/", after, 1)
		if err != nil || len(below) > 0 || next == "" {
			return len(below) > 0, err
		}
		after = next
	}
}
