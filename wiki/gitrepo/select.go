package gitrepo

import (
	"fmt"
	"slices"

	"github.com/erwik/erwik/storage/format"
)

// Pack lists the objects that a client gets.
type Pack struct {
	r     *Repo
	items []item
}

// selection collects the objects of a pack, bases first.
type selection struct {
	history
	fetch *Fetch
	cut   Cut
	items []item
	sent  map[format.Hash]bool
	had   map[format.Hash]bool // objects that the client has, as far as bases and shallow commits tell
	whole format.Hash          // a tree that the client has, or gets
}

// Select chooses the objects for a request.
func (r *Repo) Select(f *Fetch, k Cut) (*Pack, error) {
	s := &selection{history: r.history(), fetch: f, cut: k, sent: make(map[format.Hash]bool), had: make(map[format.Hash]bool)}
	marks := make(map[uint32]int)
	for _, n := range s.numbers(f.Wants) {
		marks[n] |= wanted
	}
	for _, n := range s.numbers(f.Haves) {
		marks[n] |= had
	}
	for _, n := range s.numbers(k.Removed) {
		for _, p := range s.commits[n].parents {
			marks[p] |= wanted
		}
	}
	if f.Thin && f.Deepens() {
		for _, n := range s.numbers(slices.Concat(f.Haves[:min(1, len(f.Haves))], k.Removed)) {
			s.whole = s.commits[n].tree
			if err := s.below(s.whole, format.Hash{}, s.had, func(_, _ format.Hash) error { return nil }); err != nil {
				return nil, err
			}
		}
	}
	before := set(s.numbers(f.Shallow))
	var commits []uint32
	s.walk(marks, func(n uint32, m int) int {
		if m&had != 0 {
			if before[n] {
				return 0
			}
			return had
		}
		commits = append(commits, n)
		if k.shallow[n] {
			return 0
		}
		return wanted
	})
	slices.Sort(commits)
	for _, n := range commits {
		if err := s.commit(n); err != nil {
			return nil, err
		}
	}
	return &Pack{r, s.items}, nil
}

// Len returns the number of objects.
func (p *Pack) Len() int { return len(p.items) }

func (s *selection) put(it item) {
	if !it.base.IsZero() && !s.sent[it.base] {
		s.had[it.base] = true // a revert must not bring it again: git refuses a pack that holds one of its outside bases
	}
	s.sent[it.hash] = true
	s.items = append(s.items, it)
}

// commit adds the objects of one commit.
func (s *selection) commit(n uint32) error {
	list, err := s.db.Get(commitKey('i', n))
	if err != nil || len(list)%40 != 0 {
		return fmt.Errorf("read objects of commit %s: %w", s.commits[n].hash, err)
	}
	if s.cut.shallow[n] {
		return s.shallowCommit(n)
	}
	for ; len(list) > 0; list = list[40:] {
		h, before := format.Hash(list), format.Hash(list[20:])
		if s.sent[h] || s.had[h] {
			continue
		}
		at, err := s.stored(h)
		if err != nil {
			return err
		}
		it := item{hash: h, base: at.base, before: before, kind: at.kind, size: at.size, at: &at}
		// The client has the first parent's whole tree, or gets it in this pack. So before is always
		// a valid base. Another base is valid only if this pack contains it.
		if !it.base.IsZero() && !s.sent[it.base] && !s.had[it.base] && (it.base != before || !s.fetch.Thin) {
			base := format.Hash{}
			if s.sent[before] || s.fetch.Thin {
				base = before
			}
			if it, err = s.packAgain(h, base); err != nil {
				return err
			}
		}
		s.put(it)
	}
	return nil
}

// shallowCommit adds a commit whose parents the client does not get, and its whole tree.
func (s *selection) shallowCommit(n uint32) error {
	c := &s.commits[n]
	it, err := s.packAgain(c.hash, format.Hash{})
	if err != nil {
		return err
	}
	s.put(it)
	err = s.below(c.tree, s.whole, s.sent, func(h, old format.Hash) error {
		if s.had[h] {
			return nil
		}
		it, err := s.packAgain(h, old)
		s.put(it)
		return err
	})
	s.whole = c.tree
	return err
}

// packAgain makes an entry that the repository has not stored. It is cached.
func (r *Repo) packAgain(h, base format.Hash) (item, error) {
	key := [2]format.Hash{h, base}
	if it, found := r.deltas.Get(key); found {
		return it, nil
	}
	o, err := r.Object(h)
	if err != nil {
		return item{}, err
	}
	if !o.File.IsZero() {
		at, err := r.stored(h)
		return item{hash: h, kind: Blob, size: at.size, at: &at}, err
	}
	if !base.IsZero() { // an uploaded file is no base
		if old, err := r.Object(base); err != nil || !old.File.IsZero() {
			base = format.Hash{}
		}
	}
	it, err := r.pack(h, o, base, r)
	if err == nil {
		r.deltas.Put(key, it, len(it.z)+200)
	}
	return it, err
}

// below calls fn for the objects of a tree that neither seen nor the tree old has, and adds them to
// seen. fn also gets the object at the same path in old.
func (s *selection) below(tree, old format.Hash, seen map[format.Hash]bool, fn func(h, old format.Hash) error) error {
	if tree == old || seen[tree] {
		return nil
	}
	now, err := s.Object(tree)
	if err != nil {
		return err
	}
	var before Object
	if !old.IsZero() {
		if before, err = s.Object(old); err != nil {
			return err
		}
	}
	_, all, err := compareTrees(before.Data, now.Data)
	if err != nil {
		return err
	}
	for i := range all {
		switch d := &all[i]; {
		case d.new == nil || d.new.Mode == ModeSubmodule:
		case d.folder():
			if err := s.below(d.new.Hash, d.oldHash(), seen, fn); err != nil {
				return err
			}
		case !seen[d.new.Hash]:
			seen[d.new.Hash] = true
			if err := fn(d.new.Hash, d.oldHash()); err != nil {
				return err
			}
		}
	}
	seen[tree] = true
	return fn(tree, old)
}
