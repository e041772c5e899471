package folder

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"hash/maphash"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/erwik/erwik/internal/lib/filesys"
	"github.com/erwik/erwik/storage"
)

// maxOlder bounds how many earlier texts of a file are remembered.
const maxOlder = 12

// baseline is the last state in which a file and its page were equal. It is never modified.
type baseline struct {
	File  string         `json:"file"` // its path in the folder, with slashes
	Heads []storage.Hash `json:"heads,omitempty"`
	Sum   checksum       `json:"sum"`  // SHA-256 of the bytes of the file
	Size  int64          `json:"size"` // of the file, to see quickly that it did not change
	Time  int64          `json:"time"` // its modification time in nanoseconds; 0: read it again
	// Older holds the heads of what the file showed since a user saved it last. An editor
	// may still show one of these texts.
	Older [][]storage.Hash `json:"older,omitempty"`
	// HeldAt is the git path to which the file has moved without its page, because more people can read there.
	HeldAt string `json:"held_at,omitempty"`
	// Erased is how many of Heads were erased already when the file was written.
	Erased int `json:"erased,omitempty"`
	// Doubted says that the changed file may hold erased content. Removing it then deletes no page.
	Doubted bool `json:"doubted,omitempty"`
	// Outdated says that the file was replaced while a program had it open, so its next save is a conflict.
	Outdated bool `json:"outdated,omitempty"`

	checked bool // the file was compared with the page since the start
}

// known reports whether the file and its page were equal once.
func (n *baseline) known() bool { return len(n.Heads) > 0 }

// isRead reports whether a baseline, which may be nil, describes its file as that was last seen.
func (n *baseline) isRead() bool { return n != nil && n.known() && n.Time != 0 }

// updated returns the baseline of a file that now shows heads.
func (n *baseline) updated(disk *diskFile, heads []storage.Hash) *baseline {
	u := &baseline{File: n.File, Heads: heads, Sum: disk.sum, Size: disk.size, Time: disk.time, Older: n.Older, checked: true}
	u.Outdated = n.Outdated
	if n.known() && !slices.Equal(n.Heads, heads) {
		u.Older = append(slices.Clip(n.Older), n.Heads)
		if len(u.Older) > maxOlder {
			u.Older = slices.Delete(slices.Clone(u.Older), 1, 2) // the first was saved here
		}
	}
	return u
}

// storedBaseline is a baseline in the store. Its File has the capitals of the wiki's folders, as in all baselines
// that are stored already.
type storedBaseline struct {
	baseline
	OnDisk string `json:"on_disk,omitempty"` // the path as the disk spells it, if that differs
}

// isStored reports whether a baseline, which may be nil, says more than the path of its file does.
func (n *baseline) isStored(git string) bool {
	return n != nil && (n.known() || withCapitalsOf(git, n.File) != n.File)
}

func (n *baseline) encode(git string) []byte {
	stored := storedBaseline{baseline: *n}
	stored.File = withCapitalsOf(git, n.File)
	if stored.File != n.File {
		stored.OnDisk = n.File
	}
	value, _ := json.Marshal(stored) // it has only texts and numbers
	return value
}

// baselines holds the baseline of each file of a folder. A copy is in the store, so that
// edits made while the node is stopped have their base.
type baselines struct {
	store  *storage.Store
	prefix string // of the names in the store
	news   chan struct{}

	mu      sync.Mutex // guards all below
	all     map[string]*baseline
	sums    pathIndex         // the known files, by the start of their checksums
	fresh   map[string]bool   // the files that are not known
	held    map[string]string // HeldAt → path
	unsaved map[string]bool

	spellings spellings
}

