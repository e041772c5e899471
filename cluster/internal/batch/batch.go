// Package batch encodes commits for the way to a neighbor: as records, with deltas against their parents, and
// compressed together. The comment of package cluster has the format.
//
// Decoding bounds every length, so a few bytes cannot take much memory. It verifies no hash or signature.
package batch

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"slices"
	"sync"

	"github.com/klauspost/compress/zstd"

	"github.com/erwik/erwik/storage"
)

const (
	// MaxSize bounds the unpacked records of one data frame. The largest commit
	// fits.
	MaxSize = 2 << 20
	// TargetSize is the size at which a data frame ends, if more records follow.
	TargetSize = 256 << 10
	// packFrom is the smallest size that is compressed.
	packFrom = 600

	contentWhole = 0
	contentDelta = 1

	CodecRaw  = 0
	codecZstd = 1
)

// ErrMalformed means that a neighbor has sent bytes that are no batch.
var ErrMalformed = errors.New("cluster: malformed records")

// Packer compresses and unpacks batches of records.
type Packer struct {
	once sync.Once
	enc  encoder
	dec  decoder
	err  error
}

// encoder is a [zstd.Encoder]. As an interface, it spares the users of a Packer the compiling of zstd's generic types.
type encoder interface {
	EncodeAll(src, dst []byte) []byte
}

// decoder is a [zstd.Decoder], for the same reason.
type decoder interface {
	DecodeAll(src, dst []byte) ([]byte, error)
}

func (p *Packer) init() error {
	p.once.Do(func() {
		p.enc, p.err = zstd.NewWriter(nil, zstd.WithEncoderConcurrency(1), zstd.WithEncoderLevel(zstd.SpeedDefault), zstd.WithWindowSize(512<<10), zstd.WithLowerEncoderMem(true), zstd.WithAllLitEntropyCompression(true))
		if p.err == nil {
			p.dec, p.err = zstd.NewReader(nil, zstd.WithDecoderConcurrency(1), zstd.WithDecoderMaxMemory(MaxSize), zstd.WithDecoderLowmem(true))
		}
	})
	return p.err
}

// Pack appends the codec byte and the batch to dst, compressed if that is shorter.
func (p *Packer) Pack(dst, batch []byte) []byte {
	if len(batch) >= packFrom && p.init() == nil {
		at := len(dst)
		dst = p.enc.EncodeAll(batch, append(dst, codecZstd))
		if len(dst)-at < len(batch) {
			return dst
		}
		dst = dst[:at]
	}
	return append(append(dst, CodecRaw), batch...)
}

// Unpack appends the unpacked batch to dst.
func (p *Packer) Unpack(dst, body []byte) ([]byte, error) {
	if len(body) == 0 || len(body) > MaxSize {
		return nil, fmt.Errorf("%w: batch of %d bytes", ErrMalformed, len(body))
	}
	switch body[0] {
	case CodecRaw:
		return append(dst, body[1:]...), nil
	case codecZstd:
		if err := p.init(); err != nil {
			return nil, err
		}
		raw, err := p.dec.DecodeAll(body[1:], dst)
		if err != nil {
			return nil, fmt.Errorf("%w: %w", ErrMalformed, err)
		}
		return raw, nil
	}
	return nil, fmt.Errorf("%w: codec %d", ErrMalformed, body[0])
}

// ContentOf returns the content of a commit, if it is available.
type ContentOf func(storage.Hash) ([]byte, bool)

// AppendRecord appends one record. Without base, it writes no delta.
func AppendRecord(dst []byte, r storage.Record, base ContentOf) []byte {
	dst = append(dst, r.Hash[:]...)
	entry := r.AppendEntry(make([]byte, 0, 512))
	dst = binary.AppendUvarint(dst, uint64(len(entry)))
	dst = append(dst, entry...)
	if base != nil && len(r.Content) > 64 {
		for i, parent := range r.Parents {
			old, found := base(parent)
			if !found {
				continue
			}
			start, end := commonEnds(old, r.Content)
			if start+end < len(r.Content)/4 {
				continue
			}
			dst = append(dst, contentDelta)
			for _, v := range []int{i, start, end, len(r.Content) - start - end} {
				dst = binary.AppendUvarint(dst, uint64(v))
			}
			return append(dst, r.Content[start:len(r.Content)-end]...)
		}
	}
	dst = binary.AppendUvarint(append(dst, contentWhole), uint64(len(r.Content)))
	return append(dst, r.Content...)
}

