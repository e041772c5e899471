package storage

import (
	"encoding/binary"
	"fmt"
)

// The first byte of every key. The package comment has the table.
const (
	keyMeta          = 0x00 // name → value
	keyPage          = 0x01 // path 00 part arrival → log entry or content
	keyHash          = 0x02 // commit hash → arrival, flags, path
	keyLog           = 0x03 // log number, sequence → commit hash, arrival
	keyVector        = 0x04 // log id, branch → log number, sequence, tip
	keyHeads         = 0x05 // path → heads
	keyArrival       = 0x06 // arrival → commit hash, flags, path
	keyImport        = 0x07 // import source → commit hash
	keyDiverged      = 0x08 // path with several heads → nothing
	keyDetached      = 0x10 // log, sequence, commit hash → arrival of a detached commit
	keyMissingParent = 0x11 // commit hash → nothing: a missing parent of a visible commit
)

// The parts of a commit below its path.
const (
	partEntry   = 'c'
	partContent = 't'
)

func pathKey(dst []byte, prefix byte, path string) []byte {
	return append(append(dst, prefix), path...)
}

func pageKey(dst []byte, path string, part byte, arrival uint64) []byte {
	dst = append(pathKey(dst, keyPage, path), 0, part)
	return binary.BigEndian.AppendUint64(dst, arrival)
}

func hashKey(dst []byte, h Hash) []byte { return append(append(dst, keyHash), h[:]...) }

func logKey(dst []byte, number uint32, sequence uint64) []byte {
	dst = binary.BigEndian.AppendUint32(append(dst, keyLog), number)
	return binary.BigEndian.AppendUint64(dst, sequence)
}

// vectorKey returns the key of a branch, named by its first commit. The trunk has zeros
// there.
func vectorKey(dst []byte, log LogID, branch Hash) []byte {
	dst, _ = log.AppendBinary(append(dst, keyVector))
	return append(dst, branch[:]...)
}

func arrivalKey(dst []byte, arrival uint64) []byte {
	return binary.BigEndian.AppendUint64(append(dst, keyArrival), arrival)
}

func detachedKey(dst []byte, log LogID, sequence uint64, h Hash) []byte {
	dst, _ = log.AppendBinary(append(dst, keyDetached))
	dst = binary.BigEndian.AppendUint64(dst, sequence)
	return append(dst, h[:]...)
}

func missingParentKey(dst []byte, h Hash) []byte {
	return append(append(dst, keyMissingParent), h[:]...)
}

func importKey(dst []byte, source string) []byte { return append(append(dst, keyImport), source...) }

// location is the value below the hash of a commit.
type location struct {
	arrival uint64
	invalid bool // its content breaks a rule
	revoked bool // a ban has revoked it
	path    string
}

const (
	flagInvalid = 1
	flagRevoked = 2
)

func flagsOf(invalid, revoked bool) (flags byte) {
	if invalid {
		flags |= flagInvalid
	}
	if revoked {
		flags |= flagRevoked
	}
	return flags
}

func (p location) encode(dst []byte) []byte {
	dst = binary.BigEndian.AppendUint64(dst, p.arrival)
	return append(append(dst, flagsOf(p.invalid, p.revoked)), p.path...)
}

func parseLocation(b []byte) (location, error) {
	if len(b) < 9 {
		return location{}, fmt.Errorf("%w: commit index of %d bytes", ErrCorrupt, len(b))
	}
	return location{arrival: binary.BigEndian.Uint64(b), invalid: b[8]&flagInvalid != 0, revoked: b[8]&flagRevoked != 0, path: string(b[9:])}, nil
}

// arrivalEntry is the value below an arrival.
type arrivalEntry struct {
	hash    Hash
	invalid bool
	revoked bool
	path    string
}

func (a arrivalEntry) encode(dst []byte) []byte {
	return append(append(append(dst, a.hash[:]...), flagsOf(a.invalid, a.revoked)), a.path...)
}

func parseArrival(b []byte) (arrivalEntry, error) {
	if len(b) < 21 {
		return arrivalEntry{}, fmt.Errorf("%w: arrival of %d bytes", ErrCorrupt, len(b))
	}
	return arrivalEntry{hash: Hash(b[:20]), invalid: b[20]&flagInvalid != 0, revoked: b[20]&flagRevoked != 0, path: string(b[21:])}, nil
}

// pathOfArrival returns the path in the value below an arrival, without copying it.
func pathOfArrival(b []byte) []byte { return b[min(len(b), 21):] }

// logIndex is the value below a log and a sequence.
type logIndex struct {
	hash    Hash
	arrival uint64
}

func (s logIndex) encode(dst []byte) []byte {
	return binary.BigEndian.AppendUint64(append(dst, s.hash[:]...), s.arrival)
}

func parseLogIndex(b []byte) (logIndex, error) {
	if len(b) != 28 {
		return logIndex{}, fmt.Errorf("%w: log index of %d bytes", ErrCorrupt, len(b))
	}
	s := logIndex{arrival: binary.BigEndian.Uint64(b[20:])}
	copy(s.hash[:], b)
	return s, nil
}

// logState is the local number and the end of a log.
type logState struct {
	number   uint32
	sequence uint64
	tip      Hash
}

func (l logState) encode(dst []byte) []byte {
	dst = binary.BigEndian.AppendUint32(dst, l.number)
	dst = binary.BigEndian.AppendUint64(dst, l.sequence)
	return append(dst, l.tip[:]...)
}

func parseLogState(b []byte) (logState, error) {
	if len(b) != 32 {
		return logState{}, fmt.Errorf("%w: vector entry of %d bytes", ErrCorrupt, len(b))
	}
	l := logState{number: binary.BigEndian.Uint32(b), sequence: binary.BigEndian.Uint64(b[4:])}
	copy(l.tip[:], b[12:])
	return l, nil
}
