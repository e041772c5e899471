package page

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/page/ancestry"
	"github.com/erwik/erwik/wiki/page/lineage"
)

// Place is where a page stands now. It follows from the commits alone, so nodes with the same commits agree.
type Place struct {
	// Names are those under which readers see the page, sorted. There are none if it is deleted, and several
	// after concurrent renames, or while an edit that missed a rename stands at the old name.
	Names []Name
	// Deleted are those under which it is deleted, and can be restored. That ends when another page is renamed
	// onto the name.
	Deleted []Name
	// Via are all names that the page has had from the reference on. Only a commit of one of them, or a ban,
	// changes the answer. It is empty if the reference is not here yet: use the stored name, and ask again.
	Via []Name
	// WasDeleted is whether the page has been deleted since the reference, even if it is back.
	WasDeleted bool

	settled []Name // Names, without those at which only an edit stands that missed a rename
	hidden  bool   // the caller may not read one of its names
}

// Resolve returns the place of the page that a commit belongs to. Whatever belongs to a page stores one of its
// commits, and asks here for the page's name.
//
// A page goes on through edits and renames. A commit on its plain deletion continues it. A commit on the deletion
// of its rename is another page, and so is one that is renamed onto its name. Pages that are created concurrently
// under one name are one page, unless one of them leaves before they meet.
//
// If ref was saved again under a new hash after a node had lost the commits before it, the copy stands for ref; see
// [storage.Store.Reissued].
//
// The first question about a name reads its history. Later ones read only what is new.
func (s *Service) Resolve(ref storage.Hash) (Place, error) {
	c, err := s.reference(s.whole.Reissued(ref))
	if err != nil || c == nil {
		return Place{}, err
	}
	return s.follow(c)
}

// reference returns the commit of a page that stands for ref, or nil. A commit that a ban has revoked stands for
// the one that it was made on.
func (s *Service) reference(ref storage.Hash) (*storage.Commit, error) {
	for {
		r, err := s.byName.store.Revision(ref)
		if errors.Is(err, storage.ErrNotFound) {
			return nil, nil
		}
		if err != nil {
			return nil, fmt.Errorf("read revision %s: %w", ref, err)
		}
		_, isPage := NameOfPath(r.Path)
		switch {
		case !isPage:
			return nil, nil
		case !r.Revoked:
			return r.Commit, nil
		case r.From != nil:
			ref = r.From.Commit
		case len(r.Parents) > 0:
			ref = r.Parents[0]
		default:
			return nil, nil
		}
	}
}

// follow goes forward from some commits through all renames of their pages.
func (s *Service) follow(from ...*storage.Commit) (Place, error) {
	locations, err := s.caches().lineage.Follow(from...)
	if err != nil {
		return Place{}, err
	}
	var p Place
	for _, at := range locations {
		p.add(at)
	}
	p.hidden = s.filtered && slices.ContainsFunc(p.Via, func(name Name) bool { return !s.Holds(name) })
	p.Names, p.Via = s.visibleSet(p.Names), s.visibleSet(p.Via)
	p.settled, p.Deleted = s.visibleSet(p.settled), s.visibleSet(p.Deleted)
	return p, nil
}

func (p *Place) add(at lineage.Location) {
	name := Name(strings.TrimSuffix(at.Path, storage.PageSuffix))
	p.Via = append(p.Via, name)
	p.WasDeleted = p.WasDeleted || at.WasDeleted
	switch at.Presence {
	case lineage.Present:
		p.Names = append(p.Names, name)
		p.settled = append(p.settled, name)
	case lineage.LateEdit:
		p.Names = append(p.Names, name)
	case lineage.Deleted:
		p.Deleted = append(p.Deleted, name)
	}
}

// visibleSet sorts names, and drops repeats and those that the caller may not read.
func (s *Service) visibleSet(names []Name) []Name {
	slices.Sort(names)
	return slices.DeleteFunc(slices.Compact(names), func(name Name) bool { return s.filtered && !s.Holds(name) })
}

// shown returns the names to which readers are sent.
func (p Place) shown() []Name {
	if len(p.settled) > 0 {
		return p.settled
	}
	return p.Names
}

// target returns the name at which the page is changed by somebody who knows it under a name. It is "" if the page
// is lost to the caller: another has been renamed onto its deletion, or it has moved out of sight.
func (p Place) target(known Name) Name {
	names := p.shown()
	if len(names) == 0 {
		names = p.Deleted
	}
	switch {
	case len(names) == 0:
		return ""
	case slices.Contains(names, known):
		return known
	}
	return names[0]
}

// Locate returns the present name of the page that had a name at a revision, even if another page has taken
// that name since. If the revision is unknown here, only the name is followed. A deleted page keeps its name, which
// may be that of another page by now; [Service.Resolve] tells.
func (s *Service) Locate(name Name, revision storage.Hash) Name {
	p, err := s.Resolve(revision)
	if err != nil || len(p.Via) == 0 {
		if to := s.RenamedTo(name); to != "" {
			return to
		}
		return name
	}
	if len(p.Names) == 0 {
		return name
	}
	return p.target(name)
}

// Unrelated reports whether two revisions of a page or file were created independently.
func (s *Service) Unrelated(a, b storage.Hash) (bool, error) {
	common, err := ancestry.BestCommon(s.byName.store, []storage.Hash{a}, []storage.Hash{b})
	return !slices.ContainsFunc(common, func(c *storage.Commit) bool { return c.Kind != storage.KindDelete }), err
}
