package gitrepo

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"sync"

	"github.com/go-git/go-git/v5/plumbing/format/packfile"
	"github.com/klauspost/compress/zlib"

	"github.com/erwik/erwik/internal/lib/budget"
	"github.com/erwik/erwik/internal/lib/lru"
	"github.com/erwik/erwik/storage/format"
	"github.com/erwik/erwik/storage/table"
)

// Kind is the kind of an object, by its number in packs.
type Kind byte

// The kinds of objects.
const (
	Commit Kind = 1
	Tree   Kind = 2
	Blob   Kind = 3
)

// String returns git's name of the kind.
func (k Kind) String() string {
	switch k {
	case Commit:
		return "commit"
	case Tree:
		return "tree"
	case Blob:
		return "blob"
	}
	return fmt.Sprintf("object of kind %d", byte(k))
}

// Object is a git object. The content of an uploaded file is not copied: File then names the
// commit of the wiki that holds it, and Data is nil.
type Object struct {
	Kind Kind
	Data []byte // do not modify
	File format.Hash
	Size int64 // of the file
}

// ErrNoObject means that an object is not in the repository.
var ErrNoObject = errors.New("git object is missing")

// Objects finds objects. It returns ErrNoObject for an unknown hash.
type Objects interface {
	Object(h format.Hash) (Object, error)
}

// The caches of a repository, in bytes.
const (
	objectCache = budget.GitObjects
	deltaCache  = budget.GitDeltas
)

// Repo is an open repository.
type Repo struct {
	db      *table.Table
	file    func(commit format.Hash) (io.ReadCloser, error)
	objects *lru.Cache[format.Hash, Object]
	deltas  *lru.Cache[[2]format.Hash, item] // entries that were computed for a fetch, by object and base
	writers sync.Pool                        // of *zlib.Writer
	readers sync.Pool                        // of zlib

	mu      sync.RWMutex
	commits []commit
	numbers map[format.Hash]uint32
}

// commit is a commit of the branch.
type commit struct {
	hash, tree format.Hash
	parents    []uint32
	time       int64 // of the committer, in seconds
}

// Open reads the commits of a repository. file opens the content of an uploaded file.
func Open(db *table.Table, file func(commit format.Hash) (io.ReadCloser, error)) (*Repo, error) {
	r := &Repo{
		db: db, file: file, objects: lru.New[format.Hash, Object](objectCache, nil), deltas: lru.New[[2]format.Hash, item](deltaCache, nil),
		numbers: make(map[format.Hash]uint32), writers: sync.Pool{New: func() any { return zlib.NewWriter(nil) }},
	}
	err := db.Scan([]byte{'c'}, []byte{'c' + 1}, func(key, value []byte) error {
		if len(key) != 5 || binary.BigEndian.Uint32(key[1:]) != uint32(len(r.commits)) || len(value) < 48 || len(value)%4 != 0 {
			return fmt.Errorf("%w: commit %x", ErrObject, key)
		}
		c := commit{hash: format.Hash(value), tree: format.Hash(value[20:]), time: int64(binary.BigEndian.Uint64(value[40:]))}
		for value = value[48:]; len(value) > 0; value = value[4:] {
			c.parents = append(c.parents, binary.BigEndian.Uint32(value))
		}
		r.numbers[c.hash] = uint32(len(r.commits))
		r.commits = append(r.commits, c)
		return nil
	})
	if err != nil {
		return nil, fmt.Errorf("open git repository: %w", err)
	}
	return r, nil
}

// Tip returns the newest commit of main and its tree. They are zero in an empty repository.
func (r *Repo) Tip() (commit, tree format.Hash) {
	r.mu.RLock()
	defer r.mu.RUnlock()
	if len(r.commits) == 0 {
		return commit, EmptyTree
	}
	tip := &r.commits[len(r.commits)-1]
	return tip.hash, tip.tree
}

// Has reports whether a commit is on the branch.
func (r *Repo) Has(commit format.Hash) bool {
	r.mu.RLock()
	defer r.mu.RUnlock()
	_, found := r.numbers[commit]
	return found
}

