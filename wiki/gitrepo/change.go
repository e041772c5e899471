package gitrepo

import (
	"errors"
	"fmt"
	"io"
	"maps"
	"strings"
	"sync"

	"github.com/erwik/erwik/storage/format"
	"github.com/erwik/erwik/storage/table"
)

// EmptyTree is the tree without entries.
var EmptyTree = format.HashObject("tree", nil)

// Change adds commits. Others see them after Commit.
type Change struct {
	// Batch takes values of the caller that are written together with the commits.
	Batch *table.Batch

	r       *Repo
	staged  Objects
	own     map[format.Hash]Object // objects that this change makes
	later   map[format.Hash]func() ([]byte, error)
	kept    int      // bytes of PutLater in own
	commits []commit // of the repository, then the new ones
	first   int      // the first new commit
	numbers map[format.Hash]uint32
	stored  map[format.Hash]stored
	putting sync.Mutex // orders concurrent calls of PutLater
}

// Begin starts a change. Objects that are not in the repository are taken from staged, which may
// be nil. Call Commit or Drop in the end.
func (r *Repo) Begin(staged Objects) *Change {
	r.mu.RLock()
	defer r.mu.RUnlock()
	return &Change{
		Batch: r.db.NewBatch(), r: r, staged: staged, own: make(map[format.Hash]Object), later: make(map[format.Hash]func() ([]byte, error)), commits: r.commits[:len(r.commits):len(r.commits)],
		first: len(r.commits), numbers: make(map[format.Hash]uint32), stored: make(map[format.Hash]stored),
	}
}

// Current reports whether the branch of a repository is still where it was at Begin.
func (c *Change) Current(r *Repo) bool {
	c.r.mu.RLock()
	defer c.r.mu.RUnlock()
	return c.r == r && c.first == len(c.r.commits)
}

// Drop forgets the change.
func (c *Change) Drop() { c.Batch.Drop() }

// Commit writes the change.
func (c *Change) Commit() error {
	c.r.mu.Lock()
	defer c.r.mu.Unlock()
	if c.first != len(c.r.commits) {
		c.Batch.Drop()
		return errors.New("the branch has moved")
	}
	if err := c.Batch.Commit(table.Buffered); err != nil {
		return err
	}
	c.r.commits = c.commits
	maps.Copy(c.r.numbers, c.numbers)
	return nil
}

// Put stages an object, and returns its hash.
func (c *Change) Put(kind Kind, data []byte) format.Hash {
	h := format.HashObject(kind.String(), data)
	c.own[h] = Object{Kind: kind, Data: data}
	return h
}

// maxKept bounds the bytes that a change keeps of the blobs of PutLater.
const maxKept = 32 << 20

// PutLater stages a blob. Once a change holds 32 MiB of these, it drops the data, and calls read when it needs it.
// Several goroutines may call it at once, while no other method runs.
func (c *Change) PutLater(data []byte, read func() ([]byte, error)) format.Hash {
	h := format.HashObject(Blob.String(), data)
	c.PutHashed(h, data, read)
	return h
}

// PutHashed is PutLater for a blob whose hash is known.
func (c *Change) PutHashed(h format.Hash, data []byte, read func() ([]byte, error)) {
	c.putting.Lock()
	defer c.putting.Unlock()
	if c.kept+len(data) > maxKept {
		c.later[h] = read
		return
	}
	c.kept += len(data)
	c.own[h] = Object{Kind: Blob, Data: data}
}

// PutFile stages the content of an uploaded file, which has a known hash.
func (c *Change) PutFile(h, commit format.Hash, size int64) {
	c.own[h] = Object{Kind: Blob, File: commit, Size: size}
}

// Object returns an object of the repository, or one that is staged.
func (c *Change) Object(h format.Hash) (Object, error) {
	if o, found := c.own[h]; found {
		return o, nil
	}
	if read, found := c.later[h]; found {
		data, err := read()
		return Object{Kind: Blob, Data: data}, err
	}
	o, err := c.r.Object(h)
	if c.staged == nil || !errors.Is(err, ErrNoObject) {
		return o, err
	}
	return c.staged.Object(h)
}

func (c *Change) read(h format.Hash, kind Kind) ([]byte, error) {
	if h.IsZero() {
		return nil, nil
	}
	o, err := c.Object(h)
	if err == nil && o.Kind != kind {
		err = fmt.Errorf("%w: %s is a %s, not a %s", ErrObject, h, o.Kind, kind)
	}
	return o.Data, err
}

func (c *Change) number(h format.Hash) (uint32, bool) {
	if n, found := c.numbers[h]; found {
		return n, true
	}
	c.r.mu.RLock()
	defer c.r.mu.RUnlock()
	n, found := c.r.numbers[h]
	return n, found && int(n) < c.first
}

// Tip returns the newest commit and its tree.
func (c *Change) Tip() (commit, tree format.Hash) {
	if len(c.commits) == 0 {
		return commit, EmptyTree
	}
	tip := &c.commits[len(c.commits)-1]
	return tip.hash, tip.tree
}

// TreeOf returns the tree of a commit, or EmptyTree for an unknown one.
func (c *Change) TreeOf(commit format.Hash) format.Hash {
	if n, found := c.number(commit); found {
		return c.commits[n].tree
	}
	return EmptyTree
}

// BlobAt returns the blob of a file in a tree, or zero.
func (c *Change) BlobAt(tree format.Hash, path string) (format.Hash, error) {
	for {
		text, err := c.read(tree, Tree)
		if err != nil {
			return tree, err
		}
		name, rest, inside := strings.Cut(path, "/")
		if tree = find(text, name, inside); !inside || tree.IsZero() {
			return tree, nil
		}
		path = rest
	}
}

// HasFolder reports whether a tree has a folder at a path.
func (c *Change) HasFolder(tree format.Hash, path string) (bool, error) {
	for name := range strings.SplitSeq(path, "/") {
		text, err := c.read(tree, Tree)
		if err != nil {
			return false, err
		}
		if tree = find(text, name, true); tree.IsZero() {
			return false, nil
		}
	}
	return true, nil
}

// TreeBefore returns the tree of the first parent of a commit, which is zero if it has none.
func (c *Change) TreeBefore(commit format.Hash) format.Hash {
	n, found := c.number(commit)
	if !found || len(c.commits[n].parents) == 0 {
		return format.Hash{}
	}
	return c.commits[c.commits[n].parents[0]].tree
}

// File returns the content of a file in a tree. It is nil if there is no such file.
func (c *Change) File(tree format.Hash, path string) ([]byte, error) {
	blob, err := c.BlobAt(tree, path)
	if err != nil || blob.IsZero() {
		return nil, err
	}
	return c.Content(blob)
}

// Content returns the content of a blob, also of an uploaded file.
func (c *Change) Content(blob format.Hash) ([]byte, error) {
	o, err := c.Object(blob)
	if err != nil || o.File.IsZero() {
		return o.Data, err
	}
	file, err := c.r.file(o.File)
	if err != nil {
		return nil, err
	}
	defer file.Close()
	return io.ReadAll(file)
}
