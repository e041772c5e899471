package folder

import (
	"io/fs"
	"maps"
	"os"
	"path"
	"slices"

	"github.com/erwik/erwik/internal/lib/filesys"
	"github.com/erwik/erwik/wiki/page"
)

// pageSearch finds the pages of files for which there are no baselines. The folder may come from a disk that ignores
// case, where the file of team/B can be Team/B.md.
type pageSearch struct {
	folder *Folder
	root   *os.Root
	ours   bool // this wiki has synced the folder before
}

// pairAll pairs the files whose names the wiki knows, with any capitals in their folders.
func (s pageSearch) pairAll() error {
	f := s.folder
	literals, err := s.listFiles()
	if err != nil || len(literals) == 0 {
		return err
	}
	paths, err := s.listPaths()
	if err != nil {
		return err
	}
	spelled := map[string]bool{}
	for _, git := range literals {
		spelled[git] = true
	}
	hasFile := func(git string) bool {
		n := f.baselines.get(git)
		return n != nil && literals[n.File] != ""
	}
	paired := f.baselines.byFile()
	for _, file := range slices.Sorted(maps.Keys(literals)) {
		literal := literals[file]
		if paired[file].baseline != nil || hasFile(literal) {
			continue
		}
		known := paths[filesys.Fold(literal)]
		candidates := []string{literal}
		for _, git := range known {
			if !spelled[git] && !hasFile(git) && path.Base(git) == path.Base(literal) && filesys.SameButForCase(git, literal) {
				candidates = append(candidates, git)
			}
		}
		if len(candidates) > 1 {
			err = s.pair(file, candidates)
		} else if slices.Contains(known, literal) {
			f.baselines.setFile(literal, file)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// listFiles returns the files in directories, each with the git path that its own path spells.
func (s pageSearch) listFiles() (map[string]string, error) {
	literals := map[string]string{}
	err := eachFile(s.folder.ctx, s.root, func(file string) error {
		git, err := s.folder.names.path(file)
		if err == nil && path.Dir(file) != "." && fs.ValidPath(file) {
			literals[file] = git
		}
		return nil
	})
	return literals, err
}

// listPaths returns the git paths of the wiki, also deleted ones, by their folded spelling.
func (s pageSearch) listPaths() (map[string][]string, error) {
	paths := map[string][]string{}
	for after := ""; ; {
		batch, err := s.folder.cfg.Store.Paths(s.folder.names.prefix, after, page.MaxList)
		if err != nil || len(batch) == 0 {
			return paths, err
		}
		for _, p := range batch {
			key := filesys.Fold(p.Path)
			paths[key] = append(paths[key], p.Path)
			after = p.Path
		}
	}
}

// pair gives a file to the candidate that has had its content, or else to the one with the fewest readers. Of equals,
// it prefers one that exists, and then the first.
func (s pageSearch) pair(file string, candidates []string) error {
	f := s.folder
	disk, err := read(s.root, file, page.IsPageFile(file))
	if err != nil {
		disk = &diskFile{} // its comparison reports it
	}
	var live, deleted []string
	for _, git := range candidates {
		if f.cfg.Pages.Exists(shownName(git)) {
			live = append(live, git)
		} else {
			deleted = append(deleted, git)
		}
	}
	candidates = slices.Concat(live, deleted)
	for _, git := range candidates {
		if found, err := s.pairByContent(git, file, disk); found || err != nil {
			return err
		}
	}
	if !s.ours {
		return nil
	}
	plan, err := f.cfg.Readers.Plan()
	if err != nil {
		return err
	}
	best := candidates[0]
	for _, git := range candidates[1:] {
		if plan.Widens(shownName(git), shownName(best)) {
			best = git
		}
	}
	f.baselines.setFile(best, file)
	return nil
}

func (s pageSearch) pairByContent(git, file string, disk *diskFile) (found bool, err error) {
	f := s.folder
	revisions, err := f.cfg.Store.History(git, 0, maxRevisions)
	if err != nil || !disk.there {
		return false, err
	}
	heads, err := disk.findAmong(f.cfg.Store, revisions)
	if heads != nil {
		f.baselines.setFile(git, file)
	}
	return heads != nil, err
}
