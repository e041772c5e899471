package folder

import (
	"cmp"
	"context"
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/erwik/erwik/internal/lib/lazyregexp"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/rename/match"
)

const (
	// maxOrigins is how many vanished files a new file is compared with: of its content, of its name, and of any name.
	maxOrigins = 32
	// While files of more than maxDeparted names are gone, an edited file is recognised only by its name.
	maxDeparted = 1000
)

// linkFolders matches the start of a link and the folders in its target.
var linkFolders = lazyregexp.New(`(\[\[|\]\(|\]: |(?:src|href)=")[^\]|)"\n]*/`)

// originSearch looks for where a new file has come from.
type originSearch struct {
	folder *Folder
	*compared
}

// findOrigin returns the vanished file of which a new file is the renamed version. Its baseline is
// nil if there is none.
func (s originSearch) findOrigin(ctx context.Context) (filed, error) {
	old, err := s.findByContent(ctx)
	if old.baseline != nil || err != nil || s.shown.isPage() {
		return old, err
	}
	return s.findAlongDirectory()
}

// findByContent finds no origin for an empty file, since any new file may begin so.
func (s originSearch) findByContent(ctx context.Context) (filed, error) {
	held := s.vanished(s.folder.baselines.heldAt(s.shown.git))
	if s.disk.size == 0 {
		return held, nil
	}
	origins, err := s.matchOrigins(ctx, s.folder.baselines.withSum(s.disk.sum))
	if held.baseline != nil && !slices.Contains(origins, held.git) { // otherwise it may be just one of a tie
		return held, nil
	}
	if len(origins) == 0 && err == nil && s.shown.isPage() {
		origins, err = s.matchNamesakes(ctx)
	}
	if len(origins) == 0 && err == nil && s.shown.isPage() {
		origins, err = s.matchOrigins(ctx, append(s.folder.departedPages(), s.folder.baselines.heldPaths()...))
	}
	if len(origins) == 0 || err != nil {
		return filed{}, err
	}
	if len(origins) > 1 {
		return s.breakTie(ctx, origins)
	}
	return s.vanished(origins[0]), nil
}

// matchNamesakes returns the origins of an edited file among those of its name. The files that have left its directory
// compete with them, since the name may be chance.
func (s originSearch) matchNamesakes(ctx context.Context) ([]string, error) {
	origins, err := s.matchOrigins(ctx, s.folder.departedNamed(path.Base(s.shown.git)))
	if len(origins) == 0 || err != nil {
		return nil, err
	}
	isElsewhere := func(git string) bool { return path.Dir(git) != path.Dir(s.shown.git) }
	rivals := slices.DeleteFunc(s.folder.departedPages(), isElsewhere)
	if len(rivals) == 0 {
		return origins, nil
	}
	return s.matchOrigins(ctx, append(origins, rivals...))
}

// breakTie leaves out the origins that fit another new file better, because files are taken in one by one. If that does
// not decide it, the file is new, but its text must not reach wider readers than any of them had.
func (s originSearch) breakTie(ctx context.Context, origins []string) (filed, error) {
	waiting := s.folder.baselines.newPaths()
	var all, free []filed
	for _, git := range origins {
		o := s.vanished(git) // again: a file that no longer waits may have taken it
		if o.baseline == nil {
			continue
		}
		all = append(all, o)
		if !slices.ContainsFunc(waiting, func(other string) bool { return match.Closer(git, other, s.shown.git) }) {
			free = append(free, o)
		}
	}
	if len(free) == 1 {
		return free[0], nil
	}
	var err error
	for _, o := range all { // also after a refusal, since a page that is not held is deleted
		err = cmp.Or(err, s.folder.checkReaders(ctx, s.compared, o))
	}
	return filed{}, err
}

// departedNamed returns the git paths with a last segment whose files may have moved.
func (f *Folder) departedNamed(name string) []string {
	f.mu.Lock()
	defer f.mu.Unlock()
	return slices.Collect(maps.Keys(f.departed[name]))
}

// departedPages returns the git paths of all pages whose files may have moved, or none if they are too many.
func (f *Folder) departedPages() (paths []string) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if len(f.departed) > maxDeparted {
		return nil
	}
	for name, departed := range f.departed {
		if strings.HasSuffix(name, storage.PageSuffix) {
			paths = slices.AppendSeq(paths, maps.Keys(departed))
		}
	}
	return paths
}

// vanished returns the baseline of a path if its file is gone and of the same kind as the new one.
func (s originSearch) vanished(git string) filed {
	if n := s.folder.baselines.get(git); n != nil && n.known() && isPagePath(git) == s.shown.isPage() {
		if d, err := s.folder.locate(s.root, n.File); err == nil && !d.there {
			return filed{n, git}
		}
	}
	return filed{}
}

// matchOrigins returns those git paths among some whose vanished files fit a new one best. It disregards the folders in
// links, which editors rewrite in a move.
func (s originSearch) matchOrigins(ctx context.Context, candidates []string) ([]string, error) {
	match.Sort(candidates, s.shown.git)
	var gone []match.File
	for _, git := range slices.Compact(candidates) {
		if len(gone) == maxOrigins {
			break
		}
		o := s.vanished(git)
		if o.baseline == nil {
			continue
		}
		gone = append(gone, match.File{Path: git, Sum: string(o.Sum[:]), Text: func() ([]byte, error) {
			old, err := page.ViewOf(ctx, s.folder.cfg.Store, o.Heads)
			if err != nil {
				return nil, err
			}
			return linkFolders.ReplaceAll(old.Text, []byte("$1")), nil
		}})
	}
	return match.Origins(gone, match.File{Path: s.shown.git, Sum: string(s.disk.sum[:]), Text: func() ([]byte, error) {
		text, err := s.disk.text()
		return linkFolders.ReplaceAll(text, []byte("$1")), err
	}})
}

// depart notes that a file may have left its place, before the file that it became is compared.
func (f *Folder) depart(git string) {
	f.mu.Lock()
	defer f.mu.Unlock()
	name := path.Base(git)
	if f.departed[name] == nil {
		f.departed[name] = map[string]bool{}
	}
	f.departed[name][git] = true
}
