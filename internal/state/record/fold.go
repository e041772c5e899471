package record

import (
	"bytes"
	"cmp"
	"crypto/sha256"
	"slices"

	"github.com/erwik/erwik/storage/format"
)

// state is a [Record] without the type of its values. It never changes.
type state struct {
	key     string
	heads   []*version // the valid versions that nothing replaces; the winner comes first
	revoked []*version
}

// version is a [Version] without the type of its value.
type version struct {
	id       ID
	envelope *format.Envelope
	sum      [sha256.Size]byte // of the encoded value

	// The results of the table's decoder. Only the versions in a state have them, and no tombstone.
	value any
	err   error
}

// decoder returns a pointer to the value of a version. With an error, that has what could be read.
type decoder func(text []byte) (any, error)

// parse leaves the value encoded.
func parse(content []byte) (*version, error) {
	e, err := format.ParseEnvelope(content)
	if err != nil {
		return nil, err
	}
	return &version{id: sha256.Sum256(content), envelope: e, sum: sha256.Sum256(e.Value)}, nil
}

func (v *version) deleted() bool { return len(v.envelope.Value) == 0 }

// decoded returns v, after it has set the value. Call it before v is shared.
func (v *version) decoded(decode decoder) *version {
	if !v.deleted() {
		v.value, v.err = decode(v.envelope.Value)
	}
	return v
}

// isNewTo reports whether no head is v, or can have replaced it.
func (v *version) isNewTo(heads []*version) bool {
	for _, head := range heads {
		if head.id == v.id || head.envelope.Clock > v.envelope.Clock {
			return false
		}
	}
	return true
}

// fold computes a record from the contents of its commits, in any order and with any repetitions.
// It defines the state: [folded.with] must arrive at the same.
func fold(valid, revoked [][]byte, decode decoder) (*folded, error) {
	versions, err := parseSorted(valid)
	if err != nil {
		return nil, err
	}
	banned, err := parseSorted(revoked)
	if err != nil {
		return nil, err
	}
	done := make(map[ID]bool)
	heads := headsOf(versions, done, decode)
	f := &folded{state: stateOf(heads, headsOf(banned, done, decode))}
	for _, v := range slices.Backward(versions) {
		f.past.note(v.envelope)
	}
	return f, nil
}

// stateOf needs at least one version.
func stateOf(heads, revoked []*version) state {
	if len(heads) == 0 {
		return state{key: revoked[0].envelope.Key, revoked: revoked}
	}
	return state{key: heads[0].envelope.Key, heads: heads, revoked: revoked}
}

// bestFirst orders versions: the highest clock wins, then the highest hash of the value.
func bestFirst(a, b *version) int {
	return cmp.Or(
		cmp.Compare(b.envelope.Clock, a.envelope.Clock),
		bytes.Compare(b.sum[:], a.sum[:]),
		bytes.Compare(b.id[:], a.id[:]),
	)
}

func parseSorted(contents [][]byte) ([]*version, error) {
	versions := make([]*version, 0, len(contents))
	for _, content := range contents {
		v, err := parse(content)
		if err != nil {
			return nil, err
		}
		versions = append(versions, v)
	}
	slices.SortFunc(versions, bestFirst)
	return versions, nil
}

// headsOf returns the sorted versions that no better one replaces. done holds those replaced or taken already.
func headsOf(sorted []*version, done map[ID]bool, decode decoder) (heads []*version) {
	for _, v := range sorted {
		if !done[v.id] {
			heads = append(heads, v.decoded(decode))
		}
		done[v.id] = true
		for _, id := range v.envelope.Replaces {
			done[id] = true
		}
	}
	return heads
}
