package lineage

import (
	"errors"
	"slices"

	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/page/editkind"
)

// This file finds the originals of copies. A commit can name no parent under another path, so an edit that follows its
// page's rename is copied, and so are the other versions of a page that is renamed while it is in conflict.

// Taken is a head that was taken off an earlier path of its page, by a rename or by the commit that clears a carried
// edit away.
type Taken struct {
	Head storage.Hash
	// Copy is the last commit that a carry has made under the new path, just before it cleared the head away. It is zero
	// for a rename.
	Copy storage.Hash
}

// Taken returns those of the page that has a path, the ones of its latest paths first.
func (x *Index) Taken(path string) (all []Taken, err error) {
	extents, err := x.Extents(path)
	for _, extent := range extents {
		all = append(all, extent.taken...)
	}
	return all, err
}

// noteTaken notes the heads that a commit takes off the path. own is its membership.
func (t *table) noteTaken(g Store, c *storage.Commit, own membership) error {
	if len(c.Parents) < 2 {
		return nil
	}
	var copied storage.Hash
	if editkind.Of(c) == editkind.Carry {
		copied = c.Previous
	} else if !own.ended {
		return nil
	}
	for _, h := range c.Parents {
		head, err := g.Commit(h)
		if errors.Is(err, storage.ErrNotFound) {
			continue
		}
		if err != nil {
			return err
		}
		for _, s := range t.of(h, head.Generation).segments {
			if head.Kind == storage.KindPage && (own.ended || !slices.Contains(own.segments, s)) {
				s.taken = append(s.taken, Taken{Head: h, Copy: copied})
				t.taken++
			}
		}
	}
	return nil
}
