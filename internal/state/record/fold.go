package record

import (
	"bytes"
	"cmp"
	"crypto/sha256"
	"encoding/json"
	"slices"

	"github.com/erwik/erwik/storage/format"
)

// ID identifies a version of a record, whichever nodes have stored it.
type ID = [sha256.Size]byte

// Version is one value that a record has or had.
type Version[V any] struct {
	ID      ID
	Value   V
	Deleted bool
	// Err says why the value is no V. The version still takes part in the fold.
	Err error

	envelope *format.Envelope
	sum      [sha256.Size]byte // of the encoded value
}

// Record is the state of a key: the version that wins, and others that no version has replaced.
// Values are shared with other readers, and must not be changed.
type Record[V any] struct {
	Key string
	Version[V]
	// Concurrent is for features that merge, or report, what the winner did not know. The best comes first.
	Concurrent []Version[V]
	// Revoked are versions that only a banned node has written, and that nothing has replaced. They take no
	// part in the fold, and other nodes may lack them.
	Revoked []Version[V]
}

// Versions returns the winner and the concurrent versions, or nothing if there is no valid version.
func (r Record[V]) Versions() []Version[V] {
	if r.envelope == nil {
		return nil
	}
	return append([]Version[V]{r.Version}, r.Concurrent...)
}

// Awaits decodes the content of a commit that may not be here yet. isNew is false if r has that version, or has a
// higher clock, and so may have replaced it.
func (r Record[V]) Awaits(content []byte) (v Version[V], isNew bool) {
	v, err := parse[V](content)
	if err != nil || r.envelope != nil && r.envelope.Clock > v.envelope.Clock {
		return v, false
	}
	isHeld := slices.ContainsFunc(r.Versions(), func(held Version[V]) bool { return held.ID == v.ID })
	return v.decoded(), !isHeld
}

// unwritten returns the record of a key that has no version.
func unwritten[V any](key string) Record[V] {
	return Record[V]{Key: key, Version: Version[V]{Deleted: true}}
}

// fold computes a record from the contents of its commits, in any order and with any repetitions.
// It defines the state: [folded.with] must arrive at the same.
func fold[V any](valid, revoked [][]byte) (*folded[V], error) {
	versions, err := parseSorted[V](valid)
	if err != nil {
		return nil, err
	}
	banned, err := parseSorted[V](revoked)
	if err != nil {
		return nil, err
	}
	done := make(map[ID]bool)
	heads := headsOf(versions, done)
	f := &folded[V]{Record: recordOf(heads, headsOf(banned, done))}
	for _, v := range slices.Backward(versions) {
		f.past.note(v.envelope)
	}
	return f, nil
}

// recordOf needs at least one version.
func recordOf[V any](heads, revoked []Version[V]) Record[V] {
	if len(heads) == 0 {
		r := unwritten[V](revoked[0].envelope.Key)
		r.Revoked = revoked
		return r
	}
	r := Record[V]{Key: heads[0].envelope.Key, Version: heads[0], Revoked: revoked}
	r.Concurrent = append(r.Concurrent, heads[1:]...)
	return r
}

// parse leaves the value encoded.
func parse[V any](content []byte) (Version[V], error) {
	e, err := format.ParseEnvelope(content)
	if err != nil {
		return Version[V]{}, err
	}
	v := Version[V]{ID: sha256.Sum256(content), Deleted: len(e.Value) == 0, envelope: e, sum: sha256.Sum256(e.Value)}
	return v, nil
}

func (v Version[V]) decoded() Version[V] {
	if !v.Deleted {
		v.Err = json.Unmarshal(v.envelope.Value, &v.Value)
	}
	return v
}

// bestFirst orders versions: the highest clock wins, then the highest hash of the value.
func bestFirst[V any](a, b Version[V]) int {
	return cmp.Or(
		cmp.Compare(b.envelope.Clock, a.envelope.Clock),
		bytes.Compare(b.sum[:], a.sum[:]),
		bytes.Compare(b.ID[:], a.ID[:]),
	)
}

func parseSorted[V any](contents [][]byte) ([]Version[V], error) {
	versions := make([]Version[V], 0, len(contents))
	for _, content := range contents {
		v, err := parse[V](content)
		if err != nil {
			return nil, err
		}
		versions = append(versions, v)
	}
	slices.SortFunc(versions, bestFirst)
	return versions, nil
}

// headsOf returns the sorted versions that no better one replaces. done holds those replaced or taken already.
func headsOf[V any](sorted []Version[V], done map[ID]bool) (heads []Version[V]) {
	for _, v := range sorted {
		if !done[v.ID] {
			heads = append(heads, v.decoded())
		}
		done[v.ID] = true
		for _, id := range v.envelope.Replaces {
			done[id] = true
		}
	}
	return heads
}

// next returns the envelope that replaces the versions of r. If there are too many, the rest stay concurrent.
func (r Record[V]) next(value []byte) *format.Envelope {
	e := &format.Envelope{Key: r.Key, Clock: 1, Value: value}
	if r.envelope != nil {
		e.Clock, e.Replaces = r.envelope.Clock+1, []ID{r.ID}
	}
	others := slices.Concat(r.Concurrent, r.Revoked)
	for _, v := range others[:min(len(others), format.MaxRecordReplaces-1)] {
		e.Replaces = append(e.Replaces, v.ID)
	}
	return e
}

// encodeOver returns value as JSON, with the fields of v that V does not know: a newer binary wrote them.
func (v Version[V]) encodeOver(value V) ([]byte, error) {
	encoded, err := json.Marshal(value)
	if err != nil || v.Deleted || v.Err != nil {
		return encoded, err
	}
	known, err := json.Marshal(v.Value)
	if err != nil {
		return nil, err
	}
	return keepUnknown(encoded, v.envelope.Value, known)
}

// keepUnknown adds to fresh the fields that stored has and known lacks, also in nested objects.
func keepUnknown(fresh, stored, known json.RawMessage) (json.RawMessage, error) {
	fields, knownFields := objectOf(fresh), objectOf(known)
	if fields == nil || knownFields == nil {
		return fresh, nil
	}
	for name, old := range objectOf(stored) {
		var err error
		switch now := fields[name]; {
		case now == nil && knownFields[name] == nil:
			fields[name] = old
		case now != nil:
			if fields[name], err = keepUnknown(now, old, knownFields[name]); err != nil {
				return nil, err
			}
		}
	}
	return json.Marshal(fields)
}

// objectOf returns nil for JSON that is no object.
func objectOf(text json.RawMessage) (fields map[string]json.RawMessage) {
	if json.Unmarshal(text, &fields) != nil {
		return nil
	}
	return fields
}
