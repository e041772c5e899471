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

// reissue says that the commit Original, which other nodes could not get, was saved again as the commit Copy. It is one
// entry of a reissue record.
type reissue struct {
	Original Hash     `json:"original"`
	Copy     Hash     `json:"copy,omitzero"` // zero if there was nothing to pass on
	record   LogPlace // a ban can take it back
}

// reissueValue is the JSON value of a reissue record. It lists the originals that one batch has dealt with, each with
// its copy.
type reissueValue struct {
	Commits []reissue `json:"commits"`
}

// reissues is the index in memory of all reissue records, which map detached commits to the copies saved in their
// place.
//
// Invariants:
//  1. byOriginal names only copies that are stored. The originals need not be.
//  2. In an open store, no entry is removed. A ban can revoke a record or a copy, so isReissued and lastCopy check for
//     that at each call.
//  3. hasDetached is set under the write lock, and says whether the logTable counts any detached commit.
//
// Lock order: writing, the write lock, mu.
type reissues struct {
	db      *database
	members *membership // only read

	hasDetached atomic.Bool // spares the saves of a whole store all of this
	writing     sync.Mutex  // held while copies are planned and saved

	mu         sync.Mutex
	byOriginal map[Hash]reissue
	returned   []*Commit // originals that have rejoined their logs, until mergeReturned
}

// add enters the pairs of original and copy in all into the index, once their record is in the database. A later entry
// for the same original replaces the earlier one.
func (x *reissues) add(all []reissue) {
	x.mu.Lock()
	defer x.mu.Unlock()
	for _, r := range all {
		x.byOriginal[r.Original] = r
	}
}

// of returns the index entry for the commit original, and whether there is one. It does not check whether a ban has
// revoked the entry's record or its copy.
func (x *reissues) of(original Hash) (reissue, bool) {
	x.mu.Lock()
	defer x.mu.Unlock()
	r, found := x.byOriginal[original]
	return r, found
}

// exist reports whether the index has any entry. Most stores have never seen a reissued commit, and can skip the work
// of hiding originals behind their copies.
func (x *reissues) exist() bool {
	x.mu.Lock()
	defer x.mu.Unlock()
	return len(x.byOriginal) > 0
}

// listsReissues reports whether the commit c is a reissue record, which maps detached commits to their copies. It looks
// only at the kind and path of c.
func listsReissues(c *Commit) bool {
	return c.Kind == KindRecord && strings.HasPrefix(c.Path, format.RecordFolder(reissueType))
}

// parseReissues returns the pairs of original and copy that the reissue record c lists in content. Each carries the
// place of c in its log, so that a ban of the signer can cancel it. The result is nil if c is another kind of commit,
// or is malformed.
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

// indexReissues does nothing unless the commit c with the given content is a reissue record. If it is, its entries are
// kept for the index, and a check after this batch will hide their originals. An entry whose copy is not stored is
// skipped: later damage has taken the copy, and the original must stay visible.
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

// loadReissues builds the index from originals to copies when the store opens, by reading all reissue records. It uses
// a tx only to apply the same checks as for a new record, and writes nothing.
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

// isReissued reports whether a reissue record that no ban has revoked lists the commit h as an original. Then h has a
// copy or needs none, and must not be copied again. The caller holds the write lock.
func (x *reissues) isReissued(h Hash) bool {
	r, found := x.of(h)
	return found && !x.members.revoked(r.record)
}

// lastCopy returns the newest usable copy of the commit h, or h if there is none. After repeated damage a copy can have
// a copy, so it follows up to maxReissues steps. A copy is usable if it is neither invalid nor revoked, and its arrival
// number is at most upTo; callers pass the last durable arrival to leave out unsynced copies.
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

// isReplaced reports whether lists of records should leave out the record c in favor of its copy: c is still detached,
// and has a valid copy with an arrival number of at most upTo. Whatever readers then tell other nodes names a commit
// that those nodes can get.
func (x *reissues) isReplaced(c *Commit, upTo uint64) (bool, error) {
	if x.lastCopy(c.Hash, upTo) == c.Hash {
		return false, nil
	}
	return x.db.isDetached(c)
}

// duplicates maps each of commits to its copies and originals, following the index in both directions, with at most
// maxReissues results each. A commit without any has no entry. A linked commit that is known to have another content is
// left out, so that a wrong record cannot extend an erasure to other text.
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

// contentsDiffer reports whether the commits a and b are known to have different checksums of kind, path and content.
// It returns false if either cannot be read, because most nodes never get the original of a copy.
func (x *reissues) contentsDiffer(a, b Hash) bool {
	if !x.db.beginCall() {
		return false
	}
	defer x.db.endCall()
	first, errA := x.db.checkedRecord(a)
	second, errB := x.db.checkedRecord(b)
	return errA == nil && errB == nil && first.SHA256 != second.SHA256
}
