package gitrepo

import (
	"errors"
	"maps"
	"slices"

	"github.com/erwik/erwik/storage/format"
)

// Missing returns the history of a commit that another repository lacks, parents first. common are the commits
// of both at which it begins, the newest first.
func (r *Repo) Missing(commit format.Hash, in *Repo) (missing, common []format.Hash) {
	h := r.history()
	reached := set(h.numbers([]format.Hash{commit}))
	for n, c := range slices.Backward(h.commits) {
		switch {
		case !reached[uint32(n)]:
		case in.Has(c.hash):
			common = append(common, c.hash)
		default:
			missing = append(missing, c.hash)
			for _, p := range c.parents {
				reached[p] = true
			}
		}
	}
	slices.Reverse(missing)
	return missing, common
}

// Descendants returns the commits to which a commit can be fast-forwarded, parents first. For zero, these are all.
func (r *Repo) Descendants(commit format.Hash) (all []format.Hash) {
	h := r.history()
	reached := set(h.numbers([]format.Hash{commit}))
	for n, c := range h.commits {
		if commit.IsZero() || slices.ContainsFunc(c.parents, func(p uint32) bool { return reached[p] }) {
			reached[uint32(n)] = true
			all = append(all, c.hash)
		}
	}
	return all
}

// Complete turns a pack of another repository into one from which the change can be made again. It adds what Put
// has staged, and removes what this repository has, except the bases of deltas.
func (c *Change) Complete(p *Pack) error {
	needed := make(map[format.Hash]bool)
	for _, it := range slices.Backward(p.items) { // bases come first
		_, err := c.r.stored(it.hash)
		if err != nil && !errors.Is(err, ErrNoObject) {
			return err
		}
		if err != nil || needed[it.hash] {
			needed[it.hash], needed[it.base] = true, true
		}
	}
	p.items = slices.DeleteFunc(p.items, func(it item) bool { return !needed[it.hash] })
	for _, h := range slices.SortedFunc(maps.Keys(c.own), format.Hash.Compare) {
		if o := c.own[h]; !needed[h] {
			p.items = append(p.items, item{hash: h, kind: o.Kind, size: int64(len(o.Data)), z: c.r.deflate(o.Data)})
		}
	}
	return nil
}