// stored describes an object in the table.
type stored struct {
	commit, index uint32
	kind          Kind
	file          bool // the value names a file
	size          int64
	base          format.Hash // zero: the object is whole
	depth         uint32      // versions of its path since the last whole one
	earlier       [2]format.Hash
}

func commitKey(prefix byte, n uint32) []byte {
	return binary.BigEndian.AppendUint32([]byte{prefix}, n)
}

func entryKey(commit, index uint32) []byte {
	return binary.BigEndian.AppendUint32(commitKey('e', commit), index)
}

func objectKey(h format.Hash) []byte { return append([]byte{'o'}, h[:]...) }

const fileFlag = 0x80

func (s *stored) encode() []byte {
	b := binary.BigEndian.AppendUint32(nil, s.commit)
	b = binary.BigEndian.AppendUint32(b, s.index)
	kind := byte(s.kind)
	if s.file {
		kind |= fileFlag
	}
	b = binary.BigEndian.AppendUint64(append(b, kind), uint64(s.size))
	if !s.base.IsZero() {
		b = binary.BigEndian.AppendUint32(append(b, s.base[:]...), s.depth)
		b = append(append(b, s.earlier[0][:]...), s.earlier[1][:]...)
	}
	return b
}

func parseStored(b []byte, h format.Hash) (s stored, err error) {
	if len(b) != 17 && len(b) != 81 {
		return s, fmt.Errorf("%w: entry of %s", ErrObject, h)
	}
	s = stored{
		commit: binary.BigEndian.Uint32(b), index: binary.BigEndian.Uint32(b[4:]), kind: Kind(b[8] &^ fileFlag), file: b[8]&fileFlag != 0,
		size: int64(binary.BigEndian.Uint64(b[9:])), earlier: [2]format.Hash{h, h},
	}
	if len(b) > 17 {
		s.base, s.depth = format.Hash(b[17:]), binary.BigEndian.Uint32(b[37:])
		s.earlier = [2]format.Hash{format.Hash(b[41:]), format.Hash(b[61:])}
	}
	return s, nil
}

func (r *Repo) stored(h format.Hash) (stored, error) {
	value, err := r.db.Get(objectKey(h))
	if errors.Is(err, table.ErrNotFound) {
		return stored{}, fmt.Errorf("%w: %s", ErrNoObject, h)
	}
	if err != nil {
		return stored{}, err
	}
	return parseStored(value, h)
}

// Object reads an object of the repository.
func (r *Repo) Object(h format.Hash) (Object, error) {
	if h == EmptyTree {
		return Object{Kind: Tree}, nil
	}
	if o, found := r.objects.Get(h); found {
		return o, nil
	}
	s, err := r.stored(h)
	if err != nil {
		return Object{}, err
	}
	value, err := r.db.Get(entryKey(s.commit, s.index))
	if err != nil {
		return Object{}, fmt.Errorf("read git object %s: %w", h, err)
	}
	o := Object{Kind: s.kind}
	if s.file {
		o.File, o.Size = format.Hash(value), s.size
		return o, nil
	}
	if o.Data, err = r.inflate(value, s.size); err == nil && !s.base.IsZero() {
		var base Object
		if base, err = r.Object(s.base); err == nil {
			o.Data, err = packfile.PatchDelta(base.Data, o.Data)
		}
	}
	if err != nil {
		return o, fmt.Errorf("read git object %s: %w", h, err)
	}
	r.objects.Put(h, o, len(o.Data)+100)
	return o, nil
}

func (r *Repo) inflate(b []byte, size int64) (_ []byte, err error) {
	z, reused := r.readers.Get().(io.Reader)
	if reused {
		err = z.(zlib.Resetter).Reset(bytes.NewReader(b), nil)
	} else {
		z, err = zlib.NewReader(bytes.NewReader(b))
	}
	if err != nil {
		return nil, err
	}
	defer r.readers.Put(z)
	data := make([]byte, size)
	_, err = io.ReadFull(z, data)
	return data, err
}

func (r *Repo) deflate(b []byte) []byte {
	var out bytes.Buffer
	w := r.writers.Get().(*zlib.Writer)
	defer r.writers.Put(w)
	w.Reset(&out)
	w.Write(b) // a buffer returns no error
	w.Close()
	return bytes.Clone(out.Bytes())
}
