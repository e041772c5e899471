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

// fold computes a record from the contents of its commits, in any order and with any repetitions.
// The highest clock wins, then the highest hash of the value.
func fold[V any](valid, revoked [][]byte) (Record[V], error) {
	done := make(map[ID]bool)
	heads, validErr := headsOf[V](valid, done)
	left, revokedErr := headsOf[V](revoked, done)
	if err := cmp.Or(validErr, revokedErr); err != nil {
		return Record[V]{}, err
	}
	if len(heads) == 0 {
		return Record[V]{Key: left[0].envelope.Key, Version: Version[V]{Deleted: true}, Revoked: left}, nil
	}
	return Record[V]{heads[0].envelope.Key, heads[0], heads[1:], left}, nil
}

// headsOf returns the versions that are not replaced, the best first. done holds those replaced or taken already.
func headsOf[V any](contents [][]byte, done map[ID]bool) ([]Version[V], error) {
	var versions []Version[V]
	for _, content := range contents {
		e, err := format.ParseEnvelope(content)
		if err != nil {
			return nil, err
		}
		versions = append(versions, Version[V]{ID: sha256.Sum256(content), Deleted: len(e.Value) == 0, envelope: e, sum: sha256.Sum256(e.Value)})
	}
	slices.SortFunc(versions, func(a, b Version[V]) int {
		return cmp.Or(cmp.Compare(b.envelope.Clock, a.envelope.Clock), bytes.Compare(b.sum[:], a.sum[:]), bytes.Compare(b.ID[:], a.ID[:]))
	})
	var heads []Version[V]
	for _, v := range versions {
		if !done[v.ID] {
			if !v.Deleted {
				v.Err = json.Unmarshal(v.envelope.Value, &v.Value)
			}
			heads = append(heads, v)
		}
		done[v.ID] = true
		for _, id := range v.envelope.Replaces {
			done[id] = true
		}
	}
	return heads, nil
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
