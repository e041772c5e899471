package dav

import (
	"crypto/rand"
	"errors"
	"io"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/internal/lib/task"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/storage/datadir"
	"github.com/erwik/erwik/storage/statetable"
	"github.com/erwik/erwik/wiki/folder"
)

const (
	// heldTime is how long a file stays under a temporary name before it enters the wiki, or is dropped if it is disposable.
	heldTime = 10 * time.Minute
	// lockFileTime is that time for a lock file, which its program needs while it has the document open.
	lockFileTime = 24 * time.Hour

	// A user has at most maxHeld files under temporary names at a node, and all users maxHeldAtNode. The oldest disposable
	// file makes room for another.
	maxHeld, maxHeldAtNode = 2000, 20_000
	// maxHeldBytes is the size of a user's held files, beside the one that comes.
	maxHeldBytes = 4 << 30

	heldPrefix = StatePrefix + "held/"
)

// heldFile is what a token has under a temporary name.
type heldFile struct {
	By       authz.Identity `json:"by"`
	Path     string         `json:"path"`
	Since    time.Time      `json:"since"`
	IsFolder bool           `json:"folder,omitempty"`
	// File is the name of its bytes in the drive's directory. Without one, they are those of Base.
	File string `json:"file,omitempty"`
	Size int64  `json:"size,omitempty"`
	// Origin is the path of the page or attachment that was moved or copied here, and Base its revision.
	Origin string         `json:"origin,omitempty"`
	Base   []storage.Hash `json:"base,omitempty"`
	// Hides says that Origin was moved here, and nothing has replaced it. It is still in the wiki, but not for the sender.
	Hides bool `json:"hides,omitempty"`
}

func (h heldFile) key() string { return keyOf(h.By.Token, h.Path) }

func (h heldFile) isDue(now time.Time) bool {
	if folder.IsLock(titleOf(h.Path)) {
		return now.Sub(h.Since) >= lockFileTime
	}
	return now.Sub(h.Since).Abs() >= heldTime
}

// heldTable keeps the held files on the disk. It is safe for concurrent use.
type heldTable struct {
	dir     string
	changed task.Signal

	mu     sync.Mutex
	stored *statetable.Table[heldFile] // by key
}

// openHeld removes the files of uploads that a stop has broken, and the rows that a backup has brought without their files.
func openHeld(store *storage.Store, dir string) (*heldTable, error) {
	stored, err := statetable.Open[heldFile](store, heldPrefix)
	if err != nil {
		return nil, err
	}
	files, err := os.ReadDir(dir)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, err
	}
	unused := map[string]bool{}
	for _, file := range files {
		unused[file.Name()] = true
	}
	var errs error
	for key, h := range stored.Rows {
		if h.File != "" && !unused[h.File] {
			errs = errors.Join(errs, stored.Delete(key))
		}
		delete(unused, h.File)
	}
	for name := range unused {
		errs = errors.Join(errs, os.Remove(filepath.Join(dir, name)))
	}
	return &heldTable{dir: dir, stored: stored}, errs
}

func (t *heldTable) isEmpty() bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	return len(t.stored.Rows) == 0
}

func (t *heldTable) get(token, path string) (h heldFile, found bool) {
	t.mu.Lock()
	defer t.mu.Unlock()
	h, found = t.stored.Rows[keyOf(token, path)]
	return h, found
}

// find returns the wanted files, the oldest first.
func (t *heldTable) find(isWanted func(heldFile) bool) (found []heldFile) {
	t.mu.Lock()
	defer t.mu.Unlock()
	for h := range maps.Values(t.stored.Rows) {
		if isWanted(h) {
			found = append(found, h)
		}
	}
	slices.SortFunc(found, func(a, b heldFile) int { return a.Since.Compare(b.Since) })
	return found
}

func (t *heldTable) of(token string) []heldFile {
	return t.find(func(h heldFile) bool { return h.By.Token == token })
}

func (t *heldTable) hiding(token, path string) []heldFile {
	return t.find(func(h heldFile) bool { return h.Hides && h.Origin == path && h.By.Token == token })
}

// hides reports whether a token has moved the page or attachment at a path to a temporary name.
func (t *heldTable) hides(token, path string) bool { return len(t.hiding(token, path)) > 0 }

