package ledger

import (
	"cmp"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"maps"
	"slices"

	"github.com/erwik/erwik/operate/erase/pattern"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/storage/format"
)

const (
	recordType = "erasure"
	// RecordPrefix begins the paths of the records.
	RecordPrefix = ".erwik/records/" + recordType + "/"

	// These keep a record below [format.MaxRecordValue].
	maxTargets = 2000
	maxSeen    = 1000
	maxReview  = 100
)

// Target is a commit to erase. With its match, a node that still has the content can read the erased text there.
type Target struct {
	Commit storage.Hash `json:"commit"`
	pattern.Match
}

// Choices are what an admin has left out. Searches for late copies keep to them.
type Choices struct {
	pattern.Options
	// Except says that some pages or files keep the text. A record cannot name them, so only late edits of erased
	// revisions go unasked.
	Except bool `json:"except,omitempty"`
}

// Value is what a record says. It holds no byte of the content, and no name.
type Value struct {
	Kind    string   `json:"kind,omitempty"`
	Reason  string   `json:"reason,omitempty"`
	Targets []Target `json:"targets,omitempty"`
	Seen    Seen     `json:"seen,omitempty"`
	Choices
	// Held makes every node wait for its operator, whatever its own allowance is, so that a cancellation is in time.
	Held bool `json:"held,omitempty"`
	// Cancels and Upholds are set with Of; see [Ledger.Cancel] and [Ledger.Uphold].
	Cancels bool `json:"cancels,omitempty"`
	Upholds bool `json:"upholds,omitempty"`
	// Of is set if the targets are late copies: it is the commit of the record that an admin has made.
	Of storage.Hash `json:"of,omitzero"`
	// Review lists late edits that may have the content, and were kept.
	Review []storage.Hash `json:"review,omitempty"`
	// Revokes makes this record no erasure. It lists others, which do not count while their signers are banned.
	Revokes []storage.Hash `json:"revokes,omitempty"`
}

// Commits returns those of the targets.
func (v Value) Commits() []storage.Hash {
	commits := make([]storage.Hash, len(v.Targets))
	for i, t := range v.Targets {
		commits[i] = t.Commit
	}
	return commits
}

// Seen is how far the writer of a record has searched the logs, by the random part of their IDs.
type Seen map[uint64]uint64

// SeenOf keeps the longest logs of a version vector. Other nodes search the rest again.
func SeenOf(vector map[storage.LogID]uint64) Seen {
	logs := slices.SortedFunc(maps.Keys(vector), func(a, b storage.LogID) int { return cmp.Compare(vector[b], vector[a]) })
	seen := Seen{}
	for _, log := range logs[:min(len(logs), maxSeen)] {
		seen[log.Nonce] = vector[log]
	}
	return seen
}

// Has reports whether a commit was searched.
func (s Seen) Has(c *storage.Commit) bool { return c.Sequence <= s[c.Log.Nonce] }

// Record is a value with its commit.
type Record struct {
	Value
	Commit storage.Revision
}

// IsLate reports whether a node has written it by itself.
func (r *Record) IsLate() bool { return !r.Of.IsZero() }

// Erasure is what one command has erased. It never changes.
type Erasure struct {
	ID        string
	Records   []*Record // an admin has made the first
	Cancelled bool
}

// First returns the record that says who has erased, when and why.
func (e *Erasure) First() *Record { return e.Records[0] }

// Valid returns the records that neither a ban nor a cancellation has taken back. Late ones go with the first.
func (e *Erasure) Valid() []*Record {
	if e.First().Commit.Revoked || e.Cancelled {
		return nil
	}
	return slices.DeleteFunc(slices.Clone(e.Records), func(r *Record) bool { return r.Commit.Revoked })
}

// idOf depends on the signer, so that no node can pass its records off as part of another's.
func idOf(c *storage.Commit) string {
	return fmt.Sprintf("%.6x", sha256.Sum256([]byte(c.Log.Node.String()+c.Path)))
}

// read returns all erasures, the oldest first. It does not fold records as a table would: each counts by itself, and
// no later version takes it back.
func read(store *storage.Store) ([]*Erasure, error) {
	var records []*Record
	err := store.RecordCommits(RecordPrefix, func(commit storage.Revision, content []byte) error {
		envelope, err := format.ParseEnvelope(content)
		r := &Record{Commit: commit}
		if err == nil && json.Unmarshal(envelope.Value, &r.Value) == nil {
			records = append(records, r)
		}
		return err
	})
	slices.SortFunc(records, func(a, b *Record) int {
		x, y := a.Commit, b.Commit
		return cmp.Or(cmp.Compare(x.Committer.Time, y.Committer.Time), x.Log.Compare(y.Log), cmp.Compare(x.Sequence, y.Sequence))
	})
	return group(applyRevocations(store, records)), err
}

// applyRevocations returns the other records.
func applyRevocations(store *storage.Store, records []*Record) []*Record {
	revoked := map[storage.Hash]bool{}
	for _, r := range records {
		for _, h := range r.Revokes {
			revoked[h] = revoked[h] || !r.Commit.Revoked
		}
	}
	for _, r := range records {
		if revoked[r.Commit.Hash] && store.IsBanned(r.Commit.Log.Node) {
			r.Commit.Revoked = true
		}
	}
	return slices.DeleteFunc(records, func(r *Record) bool { return len(r.Revokes) > 0 })
}

func group(records []*Record) (all []*Erasure) {
	byID, byCommit := map[string]*Erasure{}, map[storage.Hash]*Erasure{}
	for _, r := range records {
		if r.IsLate() {
			continue
		}
		id := idOf(r.Commit.Commit)
		if byID[id] == nil {
			byID[id] = &Erasure{ID: id}
			all = append(all, byID[id])
		}
		byID[id].Records = append(byID[id].Records, r)
		byCommit[r.Commit.Hash] = byID[id]
	}
	for _, r := range records {
		if e := byCommit[r.Of]; e != nil {
			e.Records = append(e.Records, r)
		}
	}
	return all
}

// drafts divides a value among as many records as its targets need. Only the first has the note for the audit log.
func (v Value) drafts(key, author, note string) (all []storage.Draft, err error) {
	v.Review = v.Review[:min(len(v.Review), maxReview)]
	for rest := v.Targets; len(rest) > 0 || len(all) == 0; rest = rest[len(v.Targets):] {
		v.Targets = rest[:min(len(rest), maxTargets)]
		value, err := json.Marshal(v)
		if err != nil {
			return nil, err
		}
		content, err := (&format.Envelope{Key: key, Clock: 1, Value: value}).Encode()
		if err != nil {
			return nil, err
		}
		all = append(all, storage.Draft{
			Kind: storage.KindRecord, Path: format.RecordPath(recordType, key), Content: content,
			Author: storage.Ident{Name: author}, Message: note, Urgent: true,
		})
		note, v.Review = "", nil
	}
	return all, nil
}