func openBaselines(store *storage.Store, prefix string) (*baselines, error) {
	n := &baselines{store: store, prefix: prefix, news: make(chan struct{}, 1), all: map[string]*baseline{}, unsaved: map[string]bool{}}
	n.fresh, n.held = map[string]bool{}, map[string]string{}
	n.spellings = spellings{seed: maphash.MakeSeed(), waiting: map[string][]string{}, directories: directories{}}
	states, err := store.ReadState(prefix)
	if err != nil {
		return nil, fmt.Errorf("read the baselines of the folder: %w", err)
	}
	for _, s := range states {
		var stored storedBaseline
		if json.Unmarshal(s.Value, &stored) == nil { // otherwise the file counts as new
			git, e := strings.Clone(s.Name[len(prefix):]), stored.baseline
			e.File = cmp.Or(stored.OnDisk, e.File)
			if strings.HasSuffix(git, e.File) { // they share their memory
				e.File = git[len(git)-len(e.File):]
			}
			n.index(git, &e)
		}
	}
	return n, nil
}

func (n *baselines) get(path string) *baseline {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.all[path]
}

// set replaces the baseline of a path; nil removes it.
func (n *baselines) set(path string, e *baseline) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.put(path, e)
}

// setFile notes where the file of a path lies.
func (n *baselines) setFile(path, file string) {
	n.mu.Lock()
	defer n.mu.Unlock()
	var next baseline
	if e := n.all[path]; e != nil {
		next = *e
	}
	if next.File != file {
		next.File = file
		n.put(path, &next)
	}
}

// update is set after a comparison that began with the baseline old. If the file was touched
// since, the next comparison reads it again, and the result is false.
func (n *baselines) update(path string, old, e *baseline) (isUntouched bool) {
	n.mu.Lock()
	defer n.mu.Unlock()
	now := n.all[path]
	if isUntouched = now == nil || now == old; !isUntouched {
		if e == nil {
			e = &baseline{File: now.File}
		}
		e.Time = 0
	}
	n.put(path, e)
	return isUntouched
}

func (n *baselines) put(path string, e *baseline) {
	before := n.all[path]
	n.index(path, e)
	if before.isStored(path) || e.isStored(path) {
		n.unsaved[path] = true
		select {
		case n.news <- struct{}{}:
		default:
		}
	}
}

// index replaces the baseline of a path in memory; nil removes it.
func (n *baselines) index(path string, e *baseline) {
	before := n.all[path]
	n.spellings.move(path, before, e)
	keepsSum := before != nil && e != nil && before.known() && e.known() && before.Sum == e.Sum
	if before != nil {
		delete(n.all, path)
		delete(n.fresh, path)
		delete(n.held, before.HeldAt)
	}
	if before != nil && before.known() && !keepsSum {
		n.sums.remove(before.Sum.start(), path)
	}
	if e == nil {
		return
	}
	n.all[path] = e
	if e.HeldAt != "" {
		n.held[e.HeldAt] = path
	}
	if !e.known() {
		n.fresh[path] = true
	} else if !keepsSum {
		n.sums.add(e.Sum.start(), path)
	}
}

// reread makes the next comparison read a file, even if its time and size are the same.
func (n *baselines) reread(path string) {
	n.mu.Lock()
	defer n.mu.Unlock()
	if e := n.all[path]; e != nil {
		again := *e
		again.Time = 0
		n.all[path] = &again
	}
}

// uncheck makes the next comparisons treat all files as at the start.
func (n *baselines) uncheck() {
	n.mu.Lock()
	defer n.mu.Unlock()
	for path, e := range n.all {
		if e.checked {
			again := *e
			again.checked = false
			n.all[path] = &again
		}
	}
}

// dropLost forgets the revisions that the store has lost. Such a file may be the last copy of its page, so it must count
// as new, and not as outdated.
func (n *baselines) dropLost() {
	isLost := func(heads []storage.Hash) bool {
		return slices.ContainsFunc(heads, func(h storage.Hash) bool {
			_, err := n.store.Revision(h)
			return errors.Is(err, storage.ErrNotFound)
		})
	}
	for _, e := range n.byFile() {
		switch {
		case !n.isCurrent(e) && isLost(e.Heads): // the heads lie close together, and the revisions do not
			n.set(e.git, nil)
		case slices.ContainsFunc(e.Older, isLost):
			shorter := *e.baseline
			shorter.Older = nil
			n.set(e.git, &shorter)
		}
	}
}

