package storage

import (
	"cmp"
	"encoding/binary"
	"fmt"
	"path"
	"slices"

	"github.com/erwik/erwik/storage/format"
)

// Envelopes calls fn with the content of each durable, valid commit of [KindRecord] whose path begins
// with prefix, in the order of the paths. It leaves out those that a ban has revoked, and erased ones.
//
// It checks each commit itself, because a binary that did not know the kind has flagged it as invalid.
func (s *Store) Envelopes(prefix string, fn func(path string, content []byte) error) error {
	return s.RecordCommits(prefix, func(r Revision, content []byte) error {
		if r.Revoked {
			return nil
		}
		return fn(r.Path, content)
	})
}

// RecordCommits is [Store.Envelopes] with the commits, the revoked ones included.
func (s *Store) RecordCommits(prefix string, fn func(r Revision, content []byte) error) error {
	return s.commitsBelow(prefix, []Kind{KindRecord}, fn)
}

// BanChange is the commit of a ban, or of an unban.
type BanChange struct {
	Revision
	Name string // of the node when it was last banned, or the beginning of its ID
}

// BanChanges returns all of them, also those without effect.
func BanChanges(s *Store) (all []BanChange, err error) {
	names := map[string]string{} // by path, which names the node
	err = s.commitsBelow(format.BanFolder(), []Kind{KindBan, KindUnban}, func(r Revision, content []byte) error {
		if ban, err := format.ParseBan(r.Commit, content); err == nil && ban.Name != "" {
			names[r.Path] = ban.Name
		}
		all = append(all, BanChange{r, cmp.Or(names[r.Path], fmt.Sprintf("%.8s", path.Base(r.Path)))})
		return nil
	})
	return all, err
}

// commitsBelow calls fn for the valid commits of some kinds whose paths begin with prefix, by path and arrival.
func (s *Store) commitsBelow(prefix string, kinds []Kind, fn func(r Revision, content []byte) error) error {
	if !s.db.beginCall() {
		return ErrClosed
	}
	defer s.db.endCall()
	durable := s.pub.arrival.Load()
	return s.db.scan(pathKey(nil, keyPage, prefix), func(key, _ []byte) error {
		if len(key) < 10 {
			return fmt.Errorf("%w: key of a record is cut", ErrCorrupt)
		}
		arrival := binary.BigEndian.Uint64(key[len(key)-8:])
		if key[len(key)-9] != partEntry || arrival > durable {
			return nil
		}
		value, err := s.db.get(arrivalKey(nil, arrival))
		if err != nil {
			return fmt.Errorf("read arrival %d: %w", arrival, err)
		}
		a, err := parseArrival(value)
		if err != nil {
			return err
		}
		r, err := s.db.checkedRecord(a.hash)
		if err != nil || !slices.Contains(kinds, r.Kind) || s.erased.covers(r.Commit) {
			return err
		}
		if checkContent(r.Commit, r.Content, nil) != nil {
			return nil
		}
		if replaced, err := s.recovery.reissues.isReplaced(r.Commit, durable); err != nil || replaced {
			return err
		}
		return fn(Revision{Commit: r.Commit, Arrival: arrival, Revoked: a.revoked}, r.Content)
	})
}
