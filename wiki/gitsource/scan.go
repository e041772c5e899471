package gitsource

import (
	"cmp"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"hash"
	"io"
	"slices"

	"github.com/go-git/go-git/v5/plumbing"
	"github.com/go-git/go-git/v5/plumbing/format/packfile"
)

// scan reads a pack from its beginning to its checksum, and fills p.entries. It refuses objects that do not fit into
// memory, before any is inflated whole. It hashes all but the deltas, and returns those by their bases.
func (p *packFile) scan(ctx context.Context, sum hash.Hash) (*deltas, error) {
	s := p.newScanner()
	_, count, err := s.Header()
	if err != nil {
		return nil, err
	}
	if count > maxObjects {
		return nil, fmt.Errorf("%d objects, at most %d", count, maxObjects)
	}
	all := &deltas{onEntry: map[int32][]int32{}, onHash: map[plumbing.Hash][]int32{}}
	total := int64(0)
	for range count {
		if ctx.Err() != nil {
			return nil, ctx.Err()
		}
		h, err := s.NextObjectHeader()
		if err != nil {
			return nil, err
		}
		e, err := scanEntry(s, h, sum)
		if err == nil {
			err = p.noteDelta(all, h)
		}
		if err != nil {
			return nil, fmt.Errorf("object at %d: %w", h.Offset, err)
		}
		total += int64(e.size)
		if total > p.maxExpanded() {
			return nil, fmt.Errorf("object at %d: the pack expands to over %d bytes", h.Offset, total)
		}
		p.entries = append(p.entries, e)
	}
	if _, err := s.Checksum(); err != nil {
		return nil, err
	}
	end, err := s.SeekFromStart(0)
	if err == nil && end != p.part.Size() {
		err = fmt.Errorf("%d bytes follow the last object", p.part.Size()-end)
	}
	return all, err
}

// scanEntry reads the object behind a header.
func scanEntry(s *packfile.Scanner, h *packfile.ObjectHeader, sum hash.Hash) (e packEntry, err error) {
	if !h.Type.Valid() {
		return e, fmt.Errorf("%w: unknown kind %d", errObject, h.Type)
	}
	size := uint64(h.Length)
	if h.Type.IsDelta() && size <= maxObject {
		if size, err = deltaSize(s); err != nil {
			return e, err
		}
	}
	if size > maxObject {
		return e, fmt.Errorf("%d bytes, at most %d", size, maxObject)
	}
	e = packEntry{offset: h.Offset, size: int32(size), base: noBase, kind: h.Type}
	if h.Type.IsDelta() {
		return e, nil
	}
	beginHash(sum, e)
	err = inflate(s, h, sum)
	sum.Sum(e.hash[:0])
	return e, err
}

// beginHash prepares a hash for the content of an object.
func beginHash(sum hash.Hash, e packEntry) {
	sum.Reset()
	fmt.Fprintf(sum, "%s %d\x00", e.kind, e.size)
}

// inflate copies the object or delta behind a header.
func inflate(s *packfile.Scanner, h *packfile.ObjectHeader, to io.Writer) error {
	written, _, err := s.NextObject(to)
	if err == nil && written != h.Length {
		return fmt.Errorf("%w: %d bytes, not %d", errObject, written, h.Length)
	}
	return err
}

// deltaSize reads a delta, and returns the size of the object that it makes.
func deltaSize(s *packfile.Scanner) (uint64, error) {
	r, err := s.ReadObject()
	if err != nil {
		return 0, err
	}
	defer r.Close()
	var head [2 * binary.MaxVarintLen64]byte
	n, err := io.ReadFull(r, head[:])
	if err != nil && !errors.Is(err, io.ErrUnexpectedEOF) {
		return 0, err
	}
	_, first := binary.Uvarint(head[:n])
	size, second := binary.Uvarint(head[max(first, 0):n])
	if first <= 0 || second <= 0 {
		return 0, packfile.ErrInvalidDelta
	}
	_, err = io.Copy(io.Discard, r)
	return size, err
}

// noteDelta lists the next entry under its base, if it is a delta.
func (p *packFile) noteDelta(all *deltas, h *packfile.ObjectHeader) error {
	next := int32(len(p.entries))
	switch h.Type {
	case plumbing.REFDeltaObject:
		all.onHash[h.Reference] = append(all.onHash[h.Reference], next)
	case plumbing.OFSDeltaObject:
		base, found := slices.BinarySearchFunc(p.entries, h.OffsetReference, func(e packEntry, offset int64) int {
			return cmp.Compare(e.offset, offset)
		})
		if !found {
			return fmt.Errorf("%w: no object begins at %d", errObject, h.OffsetReference)
		}
		all.onEntry[int32(base)] = append(all.onEntry[int32(base)], next)
	}
	return nil
}
