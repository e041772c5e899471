package replicated

import (
	"crypto/sha256"
	"encoding/binary"
	"slices"

	"github.com/erwik/erwik/events/wire"
)

// Short is a hash of the name of an entry.
type Short [8]byte

// Short returns the hash of the name.
func (r Ref) Short() (s Short) {
	b := wire.AppendText(append(append([]byte("erwik ref 1\x00"), r.Owner[:]...), byte(r.Kind)), r.Key)
	sum := sha256.Sum256(b)
	copy(s[:], sum[:])
	return s
}

// Version is an entry in a summary.
type Version struct {
	Name        Short
	Incarnation uint64
	Version     uint64
	Tie         uint16 // begin of the hash of its bytes
}

func (e *Entry) version() Version {
	sum := sha256.Sum256(e.SignedBytes(nil))
	return Version{e.Ref().Short(), e.Incarnation, e.Version, binary.BigEndian.Uint16(sum[:])}
}

// newer compares versions of one entry.
func (v Version) newer(o Version) bool {
	if v.Incarnation != o.Incarnation {
		return v.Incarnation > o.Incarnation
	}
	return v.Version > o.Version || v.Version == o.Version && v.Tie > o.Tie
}

// Summary lists the versions of entries. It covers all names from First to Last.
type Summary struct {
	First, Last Short
	Versions    []Version
}

// Summary returns a summary of at most most entries, beginning with a name. One version for each
// owner would not do: an older entry that was lost would never be missed.
func (m *Map) Summary(first Short, most int) Summary {
	s := Summary{First: first, Last: Short{255, 255, 255, 255, 255, 255, 255, 255}}
	for item := range m.byName.between(s.First, s.Last) {
		if len(s.Versions) == most {
			s.Last = s.Versions[most-1].Name
			break
		}
		s.Versions = append(s.Versions, item.version)
	}
	return s
}

// Next returns the name after the last one, and whether there is one.
func (s *Summary) Next() (next Short, more bool) {
	n := binary.BigEndian.Uint64(s.Last[:]) + 1
	binary.BigEndian.PutUint64(next[:], n)
	return next, n != 0
}

// Versions returns the versions of entries.
func Versions(entries []*Entry) (all []Version) {
	for _, e := range entries {
		all = append(all, e.version())
	}
	return all
}

// Difference compares the map with the summary of another one. It returns the entries that
// are newer here, and the names of those that are newer there.
func (m *Map) Difference(s Summary) (here []*Entry, there []Short) {
	listed := make(map[Short]*Entry, len(s.Versions)) // what each version of the summary stands for here
	var outdated []*Entry
	var missing []Short
	for _, other := range s.Versions {
		if _, repeated := listed[other.Name]; repeated {
			continue
		}
		mine, found := m.byName.find(other.Name)
		listed[other.Name] = mine.entry
		switch {
		case !found:
			missing = append(missing, other.Name)
		case other.newer(mine.version):
			outdated = append(outdated, mine.entry)
		case mine.version.newer(other):
			here = append(here, mine.entry)
		}
	}
	for mine := range m.byName.between(s.First, s.Last) {
		if listed[mine.version.Name] != mine.entry {
			here = append(here, mine.entry)
		}
	}
	slices.SortFunc(here, compareRefs)
	slices.SortFunc(outdated, compareRefs)
	for _, e := range outdated {
		there = append(there, e.Ref().Short())
	}
	return here, append(there, missing...)
}

// Named returns the entries with these names, by owner, kind and key.
func (m *Map) Named(names []Short) (found []*Entry) {
	for _, name := range names {
		for item := range m.byName.between(name, name) {
			found = append(found, item.entry)
		}
	}
	slices.SortFunc(found, compareRefs)
	return slices.Compact(found)
}

// Append appends the encoded summary to dst.
func (s *Summary) Append(dst []byte) []byte {
	return AppendVersions(append(append(dst, s.First[:]...), s.Last[:]...), s.Versions)
}

// ReadSummary reads a summary of at most most versions. r keeps errors.
func ReadSummary(r *wire.Reader, most int) (s Summary) {
	r.Copy(s.First[:])
	r.Copy(s.Last[:])
	s.Versions = ReadVersions(r, most)
	return s
}

// AppendVersions appends encoded versions to dst.
func AppendVersions(dst []byte, all []Version) []byte {
	dst = binary.AppendUvarint(dst, uint64(len(all)))
	for _, v := range all {
		dst = append(dst, v.Name[:]...)
		dst = binary.AppendUvarint(dst, v.Incarnation)
		dst = binary.AppendUvarint(dst, v.Version)
		dst = binary.BigEndian.AppendUint16(dst, v.Tie)
	}
	return dst
}

// ReadVersions reads versions. r keeps errors.
func ReadVersions(r *wire.Reader, most int) []Version {
	all := make([]Version, r.Count(most, 12))
	for i := range all {
		v := &all[i]
		r.Copy(v.Name[:])
		v.Incarnation, v.Version, v.Tie = r.Uvarint(), r.Uvarint(), r.Uint16()
	}
	return all
}
