package page

import (
	"slices"
	"strings"
)

// This file follows renames of pages and files alike. Names of files begin with [FilesFolder].

// PathOf is the reverse of [ShownPath].
func PathOf(shown string) string {
	if file, isFile := strings.CutPrefix(shown, FilesFolder); isFile {
		return FileName(file).Path()
	}
	return Name(shown).Path()
}

// OldNames returns the other names under which a page or file has revisions that the caller may read, sorted.
func (s *Service) OldNames(name string) ([]string, error) {
	heads, err := s.store.Heads(PathOf(name))
	if err != nil || s.areErased(heads) && !s.Exists(name) {
		return nil, err
	}
	extents, err := s.caches().lineage.Extents(PathOf(name))
	if err != nil {
		return nil, err
	}
	var names []string
	for _, extent := range extents {
		old, _ := ShownPath(extent.Path)
		if old != name && s.Holds(Name(old)) {
			names = append(names, old)
		}
	}
	slices.Sort(names)
	return slices.Compact(names), nil
}

// renamedFile returns the live file to which the name of a deleted one leads, or "". Of concurrent renames, which
// have the same content, it follows the first.
func (s *Service) renamedFile(old string) Name {
	heads, err := s.store.Heads(PathOf(old))
	if err != nil || len(heads) == 0 || s.Exists(old) {
		return ""
	}
	renames, err := s.renamesBy(heads[0].Hash)
	present := old
	for moves := 0; err == nil && len(renames) > 0 && moves < maxMoves; moves++ {
		arrival := renames[0].Arrival
		present, _ = ShownPath(arrival.Path)
		renames, err = s.caches().lineage.RenamesAfter(arrival)
	}
	if err != nil || len(renames) > 0 || !s.Exists(present) {
		return ""
	}
	return Name(present)
}
