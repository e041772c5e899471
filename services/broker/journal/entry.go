package journal

import (
	"bytes"
	"encoding/binary"
	"errors"
	"hash/crc32"
	"io"
	"time"
)

// Entry is a kept message.
type Entry struct {
	Sequence uint64 // from 1, without gaps
	Time     time.Time
	Subject  string
	Header   map[string][]string
	Data     []byte
}

const (
	prefixSize = 8 // the length and the CRC-32 of the body
	fixedSize  = 16
	maxBody    = 2 << 20
)

// ErrDamaged means that bytes are no entry.
var ErrDamaged = errors.New("they are damaged, or missing from this copy")

// Append encodes the entry, as docs/internals/protocol.md specifies.
func (e Entry) Append(to []byte) []byte {
	start := len(to)
	to = append(to, make([]byte, prefixSize)...)
	to = binary.BigEndian.AppendUint64(to, e.Sequence)
	to = binary.BigEndian.AppendUint64(to, uint64(e.Time.UnixNano()))
	to = appendText(to, e.Subject)
	to = append(binary.AppendUvarint(to, uint64(len(e.Data))), e.Data...)
	for name, values := range e.Header {
		for _, value := range values {
			to = appendText(appendText(to, name), value)
		}
	}
	body := to[start+prefixSize:]
	binary.BigEndian.PutUint32(to[start:], uint32(len(body)))
	binary.BigEndian.PutUint32(to[start+4:], crc32.ChecksumIEEE(body))
	return to
}

func appendText(to []byte, text string) []byte {
	return append(binary.AppendUvarint(to, uint64(len(text))), text...)
}

// readEntry returns io.EOF only between entries.
func readEntry(from io.Reader) (e Entry, size int64, err error) {
	var prefix [prefixSize]byte
	if _, err := io.ReadFull(from, prefix[:]); err == io.ErrUnexpectedEOF {
		return e, 0, ErrDamaged
	} else if err != nil {
		return e, 0, err
	}
	length := binary.BigEndian.Uint32(prefix[:])
	if length < fixedSize || length > maxBody {
		return e, 0, ErrDamaged
	}
	body := make([]byte, length)
	if _, err := io.ReadFull(from, body); err != nil || crc32.ChecksumIEEE(body) != binary.BigEndian.Uint32(prefix[4:]) {
		return e, 0, ErrDamaged
	}
	e, err = parseBody(body)
	return e, prefixSize + int64(length), err
}

func parseBody(body []byte) (e Entry, err error) {
	rest := body[fixedSize:]
	field := func() (value []byte) {
		length, n := binary.Uvarint(rest)
		if n <= 0 || length > uint64(len(rest)-n) {
			rest, err = nil, ErrDamaged
			return nil
		}
		value, rest = rest[n:][:length], rest[n:][length:]
		return value
	}
	e.Sequence, e.Time = binary.BigEndian.Uint64(body), time.Unix(0, int64(binary.BigEndian.Uint64(body[8:]))).UTC()
	if e.Subject, e.Data = string(field()), field(); len(rest) > 0 {
		e.Header = make(map[string][]string)
	}
	for len(rest) > 0 {
		name := string(field())
		e.Header[name] = append(e.Header[name], string(field()))
	}
	return e, err
}

// Batch is a list of entries that JSON carries in their binary form.
type Batch []byte

// Pack encodes entries.
func Pack(entries []Entry) (b Batch) {
	for _, e := range entries {
		b = e.Append(b)
	}
	return b
}

// Entries decodes a batch.
func (b Batch) Entries() (all []Entry, err error) {
	for in := bytes.NewReader(b); in.Len() > 0; {
		e, _, err := readEntry(in)
		if err != nil {
			return nil, err
		}
		all = append(all, e)
	}
	return all, nil
}
