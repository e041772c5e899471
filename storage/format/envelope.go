package format

import (
	"crypto/sha256"
	"encoding/binary"
	"encoding/hex"
	"fmt"
	"slices"
	"strings"
)

// The limits of a record. They are part of the format.
const (
	MaxRecordKey      = 1024
	MaxRecordValue    = 256 << 10
	MaxRecordReplaces = 255
	MaxRecordClock    = 1 << 53
)

const (
	recordFolder    = systemFolder + "records/"
	envelopeVersion = 1
	envelopeHeader  = 1 + 8 + 2 + 1
)

// Envelope is the content of a commit of [KindRecord]: one version of a feature's record. Its bytes are
// the version (1), the clock(8), the length of the key(2), the number of replaced versions(1), the key,
// their IDs(32 each), and the value. The ID of a version is the SHA-256 of these bytes.
type Envelope struct {
	Key      string
	Clock    uint64 // Lamport clock of the key, from 1
	Replaces [][sha256.Size]byte
	Value    []byte // empty for a tombstone
}

// RecordFolder begins the paths of all records of a type.
func RecordFolder(recordType string) string { return recordFolder + recordType + "/" }

// RecordPath returns the path of a record. It holds a hash of the key, because paths appear in events.
func RecordPath(recordType, key string) string {
	sum := sha256.Sum256([]byte(recordType + "\x00" + key))
	return RecordFolder(recordType) + hex.EncodeToString(sum[:16])
}

func (e *Envelope) check() error {
	switch {
	case len(e.Key) > MaxRecordKey:
		return fmt.Errorf("%w: record key of %d bytes, at most %d", ErrTooLarge, len(e.Key), MaxRecordKey)
	case len(e.Value) > MaxRecordValue:
		return fmt.Errorf("%w: record value of %d bytes, at most %d", ErrTooLarge, len(e.Value), MaxRecordValue)
	case len(e.Replaces) > MaxRecordReplaces:
		return fmt.Errorf("%w: record replaces %d versions, at most %d", ErrTooLarge, len(e.Replaces), MaxRecordReplaces)
	case e.Clock == 0 || e.Clock > MaxRecordClock:
		return fmt.Errorf("%w: record with clock %d", ErrInvalid, e.Clock)
	}
	return nil
}

// Encode returns the content of the commit.
func (e *Envelope) Encode() ([]byte, error) {
	if err := e.check(); err != nil {
		return nil, err
	}
	b := binary.BigEndian.AppendUint64([]byte{envelopeVersion}, e.Clock)
	b = binary.BigEndian.AppendUint16(b, uint16(len(e.Key)))
	b = append(append(b, byte(len(e.Replaces))), e.Key...)
	for _, id := range e.Replaces {
		b = append(b, id[:]...)
	}
	return append(b, e.Value...), nil
}

// ParseEnvelope reverses Encode. The value shares the memory of content.
func ParseEnvelope(content []byte) (*Envelope, error) {
	if len(content) < envelopeHeader || content[0] != envelopeVersion {
		return nil, fmt.Errorf("%w: not a record", ErrInvalid)
	}
	keyEnd := envelopeHeader + int(binary.BigEndian.Uint16(content[9:]))
	valueStart := keyEnd + int(content[11])*sha256.Size
	if len(content) < valueStart {
		return nil, fmt.Errorf("%w: record is cut", ErrInvalid)
	}
	e := &Envelope{Key: string(content[envelopeHeader:keyEnd]), Clock: binary.BigEndian.Uint64(content[1:]), Value: content[valueStart:]}
	for id := range slices.Chunk(content[keyEnd:valueStart], sha256.Size) {
		e.Replaces = append(e.Replaces, [sha256.Size]byte(id))
	}
	return e, e.check()
}

func checkRecord(c *Commit, content []byte) error {
	if c.Erased && len(c.Parents) == 0 {
		return nil
	}
	e, err := ParseEnvelope(content)
	if err != nil {
		return err
	}
	recordType, _, _ := strings.Cut(strings.TrimPrefix(c.Path, recordFolder), "/")
	if len(c.Parents) != 0 || c.Path != RecordPath(recordType, e.Key) {
		return fmt.Errorf("%w: a record has no parents, and the path of its type and key", ErrInvalid)
	}
	return nil
}
