package gitmain

import (
	"errors"
	"math"
	"slices"

	"github.com/erwik/erwik/storage"
)

// headsAfter returns the heads of a path after some commits. old are the heads before.
func headsAfter(store *storage.Store, old []storage.Head, added []storage.Revision) ([]storage.Head, error) {
	least := uint64(math.MaxUint64) // no commit below is a head
	for _, h := range old {
		least = min(least, h.Generation)
	}
	replaced := make(map[storage.Hash]bool)
	var open []storage.Hash
	first := uint64(math.MaxUint64)
	for _, r := range added {
		first = min(first, r.Generation)
		open = append(open, r.Parents...)
	}
	least = min(least, first)
	for _, h := range old {
		if h.Generation <= first {
			continue
		}
		r, err := store.Revision(h.Hash) // it may follow an added commit, whose log has come later
		if err != nil {
			return nil, err
		}
		open = append(open, r.Parents...)
	}
	own := make(map[storage.Hash]bool, len(added))
	for _, r := range added {
		own[r.Hash] = true
	}
	for len(open) > 0 {
		h := open[0]
		open = open[1:]
		if replaced[h] {
			continue
		}
		replaced[h] = true
		if own[h] || slices.ContainsFunc(old, func(o storage.Head) bool { return o.Hash == h }) {
			continue
		}
		// A revoked commit still connects its parents with its children.
		r, err := store.Revision(h)
		if err != nil {
			return nil, err
		}
		if r.Generation > least {
			open = append(open, r.Parents...)
		}
	}
	var now []storage.Head
	for _, h := range old {
		if !replaced[h.Hash] {
			now = append(now, h)
		}
	}
	for _, r := range added {
		if replaced[r.Hash] {
			continue
		}
		head := storage.Head{Hash: r.Hash, Kind: r.Kind, Generation: r.Generation}
		if r.Kind == storage.KindFile {
			stored, err := store.Record(r.Hash) // it has the sum even if it is erased
			if err != nil {
				return nil, err
			}
			head.Sum = [8]byte(stored.SHA256[:8])
		}
		now = append(now, head)
	}
	slices.SortFunc(now, func(a, b storage.Head) int { return a.Hash.Compare(b.Hash) })
	return now, nil
}

// counted returns the commits of a path that main contains after the change.
func (t *treeChange) counted(path string) (all []storage.Revision, err error) {
	revisions, err := t.b.cfg.Store.Revisions(path)
	for _, r := range revisions {
		at, placeErr := t.b.cfg.Store.Place(r.Commit)
		if err = errors.Join(err, placeErr); err != nil {
			return nil, err
		}
		for _, log := range []storage.LogID{at.Log, r.Log} {
			l, changed := t.logs[log]
			if !changed {
				if l, err = t.b.contained(log); err != nil {
					return nil, err
				}
			}
			if l.Sequence == 0 {
				continue
			}
			ends, err := t.b.cfg.Store.Resolve(l)
			if err != nil {
				return nil, err
			}
			if at.Sequence <= ends[at.Log] {
				all = append(all, r)
				break
			}
		}
	}
	return all, err
}
