package storage

import (
	"encoding/binary"
	"encoding/json"
	"errors"
	"slices"
	"strings"
	"sync"
	"sync/atomic"

	"github.com/erwik/erwik/storage/format"
)

// No other node can take a detached commit, or anything that builds on it. So this node reissues it: it saves a copy
// on parents that are in their logs, as a rebase does. A record lists the originals with their copies, so that every node
// can follow a reference to an original. While that stays detached, it is hidden like a revoked commit.
//
// This file has the index of those records.

const (
	reissueType = "reissue"
	// maxReissues is how many copies of copies a reference is followed through.
	maxReissues = 16
)

// reissue is what a record says about one commit.
type reissue struct {
	Original Hash     `json:"original"`
	Copy     Hash     `json:"copy,omitzero"` // zero if there was nothing to pass on
	record   LogPlace // a ban can take it back
}

// reissueValue is the value of a record.
type reissueValue struct {
	Commits []reissue `json:"commits"`
}

// reissues indexes the records. Lock order: writing, Store.mu, mu.
type reissues struct {
	db      *database
	members *membership // only read

	hasDetached atomic.Bool // spares the saves of a whole store all of this
	writing     sync.Mutex  // held while copies are planned and saved

	mu         sync.Mutex
	byOriginal map[Hash]reissue
	returned   []*Commit // originals that have rejoined their logs, until mergeReturned
}

func (x *reissues) add(all []reissue) {
	x.mu.Lock()
	defer x.mu.Unlock()
	for _, r := range all {
		x.byOriginal[r.Original] = r
	}
}

func (x *reissues) of(original Hash) (reissue, bool) {
	x.mu.Lock()
	defer x.mu.Unlock()
	r, found := x.byOriginal[original]
	return r, found
}

func (x *reissues) exist() bool {
	x.mu.Lock()
	defer x.mu.Unlock()
	return len(x.byOriginal) > 0
}

func listsReissues(c *Commit) bool {
	return c.Kind == KindRecord && strings.HasPrefix(c.Path, format.RecordFolder(reissueType))
}

// parseReissues returns nothing for other commits.
func parseReissues(c *Commit, content []byte) []reissue {
	if !listsReissues(c) {
		return nil
	}
	e, err := format.ParseEnvelope(content)
	var v reissueValue
	if err != nil || json.Unmarshal(e.Value, &v) != nil {
		return nil
	}
	for i := range v.Commits {
		v.Commits[i].record = LogPlace{c.Log, c.Sequence}
	}
	return slices.DeleteFunc(v.Commits, func(r reissue) bool { return r.Original.IsZero() })
}

// indexReissues notes a new record.
func (t *tx) indexReissues(c *Commit, content []byte) error {
	for _, r := range parseReissues(c, content) {
		if !r.Copy.IsZero() {
			_, err := t.readInfo(r.Copy, c.Path)
			if errors.Is(err, ErrNotFound) { // later damage has taken the copy
				continue
			}
			if err != nil {
				return err
			}
		}
		t.reissues, t.recheck = append(t.reissues, r), true
	}
	return nil
}

func (s *Store) loadReissues() error {
	folder := format.RecordFolder(reissueType)
	t := s.begin()
	defer t.batch.Close()
	err := s.db.scan(pathKey(nil, keyPage, folder), func(key, _ []byte) error {
		if len(key) < 10 || key[len(key)-9] != partEntry {
			return nil
		}
		r, err := s.db.readRecord(location{arrival: binary.BigEndian.Uint64(key[len(key)-8:]), path: folder + string(key[:len(key)-10])})
		if err != nil {
			return err
		}
		return t.indexReissues(r.Commit, r.Content)
	})
	s.recovery.reissues.byOriginal = map[Hash]reissue{}
	s.recovery.reissues.add(t.reissues)
	return err
}

// isReissued reports whether a valid record lists a commit. The caller holds mu.
func (x *reissues) isReissued(h Hash) bool {
	r, found := x.of(h)
	return found && !x.members.revoked(r.record)
}

// lastCopy is [Reissued] for the commits up to an arrival.
func (x *reissues) lastCopy(h Hash, upTo uint64) Hash {
	last := h
	for range maxReissues {
		r, found := x.of(h)
		if !found {
			break
		}
		h = r.Copy
		if p, err := x.db.readLocation(h); err == nil && !p.revoked && !p.invalid && p.arrival <= upTo {
			last = h
		}
	}
	return last
}

// isReplaced reports whether readers get the copy of a record instead. Whatever they tell other nodes then names a commit
// that those can get.
func (x *reissues) isReplaced(c *Commit, upTo uint64) (bool, error) {
	if x.lastCopy(c.Hash, upTo) == c.Hash {
		return false, nil
	}
	return x.db.isDetached(c)
}

func (x *reissues) duplicates(commits []Hash) map[Hash][]Hash {
	links := map[Hash][]Hash{}
	x.mu.Lock()
	for _, r := range x.byOriginal {
		if !r.Copy.IsZero() {
			links[r.Original] = append(links[r.Original], r.Copy)
			links[r.Copy] = append(links[r.Copy], r.Original)
		}
	}
	x.mu.Unlock()
	found := map[Hash][]Hash{}
	for _, h := range commits {
		for open := slices.Clone(links[h]); len(open) > 0 && len(found[h]) < maxReissues; open = open[1:] {
			if other := open[0]; other != h && !slices.Contains(found[h], other) && !x.contentsDiffer(h, other) {
				found[h], open = append(found[h], other), append(open, links[other]...)
			}
		}
	}
	return found
}

// contentsDiffer is false unless both commits can be read.
func (x *reissues) contentsDiffer(a, b Hash) bool {
	if !x.db.beginCall() {
		return false
	}
	defer x.db.endCall()
	first, errA := x.db.checkedRecord(a)
	second, errB := x.db.checkedRecord(b)
	return errA == nil && errB == nil && first.SHA256 != second.SHA256
}
