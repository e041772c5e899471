package gitsource

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"unicode/utf8"

	"github.com/go-git/go-git/v5/plumbing"
	"github.com/go-git/go-git/v5/plumbing/format/objfile"
	"github.com/go-git/go-git/v5/plumbing/storer"

	"github.com/erwik/erwik/internal/lib/lru"
)

const (
	maxObject  = 256 << 20 // bytes of one object
	maxObjects = 16 << 20  // objects in one pack
	maxCached  = 64 << 20  // bytes of objects that are kept in memory

	// The objects of a pack may have maxTotal bytes, and maxRatio bytes more for each
	// byte of the pack. So a small file cannot cause hours of work.
	maxTotal = 1 << 30
	maxRatio = 2000
)

var errNoObject = errors.New("missing git object")

// database reads the objects of a source.
type database struct {
	storer.EncodedObjectStorer // is nil; go-git calls only EncodedObject
	files                      []packPart
	packs                      []*packReader
	loose                      []*os.Root // folders with one file for each object
	cache                      *objectCache
}

// index reads every pack once.
func (d *database) index(ctx context.Context, x indexer) error {
	d.cache = lru.New[*packEntry, []byte](maxCached, nil)
	for _, f := range d.files {
		p, err := x.index(ctx, f, d.cache)
		if err != nil {
			return fmt.Errorf("%s: %w", filepath.Base(f.name), err)
		}
		d.packs = append(d.packs, p.newReader())
	}
	return nil
}

// gitObject is an object whose hash is known.
type gitObject struct {
	plumbing.EncodedObject // is nil; go-git only reads
	hash                   plumbing.Hash
	kind                   plumbing.ObjectType
	content                []byte // read only
}

func (o *gitObject) Hash() plumbing.Hash       { return o.hash }
func (o *gitObject) Type() plumbing.ObjectType { return o.kind }
func (o *gitObject) Size() int64               { return int64(len(o.content)) }

func (o *gitObject) Reader() (io.ReadCloser, error) {
	return io.NopCloser(bytes.NewReader(o.content)), nil
}

// EncodedObject implements storer.EncodedObjectStorer.
func (d *database) EncodedObject(kind plumbing.ObjectType, h plumbing.Hash) (plumbing.EncodedObject, error) {
	o, err := d.findKind(kind, h)
	if err != nil {
		return nil, err
	}
	return o, nil
}

// read returns the content of an object of the given kind. It must not be changed.
func (d *database) read(kind plumbing.ObjectType, h plumbing.Hash) ([]byte, error) {
	o, err := d.findKind(kind, h)
	if err != nil {
		return nil, fmt.Errorf("read %s %s: %w", kind, h, err)
	}
	return o.content, nil
}

func (d *database) findKind(kind plumbing.ObjectType, h plumbing.Hash) (*gitObject, error) {
	o, err := d.find(h)
	if err == nil && kind != plumbing.AnyObject && o.kind != kind {
		err = fmt.Errorf("%w: %s is a %s, not a %s", errObject, h, o.kind, kind)
	}
	return o, err
}

func (d *database) find(h plumbing.Hash) (*gitObject, error) {
	for _, p := range d.packs {
		if entry, found := p.byHash[h]; found {
			content, err := p.content(entry)
			return &gitObject{hash: h, kind: p.entries[entry].kind, content: content}, err
		}
	}
	for _, folder := range d.loose {
		if o, err := readLoose(folder, h); !errors.Is(err, os.ErrNotExist) {
			return o, err
		}
	}
	return nil, fmt.Errorf("%w. Is the repository damaged, or a partial clone?", errNoObject)
}

func readLoose(folder *os.Root, h plumbing.Hash) (*gitObject, error) {
	name := h.String()
	f, err := folder.Open(filepath.Join(name[:2], name[2:]))
	if err != nil {
		return nil, err
	}
	defer f.Close()
	r, err := objfile.NewReader(f)
	if err != nil {
		return nil, err
	}
	defer r.Close()
	kind, size, err := r.Header()
	if err != nil {
		return nil, err
	}
	if size > maxObject {
		return nil, fmt.Errorf("%d bytes, at most %d", size, maxObject)
	}
	content, err := io.ReadAll(io.LimitReader(r, size+1))
	if err != nil {
		return nil, err
	}
	if int64(len(content)) != size || r.Hash() != h {
		return nil, fmt.Errorf("%w: damaged file", errObject)
	}
	return &gitObject{hash: h, kind: kind, content: content}, nil
}

// skipBlob returns why a blob can't be the text of a page, or "".
func (d *database) skipBlob(h plumbing.Hash) (string, error) {
	content, err := d.read(plumbing.BlobObject, h)
	switch {
	case err != nil:
		return "", err
	case len(content) > maxText:
		return skipLarge, nil
	case !utf8.Valid(content) || slices.Contains(content, 0):
		return skipText, nil
	}
	return "", nil
}
