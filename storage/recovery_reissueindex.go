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

// add remembers all, the old and new hashes of commits that were saved again because an ancestor was lost, once their
// list is in the database. A later entry for the same old hash replaces the earlier one.
func (x *reissues) add(all []reissue) {
	x.mu.Lock()
	defer x.mu.Unlock()
	for _, r := range all {
		x.byOriginal[r.Original] = r
	}
}

// of looks up whether the commit original was saved again because an ancestor was lost, and returns the entry that
// names its copy. It does not check whether a ban has cancelled the entry or the copy.
func (x *reissues) of(original Hash) (reissue, bool) {
	x.mu.Lock()
	defer x.mu.Unlock()
	r, found := x.byOriginal[original]
	return r, found
}

// exist reports whether any commit is known to have been saved again because damage destroyed an ancestor. Most stores
// have none, and can skip the work of hiding originals behind their copies.
func (x *reissues) exist() bool {
	x.mu.Lock()
	defer x.mu.Unlock()
	return len(x.byOriginal) > 0
}

// listsReissues reports whether the commit c lists the old and new hashes of commits that a node has saved again after
// losing an ancestor of theirs. It looks only at the kind and path of c.
func listsReissues(c *Commit) bool {
	return c.Kind == KindRecord && strings.HasPrefix(c.Path, format.RecordFolder(reissueType))
}

// parseReissues decodes content, in which the commit c lists the old and new hashes of commits that were saved again
// because damage destroyed an ancestor and other nodes could not get them. Each pair carries the position of c in its
// log, so that a ban of the signer can cancel it. The result is nil if c is no such list, or is malformed.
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

// indexReissues checks whether content, that of the commit c, lists commits that were saved again as copies because an
// ancestor was lost. If so, it remembers the pairs, and a check after this batch will hide the originals. A pair whose
// copy is not stored is skipped: later damage has taken the copy, and the original must stay visible.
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

// loadReissues reads, when the store opens, which commits were saved again under new hashes because an ancestor was
// lost. It begins a batch only to check these lists as it would new ones, and writes nothing.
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

// isReissued reports whether the commit h, once stranded behind a lost commit, has been dealt with: a node has saved a
// copy that others can get, or found none needed, and no ban has cancelled that. Then h must not be copied again. The
// caller holds the write lock.
func (x *reissues) isReissued(h Hash) bool {
	r, found := x.of(h)
	return found && !x.members.revoked(r.record)
}

// lastCopy returns the newest usable copy of the commit h, if h was saved again because an ancestor was lost, and
// otherwise h. After repeated damage a copy can have a copy, so it follows up to maxReissues steps. A copy is usable if
// it is neither malformed nor hidden, as by a ban, and its local serial number is at most upTo, by which callers leave
// out unsynced copies.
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

// isReplaced reports whether listings should leave out the commit c in favor of its copy: c is still stranded behind a
// lost commit, and was saved again with a local serial number of at most upTo. Whatever readers then tell other nodes
// names a commit that those nodes can get.
func (x *reissues) isReplaced(c *Commit, upTo uint64) (bool, error) {
	if x.lastCopy(c.Hash, upTo) == c.Hash {
		return false, nil
	}
	return x.db.isDetached(c)
}

// duplicates maps each of commits to its other hashes, at most maxReissues, so that an erasure covers them all. A
// commit gets another hash when it is saved again after the loss of an ancestor. One without any has no entry. A
// supposed duplicate that is known to have another content is left out, so that a false claim cannot extend an erasure
// to other text.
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
