package page

import (
	"fmt"

	"github.com/erwik/erwik/storage"
)

// Whereabouts returns the name under which the page or file of c now stands, or is deleted. That of a file begins
// with [FilesFolder]. It is "" if the caller has lost it: it has moved out of their sight, it was erased, or another
// one was renamed onto its deletion.
func (s *Service) Whereabouts(c *storage.Commit) (string, error) {
	name, isPage := NameOfPath(c.Path)
	if !isPage {
		return s.fileWhereabouts(c)
	}
	place, err := s.Resolve(c.Hash)
	if err != nil {
		return "", err
	}
	to := place.target(name)
	if to != "" && len(place.Names) == 0 && s.Exists(string(to)) { // what readers see there is of another page
		return "", nil
	}
	return string(to), nil
}

func (s *Service) fileWhereabouts(c *storage.Commit) (string, error) {
	for range maxMoves {
		renames, err := s.caches().lineage.RenamesAfter(c)
		if err != nil {
			return "", err
		}
		if len(renames) > 0 {
			c = renames[0].Arrival
			continue
		}
		name, _ := ShownPath(c.Path)
		if s.filtered && !s.Holds(Name(name)) {
			return "", nil
		}
		isDisplaced, err := s.isDisplaced(c)
		if err != nil || isDisplaced {
			return "", err
		}
		return name, nil
	}
	return "", fmt.Errorf("find the file of commit %s: it was renamed more than %d times", c.Hash, maxMoves)
}

// isDisplaced reports whether the file of c was deleted after that commit, and another one then renamed onto its name.
func (s *Service) isDisplaced(c *storage.Commit) (bool, error) {
	var before uint64
	hasArrival := false // among the newer revisions
	for {
		revisions, err := s.store.History(c.Path, before, 256)
		if err != nil || len(revisions) == 0 {
			return false, err
		}
		for _, r := range revisions {
			before = r.Arrival
			switch {
			case r.Hash == c.Hash:
				return false, nil
			case r.Revoked:
			case r.Kind == storage.KindDelete && hasArrival:
				return true, nil
			case r.From != nil && r.From.Path != c.Path:
				hasArrival = true
			}
		}
	}
}
