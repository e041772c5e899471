package record

import "crypto/sha256"

// ID identifies a version of a record, whichever nodes have stored it.
type ID = [sha256.Size]byte

// Version is one value that a record has or had.
type Version[V any] struct {
	ID      ID
	Value   V
	Deleted bool
	// Err says why the value is no V. The version still takes part in the fold.
	Err error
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

	heads, revoked []*version
}

// Versions returns the winner and the concurrent versions, or nothing if there is no valid version.
func (r Record[V]) Versions() []Version[V] { return versionsOf[V](r.heads) }

// Awaits decodes the content of a commit that may not be here yet. isNew is false if r has that version, or has a
// higher clock, and so may have replaced it.
func Awaits[V any](r Record[V], content []byte) (v Version[V], isNew bool) {
	parsed, err := parse(content)
	if err != nil || !parsed.isNewTo(r.heads) {
		return v, false
	}
	return versionOf[V](parsed.decoded(decodeAs[V])), true
}

func recordOf[V any](s state) Record[V] {
	r := Record[V]{Key: s.key, Revoked: versionsOf[V](s.revoked), heads: s.heads, revoked: s.revoked}
	if len(s.heads) == 0 {
		r.Deleted = true
		return r
	}
	r.Version = versionOf[V](s.heads[0])
	r.Concurrent = versionsOf[V](s.heads[1:])
	return r
}

func versionsOf[V any](versions []*version) (typed []Version[V]) {
	for _, v := range versions {
		typed = append(typed, versionOf[V](v))
	}
	return typed
}

func versionOf[V any](v *version) Version[V] {
	if v.deleted() {
		return Version[V]{ID: v.id, Deleted: true}
	}
	return Version[V]{ID: v.id, Value: *v.value.(*V), Err: v.err}
}
