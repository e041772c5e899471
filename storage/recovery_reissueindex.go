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

// add adds entries to the in-memory index, once they are in the database. Each entry maps a commit that could not be
// replicated, because an earlier one was lost, to the copy saved in its place. A later entry for the same commit
// replaces the earlier one.
func (x *reissues) add(all []reissue) {
	x.mu.Lock()
	defer x.mu.Unlock()
	for _, r := range all {
		x.byOriginal[r.Original] = r
	}
}

// of returns the index entry for a commit that had to be replaced because an earlier one was lost, and whether there is
// such an entry. Its Copy field is the hash of the replacement, or zero if none was needed. It does not check whether a
// ban has invalidated the entry or the copy.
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

// indexReissues indexes c if it is a reissue record. Such a record maps commits that could not be replicated, because
// an earlier one was lost, to the copies saved in their place. The original revisions are hidden after this batch.
//
// An entry whose copy has itself been lost is skipped, so that the original stays visible. An entry with a zero Copy is
// kept: it means that the original needed no copy.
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

// lastCopy returns the hash of the newest usable copy of the commit h, or h if there is none. A commit is copied when
// disk damage destroys an earlier one. Repeated damage leads to copies of copies, which are followed for up to
// maxReissues steps. Malformed and hidden copies are not usable. Nor are those with a local serial number above upTo,
// which lets callers exclude unsynced ones.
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

// isReplaced reports whether listings should omit c in favor of its copy. That is so if c still cannot be replicated
// because an earlier commit is lost, and a usable copy with a local serial number of at most upTo exists. Omitting c
// keeps callers from passing on a hash that other nodes cannot fetch.
func (x *reissues) isReplaced(c *Commit, upTo uint64) (bool, error) {
	if x.lastCopy(c.Hash, upTo) == c.Hash {
		return false, nil
	}
	return x.db.isDetached(c)
}

// duplicates returns, for each given commit, up to maxReissues other hashes under which it was saved, so that erasing
// its content can cover them all. Duplicates arise when commits are saved again after disk damage. Commits without
// duplicates get no entry. A claimed duplicate whose content is known to differ is omitted, so that a false claim
// cannot get unrelated text erased.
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

// contentsDiffer reports whether the commits a and b are known to have different content checksums. It is used to check
// a claim that one is a copy of the other, saved after disk damage. It returns false if either cannot be read, because
// most nodes only ever receive the copy.
func (x *reissues) contentsDiffer(a, b Hash) bool {
	if !x.db.beginCall() {
		return false
	}
	defer x.db.endCall()
	first, errA := x.db.checkedRecord(a)
	second, errB := x.db.checkedRecord(b)
	return errA == nil && errB == nil && first.SHA256 != second.SHA256
}
