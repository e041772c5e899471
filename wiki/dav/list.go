package dav

import (
	"maps"
	"slices"
	"strings"

	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/page"
)

const (
	// maxListed is how many entries a folder may have that is listed.
	maxListed = 100_000
	// firstBatch is how many paths are read at once after a jump over a subfolder. Each further batch has twice as many.
	firstBatch = 4
)

// scan visits the live paths directly in a folder, and the first below each subfolder, until visit returns false.
// subfolder is the path of that subfolder, or "".
func (s *session) scan(folder string, visit func(p storage.PathHeads, subfolder string) (more bool)) error {
	prefix, erased := inside(folder), s.view.Pages.Erasures().Now()
	hasContent := func(h storage.Head) bool { return h.Kind != storage.KindDelete && !erased.Has(h.Hash) }
	for after, size := "", firstBatch; ; size = min(2*size, page.MaxList) {
		batch, err := s.view.Store.Paths(prefix, after, size)
		if err != nil || len(batch) == 0 {
			return err
		}
		for _, p := range batch {
			if p.Path <= after {
				continue // below a subfolder that was visited
			}
			after = p.Path
			if !slices.ContainsFunc(p.Heads, hasContent) {
				continue
			}
			if _, isListed := page.ShownPath(p.Path); !isListed {
				continue
			}
			subfolder := ""
			if title, _, isBelow := strings.Cut(p.Path[len(prefix):], "/"); isBelow {
				subfolder = prefix + title
				after = subfolder + "/\xff" // no name has this byte
			}
			if !visit(p, subfolder) {
				return nil
			}
		}
		if after > batch[len(batch)-1].Path {
			size = firstBatch / 2
		}
	}
}

// hasFolder reports whether the sender sees a folder at a path.
func (s *session) hasFolder(path string) (found bool, err error) {
	if path == "" {
		return true, nil
	}
	if found, err = s.view.Readers.Folders().Has(path); found || err != nil {
		return found, err
	}
	err = s.scan(path, func(storage.PathHeads, string) bool {
		found = true
		return false
	})
	return found || len(s.unusedShares(path)) > 0, err
}

// unusedShares returns the names at and below a folder where the sender's right to write begins, and nothing has been saved
// yet. They count as empty folders, since the sender could not make those above them.
func (s *session) unusedShares(folder string) (names []string) {
	pages := s.view.Pages
	for name, isInside := range s.view.Principal.Writes.Borders() {
		if !isInside || name == "" || !isWithin(name, folder) || !s.view.Principal.CanRead(name) {
			continue
		}
		if !pages.Holds(page.Name(name)) && !pages.Holds(page.Name(page.FilesFolder+name)) && !pages.HoldsBelow(page.Name(name)) {
			names = append(names, name)
		}
	}
	return names
}

// list returns what lies directly in a folder, sorted by path. The entries may lack their bytes.
func (s *session) list(folder string) ([]*entry, error) {
	byPath := map[string]*entry{}
	subfolders, err := s.listStored(folder, byPath)
	if err != nil {
		return nil, err
	}
	held := s.drive.held.of(s.sender().Token)
	for _, h := range held {
		if h.Hides {
			delete(byPath, h.Origin)
		}
	}
	for _, l := range s.drive.locks.within(folder) {
		if l.IsUnmapped && l.By.Token == s.sender().Token && parentOf(l.Path) == folder && byPath[l.Path] == nil {
			byPath[l.Path] = placeholder(l)
		}
	}
	kept, err := s.view.Readers.Folders().Children(folder)
	if err != nil {
		return nil, err
	}
	for _, name := range s.unusedShares(folder) {
		if rest, isBelow := strings.CutPrefix(name, inside(folder)); isBelow {
			title, _, _ := strings.Cut(rest, "/")
			kept = append(kept, title)
		}
	}
	for _, title := range kept {
		subfolders = append(subfolders, inside(folder)+title)
	}
	for _, path := range subfolders {
		byPath[path] = folderEntry(path)
	}
	for _, h := range held {
		if parentOf(h.Path) != folder {
			continue
		}
		e, err := s.heldEntry(h)
		if err != nil {
			return nil, err
		}
		if e != nil {
			byPath[h.Path] = e
		}
	}
	return slices.SortedFunc(maps.Values(byPath), func(a, b *entry) int { return strings.Compare(a.path, b.path) }), nil
}

// listStored enters the pages and attachments of a folder in byPath, and returns the paths of the subfolders that have any.
func (s *session) listStored(folder string, byPath map[string]*entry) (subfolders []string, err error) {
	scanErr := s.scan(folder, func(p storage.PathHeads, subfolder string) bool {
		if len(byPath)+len(subfolders) >= maxListed {
			err = errLimit("entries in a folder", maxListed)
			return false
		}
		if subfolder != "" {
			subfolders = append(subfolders, subfolder)
			return true
		}
		if e := s.drive.outlines.entryAt(p); e != nil {
			byPath[e.path] = e
			return true
		}
		var found []*entry
		found, err = s.entriesAt(p)
		for _, e := range found {
			e.text = nil
			if e.copyOf == "" || byPath[e.path] == nil {
				byPath[e.path] = e
			}
		}
		return err == nil
	})
	if scanErr != nil {
		return nil, scanErr
	}
	return subfolders, err
}