// unhide notes that a token has saved at a path. What it has moved away from there is only an old version now.
func (t *heldTable) unhide(token, path string) error {
	t.mu.Lock()
	defer t.mu.Unlock()
	for key, h := range t.stored.Rows {
		if !h.Hides || h.Origin != path || h.By.Token != token {
			continue
		}
		h.Hides = false
		if err := t.stored.Put(key, h); err != nil {
			return err
		}
	}
	return nil
}

// Unsaved returns the paths of the held files that have yet to enter the wiki, sorted. The drive need not be open.
func Unsaved(store *storage.Store) (paths []string, err error) {
	stored, err := statetable.Open[heldFile](store, heldPrefix)
	if err != nil {
		return nil, err
	}
	for _, h := range stored.Rows {
		if h.File != "" && !isDisposable(h.Path) {
			paths = append(paths, h.Path)
		}
	}
	slices.Sort(paths)
	return paths, nil
}

// makeRoom returns an error if a user may not hold another file at a path.
func (t *heldTable) makeRoom(by authz.Identity, path string) error {
	if _, isReplaced := t.get(by.Token, path); isReplaced {
		return nil
	}
	all := t.find(func(heldFile) bool { return true })
	own := slices.DeleteFunc(slices.Clone(all), func(h heldFile) bool { return h.By.User != by.User })
	var size int64
	for _, h := range own {
		size += h.Size
	}
	if size >= maxHeldBytes {
		return errLimit("GiB under temporary names", maxHeldBytes>>30)
	}
	if len(own) < maxHeld && len(all) < maxHeldAtNode {
		return nil
	}
	isSpare := func(h heldFile) bool { return isDisposable(h.Path) && !folder.IsLock(titleOf(h.Path)) && !h.Hides }
	if i := slices.IndexFunc(own, isSpare); i >= 0 {
		return t.drop(own[i])
	}
	if len(own) < maxHeld {
		return errLimit("files under temporary names at a node", maxHeldAtNode)
	}
	return errLimit("files under temporary names from one user", maxHeld)
}

// write stores bytes for a row, and returns the name of their file once they are on the disk.
func (t *heldTable) write(in io.Reader) (name string, size int64, err error) {
	if err := datadir.MakeDir(nil, t.dir); err != nil {
		return "", 0, err
	}
	name = strings.ToLower(rand.Text())
	file, err := os.OpenFile(filepath.Join(t.dir, name), os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
	if err != nil {
		return "", 0, err
	}
	if size, err = io.Copy(file, in); err == nil {
		err = file.Sync()
	}
	if err = errors.Join(err, file.Close()); err == nil {
		err = datadir.SyncDir(nil, t.dir)
	}
	if err != nil {
		return "", 0, errors.Join(err, os.Remove(file.Name()))
	}
	return name, size, nil
}

func (t *heldTable) open(h heldFile) (*os.File, error) { return os.Open(filepath.Join(t.dir, h.File)) }

func (t *heldTable) removeFile(h heldFile) error {
	if h.File == "" {
		return nil
	}
	return os.Remove(filepath.Join(t.dir, h.File))
}

// put enters a row in place of whatever its token has at its path.
func (t *heldTable) put(h heldFile) error {
	t.mu.Lock()
	defer t.mu.Unlock()
	old := t.stored.Rows[h.key()]
	if err := t.stored.Put(h.key(), h); err != nil {
		return err
	}
	t.changed.Notify()
	if old.File == h.File {
		return nil
	}
	return t.removeFile(old)
}

// move gives a row another path. After a crash in between, both rows name the file, and the one that loses it is dropped.
func (t *heldTable) move(h heldFile, to string) error {
	from := h.key()
	h.Path = to
	if err := t.put(h); err != nil {
		return err
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.stored.Delete(from)
}

// drop removes a row and its file, unless another has replaced it.
func (t *heldTable) drop(h heldFile) error {
	t.mu.Lock()
	defer t.mu.Unlock()
	if now, found := t.stored.Rows[h.key()]; !found || now.File != h.File {
		return nil
	}
	if err := t.stored.Delete(h.key()); err != nil {
		return err
	}
	if err := t.removeFile(h); !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	return nil
}