// commonEnds returns the lengths of the common prefix, and of the common suffix of
// the rest.
func commonEnds(a, b []byte) (start, end int) {
	most := min(len(a), len(b))
	const step = 128 // bytes.Equal is much faster than a loop
	for start+step <= most && bytes.Equal(a[start:][:step], b[start:][:step]) {
		start += step
	}
	for start < most && a[start] == b[start] {
		start++
	}
	for end+step <= most-start && bytes.Equal(a[len(a)-end-step:][:step], b[len(b)-end-step:][:step]) {
		end += step
	}
	for end < most-start && a[len(a)-1-end] == b[len(b)-1-end] {
		end++
	}
	return start, end
}

// ParseRecords calls take with each record of a batch. base returns the contents to
// which deltas refer.
func ParseRecords(batch []byte, base ContentOf, take func(storage.Record) error) error {
	deltas, err := ParseDeltas(batch)
	if err != nil {
		return err
	}
	for _, d := range deltas {
		r, err := Expand(d, base)
		if err != nil {
			return err
		}
		if err := take(r); err != nil {
			return err
		}
	}
	return nil
}

// ParseDeltas returns the records of a batch. They refer to its bytes.
func ParseDeltas(batch []byte) (deltas []storage.Delta, err error) {
	r := recordReader{rest: batch}
	for len(r.rest) > 0 {
		var hash storage.Hash
		copy(hash[:], r.take(len(hash)))
		raw := r.take(r.length(storage.MaxRecord))
		if r.bad {
			return nil, ErrMalformed
		}
		c, err := storage.ParseEntry(raw)
		if err != nil {
			return nil, fmt.Errorf("%w: %w", ErrMalformed, err)
		}
		c.Hash = hash
		d, err := r.delta(c)
		if err != nil {
			return nil, err
		}
		deltas = append(deltas, d)
	}
	return deltas, nil
}

// Expand returns a commit with a content of its own.
func Expand(d storage.Delta, base ContentOf) (storage.Record, error) {
	var old []byte
	if !d.Base.IsZero() {
		found := false
		if base != nil {
			old, found = base(d.Base)
		}
		if !found {
			return storage.Record{}, ErrNoDeltaBase
		}
	}
	content, ok := d.AppendContent(slices.Grow([]byte(nil), d.Size()), old)
	if !ok {
		return storage.Record{}, ErrMalformed
	}
	return storage.Record{Commit: d.Commit, Content: content}, nil
}

// recordReader reads bounded fields of a batch.
type recordReader struct {
	rest []byte
	bad  bool
}

func (r *recordReader) take(n int) []byte {
	if n > len(r.rest) {
		r.bad, r.rest = true, nil
		return nil
	}
	b := r.rest[:n:n]
	r.rest = r.rest[n:]
	return b
}

func (r *recordReader) length(most int) int {
	v, n := binary.Uvarint(r.rest)
	if n <= 0 || v > uint64(most) {
		r.bad, r.rest = true, nil
		return 0
	}
	r.rest = r.rest[n:]
	return int(v)
}

// ErrNoDeltaBase means that a record must be requested again, without deltas.
var ErrNoDeltaBase = errors.New("cluster: base of a delta is missing")

// delta reads the content of a commit.
func (r *recordReader) delta(c *storage.Commit) (storage.Delta, error) {
	d := storage.Delta{Commit: c}
	form := r.take(1)
	if r.bad {
		return d, ErrMalformed
	}
	switch form[0] {
	case contentWhole:
	case contentDelta:
		parent := r.length(storage.MaxParents)
		if parent >= len(c.Parents) {
			return d, ErrMalformed
		}
		d.Base = c.Parents[parent]
		d.Start = r.length(storage.MaxContent)
		d.End = r.length(storage.MaxContent)
	default:
		return d, fmt.Errorf("%w: content form %d", ErrMalformed, form[0])
	}
	d.Middle = r.take(r.length(storage.MaxContent))
	if r.bad || d.Size() > storage.MaxContent {
		return d, ErrMalformed
	}
	return d, nil
}
