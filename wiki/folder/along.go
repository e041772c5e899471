package folder

import (
	"path"
	"slices"

	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/rename"
	"github.com/erwik/erwik/wiki/rename/match"
)

// The bytes of an attachment that is empty, or was edited, do not say where it has come from. It keeps its history all the
// same if it has moved along with its directory, and an unchanged neighbor shows that. Equal names alone show nothing, since
// the directories of two clients may have the same.

// maxNeighbors is how many pages, and how many attachments, of a directory are asked whether it was renamed.
const maxNeighbors = 100

// findAlongDirectory returns the vanished attachment that lay at the place of the new one before their directory was renamed.
func (s originSearch) findAlongDirectory() (filed, error) {
	namesakes := s.folder.departedNamed(path.Base(s.shown.git))
	match.Sort(namesakes, s.shown.git)
	for _, git := range namesakes[:min(len(namesakes), maxOrigins)] {
		old := s.vanished(git)
		if old.baseline == nil {
			continue
		}
		for _, folder := range rename.RenamedFolders(rename.Pair{From: shownName(git), To: shownName(s.shown.git)}) {
			if isRenamed, err := s.showsRename(folder); isRenamed || err != nil {
				return old, err
			}
		}
	}
	return filed{}, nil
}

// showsRename reports whether the directory of a folder is gone, and one of its files is unchanged in another.
func (s originSearch) showsRename(folder rename.Pair) (bool, error) {
	f := s.folder
	if isGone, err := f.lacksDir(s.root, folder.From); !isGone || err != nil {
		return false, err
	}
	files, err := f.cfg.Store.Files(folder.From+"/", "", maxNeighbors)
	if err != nil {
		return false, err
	}
	others, err := f.cfg.Store.Paths(folder.From+"/", "", maxNeighbors)
	hasMoved := func(p storage.PathHeads) bool { return s.hasMoved(p.Path, folder) }
	return slices.ContainsFunc(append(files, others...), hasMoved), err
}

// hasMoved reports whether the file of a git path lies unchanged in the new folder, or was taken in from there.
func (s originSearch) hasMoved(git string, folder rename.Pair) bool {
	f := s.folder
	to := folder.Apply(shownName(git))
	if n := f.baselines.get(git); n != nil && n.known() { // it is dropped only when the wiki has the move
		file, _ := f.names.file(page.PathOf(to))
		d, err := look(s.root, file)
		return err == nil && d.size > 0 && d.size == n.Size && d.time == n.Time
	}
	return f.cfg.Pages.RenamedTo(page.Name(shownName(git))) == page.Name(to)
}
