package gitrepo

import (
	"errors"
	"fmt"

	"github.com/erwik/erwik/storage/format"
)

// span is how many versions of a path form one run of deltas; see the package comment.
const span = 20

// maxDelta is the largest blob that is stored as a delta, in bytes.
const maxDelta = 1 << 20

// builder finds the new objects of one commit.
type builder struct {
	c      *Change
	number uint32
	index  uint32
	items  [][2]format.Hash     // object, and the one of the same path before
	gone   map[format.Hash]bool // objects of the first parent at changed places
}

func (b *builder) list() (list []byte) {
	for _, i := range b.items {
		if !b.gone[i[0]] { // what has only moved is known already
			list = append(append(list, i[0][:]...), i[1][:]...)
		}
	}
	return list
}

func (b *builder) note(all []difference) {
	for i := range all {
		b.gone[all[i].oldHash()] = true
	}
}

func (b *builder) file(path string, d *difference, before format.Hash) error {
	if d.new == nil || d.new.Mode == ModeSubmodule || b.gone[d.new.Hash] {
		return nil
	}
	o, err := b.c.Object(d.new.Hash)
	if err == nil && o.Kind != Blob {
		err = fmt.Errorf("%w: a file is a %s", ErrObject, o.Kind)
	}
	if err != nil {
		return fmt.Errorf("%s: %w", path, err)
	}
	return b.add(d.new.Hash, o, before)
}

func (b *builder) folder(tree format.Hash, text []byte, before format.Hash) error {
	return b.add(tree, Object{Kind: Tree, Data: text}, before)
}

// add lists an object as new, and stores it unless it is stored already.
func (b *builder) add(h format.Hash, o Object, before format.Hash) error {
	b.items = append(b.items, [2]format.Hash{h, before})
	if _, err := b.c.lookUp(h); !errors.Is(err, ErrNoObject) {
		return err
	}
	s := stored{commit: b.number, index: b.index, kind: o.Kind, size: int64(len(o.Data)), earlier: [2]format.Hash{h, h}}
	b.index++
	var value []byte
	if !o.File.IsZero() {
		s.file, s.size, value = true, o.Size, o.File[:]
	} else {
		base, err := b.c.chooseBase(&s, h, before)
		if err != nil {
			return err
		}
		it, err := b.c.r.pack(h, o, base, b.c)
		if err != nil {
			return err
		}
		if s.base, s.size, value = it.base, it.size, it.z; s.base.IsZero() {
			s.depth, s.earlier = 0, [2]format.Hash{h, h}
		}
	}
	b.c.stored[h] = s
	b.c.Batch.Set(objectKey(h), s.encode())
	b.c.Batch.Set(entryKey(s.commit, s.index), value)
	return nil
}

func (c *Change) lookUp(h format.Hash) (stored, error) {
	if s, found := c.stored[h]; found {
		return s, nil
	}
	return c.r.stored(h)
}

// chooseBase chooses the base of a delta among the earlier versions of a path. The result is zero if
// there is none.
func (c *Change) chooseBase(s *stored, h, before format.Hash) (base format.Hash, err error) {
	if before.IsZero() || before == EmptyTree {
		return base, nil
	}
	old, err := c.lookUp(before)
	if err != nil || old.file { // the table lacks the bytes of a file, even if a page has the same
		return base, err
	}
	s.depth, s.earlier = old.depth+1, old.earlier
	switch {
	case s.depth%(span*span) == 0:
		base, s.earlier = old.earlier[1], [2]format.Hash{h, h}
	case s.depth%span == 0:
		base, s.earlier[0] = old.earlier[0], h
	default:
		base = before
	}
	return base, nil
}

// item is an object as a pack contains it.
type item struct {
	hash, base format.Hash // base is zero for a whole object
	before     format.Hash // the object of the same path in the first parent
	kind       Kind
	size       int64 // before compression
	z          []byte
	at         *stored // if z is nil: where it is
}

// pack makes the entry of an object: a delta against base, unless that is zero or does not help.
func (r *Repo) pack(h format.Hash, o Object, base format.Hash, from Objects) (item, error) {
	it := item{hash: h, kind: o.Kind}
	if !base.IsZero() && len(o.Data) <= maxDelta || o.Kind == Tree && !base.IsZero() {
		old, err := from.Object(base)
		if err != nil {
			return it, err
		}
		var delta []byte
		switch {
		case o.Kind == Tree:
			if delta, _, err = compareTrees(old.Data, o.Data); err != nil {
				return it, err
			}
		case len(old.Data) > 0 && len(old.Data) <= maxDelta:
			delta = blobDelta(old.Data, o.Data)
		}
		if len(delta) > 0 && len(delta) < len(o.Data)*2/3 {
			it.base, it.size, it.z = base, int64(len(delta)), r.deflate(delta)
			return it, nil
		}
	}
	it.size, it.z = int64(len(o.Data)), r.deflate(o.Data)
	return it, nil
}
