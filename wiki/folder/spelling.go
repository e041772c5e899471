package folder

import (
	"fmt"
	"hash/maphash"
	"os"
	"path"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"unicode/utf8"

	"github.com/erwik/erwik/internal/lib/filesys"
)

// This file pairs files with pages, also on disks that refuse some names or ignore case.

// probePrefix begins the name of a directory in which a name is tried.
const probePrefix = ".erwik.probe."

// pairing decides which file belongs to which page.
type pairing struct {
	folder   *Folder
	caseless atomic.Bool // the disk ignores case
	mu       sync.Mutex  // held while a pair is made; it is locked before the folder's
}

// place returns the git path of a file, and remembers where the file lies.
func (f *Folder) place(file string) (git string, ok bool) {
	if !utf8.ValidString(file) {
		f.setUnfit(fmt.Sprintf("%q", file), unfit("its name is not valid UTF-8; rename it"))
		return "", false
	}
	git, err := f.pairing.pathOf(file)
	if err != nil && f.listed(file) {
		f.setUnfit(file, err)
	}
	return git, err == nil
}

func (p *pairing) pathOf(file string) (git string, err error) {
	f := p.folder
	git, err = f.names.path(file)
	if err != nil {
		return "", err
	}
	caseless := p.caseless.Load()
	p.mu.Lock()
	defer p.mu.Unlock()
	if owner := p.ownerOf(file); owner != "" {
		f.baselines.setFile(owner, file)
		return owner, nil
	}
	if f.baselines.get(git) == nil {
		git = p.besideNeighbors(git, file)
	}
	twins := f.baselines.twinsOf(file)
	known := f.baselines.get(git)
	switch {
	case known != nil && known.File == file: // the node has written it just now
	case known != nil && f.listed(known.File):
		return "", errSameName(known.File)
	case known == nil && caseless && len(twins) > 0:
		if f.listed(twins[0].File) || !f.listed(file) {
			return "", errSameName(twins[0].File)
		}
		f.mu.Lock()
		f.recased[twins[0].File] = true // takeMove renames the page
		f.mu.Unlock()
	}
	f.baselines.setFile(git, file)
	return git, nil
}

// ownerOf returns the git path with which a file is paired, or "".
func (p *pairing) ownerOf(file string) string {
	for _, twin := range p.folder.baselines.twinsOf(file) {
		// The pages Team/A and team/B may share a directory, so its spelling says nothing about a known file.
		if p.isSameFile(twin.File, file) && path.Base(twin.File) == path.Base(file) {
			return twin.git
		}
	}
	return ""
}

func (p *pairing) isSameFile(a, b string) bool {
	return a == b || p.caseless.Load() && filesys.SameButForCase(a, b)
}

func errSameName(file string) error {
	return unfit("the file %s has the same name in the wiki; rename one of them", file)
}

// assignFile gives a baseline to the comparison of a page that has no file yet.
func (p *pairing) assignFile(c *compared, usual string) error {
	f, git := p.folder, c.shown.git
	file, err := p.acceptedName(c.root, git, usual)
	if err != nil {
		return err
	}
	c.baseline = &baseline{File: file}
	if !p.caseless.Load() && p.ownerOf(file) == "" {
		return nil
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	// The name is taken before the file is written, or that could be read as another page.
	switch owner := f.baselines.claim(git, c.baseline); {
	case owner.git == git:
		c.before, c.baseline = owner.baseline, owner.baseline
		return nil
	case f.jobs.has(owner.git): // after a rename, it is about to go
		return errWait
	case owner.File == file:
		return unfit("the file of this name belongs to %s; rename it in the wiki", owner.git)
	default:
		return unfit("the disk ignores capitals, and has the file %s; rename one of them", owner.File)
	}
}

// acceptedName escapes those parts of a path that the disk refuses, as an export does.
func (p *pairing) acceptedName(root *os.Root, git, usual string) (string, error) {
	f := p.folder
	exported, _ := f.names.escaped(git)
	parts, escaped := strings.Split(usual, "/"), strings.Split(exported, "/")
	if len(escaped) < len(parts) || f.preview {
		return usual, nil
	}
	escaped = escaped[len(escaped)-len(parts):] // without page.ImportedFolder
	if slices.Equal(parts, escaped) {
		return usual, nil
	}
	if !f.usable() { // nothing is tried in the folder of another wiki
		return "", errWait
	}
	for i, part := range parts {
		if part == escaped[i] {
			continue
		}
		accepted, err := f.platform.accepts(root, probePrefix, part)
		if err != nil {
			return "", err
		}
		if !accepted {
			parts[i] = escaped[i]
		}
	}
	file := path.Join(parts...)
	if back, err := f.names.path(file); err != nil || back != git {
		return exported, nil
	}
	return file, nil
}

// spellings finds baselines by the folded paths of their files. The lock of the baselines guards it.
type spellings struct {
	seed    maphash.Seed
	owners  pathIndex
	waiting map[string][]string // git paths that have no file, because another spelling has its place
	freed   []string            // those of them whose place has since become free

	directories directories
}

// move notes that a baseline has changed. Either may be nil.
func (s *spellings) move(git string, before, after *baseline) {
	if before != nil && after != nil && before.File == after.File {
		return
	}
	if before != nil {
		s.directories.add(git, before.File, -1)
		key := filesys.Fold(before.File)
		s.owners.remove(maphash.String(s.seed, key), git)
		s.freed = append(s.freed, s.waiting[key]...)
		delete(s.waiting, key)
	}
	if after != nil {
		s.directories.add(git, after.File, 1)
		s.owners.add(maphash.String(s.seed, filesys.Fold(after.File)), git)
	}
}

// twinsOf returns the baselines whose files differ from a path at most in case.
func (n *baselines) twinsOf(file string) []filed {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.twinsLocked(file)
}

func (n *baselines) twinsLocked(file string) (twins []filed) {
	for _, git := range n.spellings.owners.find(maphash.String(n.spellings.seed, filesys.Fold(file))) {
		if filesys.SameButForCase(n.all[git].File, file) {
			twins = append(twins, filed{n.all[git], git})
		}
	}
	return twins
}

// claim stores the first baseline of a path, unless its file has a twin. It returns whose the file is.
func (n *baselines) claim(git string, first *baseline) filed {
	n.mu.Lock()
	defer n.mu.Unlock()
	if placed := n.all[git]; placed != nil {
		return filed{placed, git}
	}
	twins := n.twinsLocked(first.File)
	if len(twins) == 0 {
		n.put(git, first)
		return filed{first, git}
	}
	key := filesys.Fold(first.File)
	if !slices.Contains(n.spellings.waiting[key], git) {
		n.spellings.waiting[key] = append(n.spellings.waiting[key], git)
	}
	return twins[0]
}

// isAwaited reports whether another page needs the place of a file.
func (n *baselines) isAwaited(file string) bool {
	n.mu.Lock()
	defer n.mu.Unlock()
	return len(n.spellings.waiting[filesys.Fold(file)]) > 0
}

// retryClaims compares the pages again whose twins have gone.
func (p *pairing) retryClaims() {
	for _, git := range p.folder.baselines.takeFreed() {
		p.folder.jobs.Add(git, 0)
	}
}

func (n *baselines) takeFreed() (paths []string) {
	n.mu.Lock()
	defer n.mu.Unlock()
	paths, n.spellings.freed = n.spellings.freed, nil
	return paths
}