// isCurrent reports whether a file showed the only head of its page when they were last equal.
func (n *baselines) isCurrent(e filed) bool {
	heads, err := n.store.Heads(e.git)
	return err == nil && len(heads) == 1 && heads[0].Kind != storage.KindDelete && slices.Equal(e.Heads, []storage.Hash{heads[0].Hash})
}

// heldAt returns the path whose file is held at another, or "".
func (n *baselines) heldAt(path string) string {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.held[path]
}

// heldPaths returns the paths whose files are held at others.
func (n *baselines) heldPaths() []string {
	n.mu.Lock()
	defer n.mu.Unlock()
	return slices.Collect(maps.Values(n.held))
}

// newPaths returns the paths of the files that are not taken in yet.
func (n *baselines) newPaths() []string {
	n.mu.Lock()
	defer n.mu.Unlock()
	return slices.Collect(maps.Keys(n.fresh))
}

// hasNew reports whether a file that is not taken in yet fulfils a condition, which must not ask the baselines.
func (n *baselines) hasNew(match func(git string) bool) bool {
	n.mu.Lock()
	defer n.mu.Unlock()
	for git := range n.fresh {
		if match(git) {
			return true
		}
	}
	return false
}

// at returns the paths whose files have a name, or lie below it.
func (n *baselines) at(file string) (paths []string) {
	n.mu.Lock()
	isDir := len(n.spellings.directories[filesys.Fold(file)]) > 0
	twins := n.twinsLocked(file)
	n.mu.Unlock()
	if isDir {
		dir := file + "/"
		return n.paths(func(e *baseline) bool { return e.File == file || strings.HasPrefix(e.File, dir) })
	}
	for _, twin := range twins {
		if twin.File == file {
			paths = append(paths, twin.git)
		}
	}
	return paths
}

// withSum returns the paths whose files have these bytes.
func (n *baselines) withSum(sum checksum) []string {
	n.mu.Lock()
	defer n.mu.Unlock()
	return slices.DeleteFunc(n.sums.find(sum.start()), func(git string) bool { return n.all[git].Sum != sum })
}

// paths returns the paths whose baselines fulfil a condition.
func (n *baselines) paths(match func(e *baseline) bool) (paths []string) {
	n.mu.Lock()
	defer n.mu.Unlock()
	for path, e := range n.all {
		if match(e) {
			paths = append(paths, path)
		}
	}
	return paths
}

// filed is a baseline with its git path.
type filed struct {
	*baseline
	git string
}

// byFile returns all baselines by the paths of their files.
func (n *baselines) byFile() map[string]filed {
	n.mu.Lock()
	defer n.mu.Unlock()
	files := make(map[string]filed, len(n.all))
	for git, e := range n.all {
		files[e.File] = filed{e, git}
	}
	return files
}

// count returns how many files were equal to their pages once.
func (n *baselines) count() int {
	n.mu.Lock()
	defer n.mu.Unlock()
	return len(n.all) - len(n.fresh)
}

// save writes new baselines to the store.
func (n *baselines) save() error {
	n.mu.Lock()
	var states []storage.State
	for path := range n.unsaved {
		s := storage.State{Name: n.prefix + path}
		if e := n.all[path]; e.isStored(path) {
			s.Value = e.encode(path)
		}
		states = append(states, s)
	}
	n.unsaved = map[string]bool{}
	n.mu.Unlock()
	if len(states) == 0 {
		return nil
	}
	return n.store.PutState(states...)
}

// saveEvery is the shortest time between two writes of baselines.
const saveEvery = 100 * time.Millisecond
