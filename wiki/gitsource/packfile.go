package gitsource

import (
	"bytes"
	"fmt"
	"io"
	"slices"

	"github.com/go-git/go-git/v5/plumbing"
	"github.com/go-git/go-git/v5/plumbing/format/packfile"

	"github.com/erwik/erwik/internal/lib/lru"
)

// go-git parses the entries of a pack and applies its deltas. Its own index and reader are not used: they work on one
// thread, and hash an object again whenever they read it.

// packPart is a pack within a file.
type packPart struct {
	name string
	*io.SectionReader
}

// packFile is a pack with its index. Once that is made, any number of packReaders may use it.
type packFile struct {
	part    packPart
	entries []packEntry // in the order of the file
	byHash  map[plumbing.Hash]int32
	cache   *objectCache
}

// packEntry is an object in a pack. A delta gets its base, kind and hash when it is resolved.
type packEntry struct {
	offset int64
	size   int32
	base   int32 // index in packFile.entries, or noBase
	kind   plumbing.ObjectType
	hash   plumbing.Hash
}

const noBase = -1

// objectCache has the contents of objects. Its key is the entry, so equal objects in several packs count twice.
type objectCache = lru.Cache[*packEntry, []byte]

// maxExpanded is how many bytes the objects of the pack may have together.
func (p *packFile) maxExpanded() int64 { return maxTotal + maxRatio*p.part.Size() }

func (p *packFile) newScanner() *packfile.Scanner {
	return packfile.NewScanner(io.NewSectionReader(p.part, 0, p.part.Size()))
}

// packReader reads the objects of a pack for one goroutine.
type packReader struct {
	*packFile
	scanner *packfile.Scanner
	made    int64 // bytes of all objects that it has inflated or patched
}

func (p *packFile) newReader() *packReader { return &packReader{packFile: p, scanner: p.newScanner()} }

// content returns an object, which must not be changed.
func (r *packReader) content(entry int32) (content []byte, err error) {
	var chain []int32 // from the entry to the first one that is cached or whole
	for at := entry; at != noBase; at = r.entries[at].base {
		cached, found := r.cache.Get(&r.entries[at])
		if found {
			content = cached
			break
		}
		chain = append(chain, at)
	}
	for _, at := range slices.Backward(chain) {
		content, err = r.build(at, content)
		if err != nil {
			return nil, err
		}
		r.keep(at, content)
	}
	return content, nil
}

func (r *packReader) keep(entry int32, content []byte) {
	const overhead = 128 // bytes for each object in the cache
	r.cache.Put(&r.entries[entry], content, cap(content)+overhead)
}

// build reads an object. For a delta, it needs the content of the base.
func (r *packReader) build(entry int32, base []byte) ([]byte, error) {
	e := &r.entries[entry]
	r.made += int64(e.size)
	content, err := r.inflated(e.offset)
	if err == nil && e.base != noBase {
		content, err = packfile.PatchDelta(base, content)
	}
	if err == nil && len(content) != int(e.size) {
		err = fmt.Errorf("%w: the file has changed", errObject)
	}
	if err != nil {
		return nil, fmt.Errorf("object at %d: %w", e.offset, err)
	}
	return content, nil
}

// inflated returns the object or delta at an offset.
func (r *packReader) inflated(offset int64) ([]byte, error) {
	h, err := r.scanner.SeekObjectHeader(offset)
	if err != nil {
		return nil, err
	}
	content := bytes.NewBuffer(make([]byte, 0, min(h.Length, maxObject)))
	err = inflate(r.scanner, h, struct{ io.Writer }{content}) // its ReadFrom would grow it
	return content.Bytes(), err
}
