package page

import (
	"context"
	"errors"
	"fmt"

	"github.com/erwik/erwik/internal/coedit"
	"github.com/erwik/erwik/storage"
)

// maxQuiet is how many saves of people who write together [Service.DiffSince] looks past.
const maxQuiet = 1000

// DiffSince compares the text from before the revision first with the revision last. It is for notifications, which
// name changes and not the text before them.
//
// If first and last differ, it takes the current text for last, because changes between them may have been made at the
// same time as last, on another node. A page in conflict has no such text. The comparison begins with an empty text if
// the page began with first, or if the caller may not read what came before.
func (s *Service) DiffSince(ctx context.Context, name Name, first, last storage.Hash) (*Difference, error) {
	p, err := s.Page(ctx, name)
	if err != nil {
		return nil, err
	}
	if first != last && p.Live && !p.Conflict || p.Live && s.isFormerNameGivenUp(name, last) {
		last = storage.Hash{}
	}
	before, err := s.lastAnnouncedBefore(first)
	if err != nil {
		return nil, fmt.Errorf("compare revisions of %q: %w", name, err)
	}
	if !before.IsZero() {
		d, err := s.Diff(ctx, name, before, last)
		if !errors.Is(err, ErrNoRevision) {
			return d, err
		}
	}
	d, err := s.Diff(ctx, name, last, last)
	if err != nil {
		return nil, err
	}
	d.From, d.Before = nil, nil
	return d, nil
}

// isFormerNameGivenUp reports whether h is the deletion that a rename has left under another name. It has no text to compare.
func (s *Service) isFormerNameGivenUp(name Name, h storage.Hash) bool {
	c, err := s.store.Commit(h)
	return err == nil && c.Kind == storage.KindDelete && c.Path != name.Path()
}

// lastAnnouncedBefore returns the commit on which h was made, under whatever name. It steps over erased commits, and
// over the saves of a session of which nobody was notified. The result is zero if there is none for the caller.
func (s *Service) lastAnnouncedBefore(h storage.Hash) (storage.Hash, error) {
	for steps := 0; !h.IsZero(); steps++ {
		c, err := s.store.Commit(h)
		if errors.Is(err, storage.ErrNotFound) {
			break
		}
		if err != nil {
			return storage.Hash{}, err
		}
		if steps > 0 && !coedit.MarkOf(c).Quiet {
			return h, nil
		}
		before, err := s.caches().lineage.Predecessors(c)
		if err != nil || len(before) == 0 || steps == maxQuiet {
			return storage.Hash{}, err
		}
		h, err = s.lastReadable(before[0])
		if err != nil {
			return storage.Hash{}, err
		}
	}
	return storage.Hash{}, nil
}
