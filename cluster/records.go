package cluster

import (
	"bytes"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/klauspost/compress/zstd"

	"github.com/erwik/erwik/internal/lib/task"
	"github.com/erwik/erwik/storage"
)

const (
	// maxBatch bounds the unpacked records of one data frame. The largest commit
	// fits.
	maxBatch = 2 << 20
	// batchTarget is the size at which a data frame ends, if more records follow.
	batchTarget = 256 << 10
	// packFrom is the smallest size that is compressed.
	packFrom = 600

	contentWhole = 0
	contentDelta = 1

	codecRaw  = 0
	codecZstd = 1
)

var errRecords = errors.New("cluster: malformed records")

// packer compresses and unpacks batches of records.
type packer struct {
	once sync.Once
	enc  *zstd.Encoder
	dec  *zstd.Decoder
	err  error
}

func (p *packer) init() error {
	p.once.Do(func() {
		p.enc, p.err = zstd.NewWriter(nil, zstd.WithEncoderConcurrency(1), zstd.WithEncoderLevel(zstd.SpeedDefault), zstd.WithWindowSize(512<<10), zstd.WithLowerEncoderMem(true), zstd.WithAllLitEntropyCompression(true))
		if p.err == nil {
			p.dec, p.err = zstd.NewReader(nil, zstd.WithDecoderConcurrency(1), zstd.WithDecoderMaxMemory(maxBatch), zstd.WithDecoderLowmem(true))
		}
	})
	return p.err
}

// pack appends the codec byte and the batch to dst, compressed if that is shorter.
func (p *packer) pack(dst, batch []byte) []byte {
	if len(batch) >= packFrom && p.init() == nil {
		at := len(dst)
		dst = p.enc.EncodeAll(batch, append(dst, codecZstd))
		if len(dst)-at < len(batch) {
			return dst
		}
		dst = dst[:at]
	}
	return append(append(dst, codecRaw), batch...)
}

// unpack appends the unpacked batch to dst.
func (p *packer) unpack(dst, body []byte) ([]byte, error) {
	if len(body) == 0 || len(body) > maxBatch {
		return nil, fmt.Errorf("%w: batch of %d bytes", errRecords, len(body))
	}
	switch body[0] {
	case codecRaw:
		return append(dst, body[1:]...), nil
	case codecZstd:
		if err := p.init(); err != nil {
			return nil, err
		}
		raw, err := p.dec.DecodeAll(body[1:], dst)
		if err != nil {
			return nil, fmt.Errorf("%w: %w", errRecords, err)
		}
		return raw, nil
	}
	return nil, fmt.Errorf("%w: codec %d", errRecords, body[0])
}

// contentOf returns the content of a commit, if it is available.
type contentOf func(storage.Hash) ([]byte, bool)

// appendRecord appends one record. Without base, it writes no delta.
func appendRecord(dst []byte, r storage.Record, base contentOf) []byte {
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

// parseRecords calls take with each record of a batch. base returns the contents to
// which deltas refer.
func parseRecords(batch []byte, base contentOf, take func(storage.Record) error) error {
	deltas, err := parseDeltas(batch)
	if err != nil {
		return err
	}
	for _, d := range deltas {
		r, err := expand(d, base)
		if err != nil {
			return err
		}
		if err := take(r); err != nil {
			return err
		}
	}
	return nil
}

// parseDeltas returns the records of a batch. They refer to its bytes.
func parseDeltas(batch []byte) (deltas []storage.Delta, err error) {
	r := recordReader{rest: batch}
	for len(r.rest) > 0 {
		var hash storage.Hash
		copy(hash[:], r.take(len(hash)))
		raw := r.take(r.length(storage.MaxRecord))
		if r.bad {
			return nil, errRecords
		}
		c, err := storage.ParseEntry(raw)
		if err != nil {
			return nil, fmt.Errorf("%w: %w", errRecords, err)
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

// expand returns a commit with a content of its own.
func expand(d storage.Delta, base contentOf) (storage.Record, error) {
	var old []byte
	if !d.Base.IsZero() {
		found := false
		if base != nil {
			old, found = base(d.Base)
		}
		if !found {
			return storage.Record{}, errNoDeltaBase
		}
	}
	content, ok := d.AppendContent(slices.Grow([]byte(nil), d.Size()), old)
	if !ok {
		return storage.Record{}, errRecords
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

var errNoDeltaBase = errors.New("cluster: base of a delta is missing")

// delta reads the content of a commit.
func (r *recordReader) delta(c *storage.Commit) (storage.Delta, error) {
	d := storage.Delta{Commit: c}
	form := r.take(1)
	if r.bad {
		return d, errRecords
	}
	switch form[0] {
	case contentWhole:
	case contentDelta:
		parent := r.length(storage.MaxParents)
		if parent >= len(c.Parents) {
			return d, errRecords
		}
		d.Base = c.Parents[parent]
		d.Start = r.length(storage.MaxContent)
		d.End = r.length(storage.MaxContent)
	default:
		return d, fmt.Errorf("%w: content form %d", errRecords, form[0])
	}
	d.Middle = r.take(r.length(storage.MaxContent))
	if r.bad || d.Size() > storage.MaxContent {
		return d, errRecords
	}
	return d, nil
}

// A piece is a range of a file chunk. Neighbors ask for files piece by piece.
const (
	// endAbsent answers a request for a chunk that this node does not have.
	endAbsent = 2

	pieceRequest = len(storage.ChunkID{}) + 8 // chunk, offset, length
	// maxPieces bounds the pieces that are read from the disk at the same time.
	maxPieces = 4
	// yieldToPages is how long a piece waits for records to the same neighbor.
	yieldToPages = 10 * time.Second
)

var (
	errAbsent = errors.New("cluster: neighbor does not have the chunk")
	errPiece  = errors.New("cluster: malformed piece")
)

// pieceServer sends pieces to neighbors.
type pieceServer struct {
	life    context.Context
	store   *storage.Store
	reading chan struct{} // bounds the pieces that are read at the same time
}

// newPieceServer returns a server whose waits end with life.
func newPieceServer(life context.Context, store *storage.Store) *pieceServer {
	return &pieceServer{life: life, store: store, reading: make(chan struct{}, maxPieces)}
}

// ServePiece answers a request for a piece with the size of the chunk and the bytes.
func (s *pieceServer) ServePiece(request *peerRequest) ([]byte, error) {
	body := request.Body
	if len(body) != pieceRequest {
		return nil, errors.New("cluster: malformed request for a piece")
	}
	chunk := storage.ChunkID(body)
	at := binary.BigEndian.Uint32(body[len(chunk):])
	length := binary.BigEndian.Uint32(body[len(chunk)+4:])
	if at > storage.MaxChunk || length == 0 || length > maxPiece {
		return nil, fmt.Errorf("cluster: piece of %d bytes at %d", length, at)
	}
	s.waitForRecords(request)
	select {
	case s.reading <- struct{}{}:
		defer func() { <-s.reading }()
	case <-request.Done():
		return nil, errPullClosed
	}
	const head = pullHead + 5
	b := make([]byte, head+length)
	got, size, err := s.store.ReadChunkAt(chunk, int64(at), b[head:])
	if errors.Is(err, storage.ErrNotFound) {
		return nil, request.SendEnd(append(b[:pullHead], endAbsent))
	}
	if err != nil {
		return nil, err
	}
	b = b[:head+got]
	b[pullHead] = endComplete
	binary.BigEndian.PutUint32(b[pullHead+1:], uint32(size))
	return nil, request.SendEnd(b)
}

// waitForRecords waits until no records are sent over the same connection, because
// pages go before files.
func (s *pieceServer) waitForRecords(request *peerRequest) {
	for end := time.Now().Add(yieldToPages); time.Now().Before(end); {
		if request.OnlyPieces() || !task.Sleep(s.life, 20*time.Millisecond) {
			return
		}
	}
}

// askPiece requests a piece, and calls take with its bytes and the size of the whole
// chunk.
func askPiece(ctx context.Context, p *pullConn, chunk storage.ChunkID, at int64, length int, take func(data []byte, size int64) error) error {
	body := make([]byte, 0, pieceRequest)
	body = append(body, chunk[:]...)
	body = binary.BigEndian.AppendUint32(body, uint32(at))
	body = binary.BigEndian.AppendUint32(body, uint32(length))
	a, err := p.ask(framePiece, body)
	if err != nil {
		return err
	}
	f, err := a.await(ctx, nil)
	a.forget()
	if err != nil {
		return err
	}
	switch {
	case len(f.body) == 1 && f.body[0] == endAbsent:
		return errAbsent
	case len(f.body) < 6 || f.body[0] != endComplete || len(f.body)-5 > length:
		if err := endError(f.body); err != nil && len(f.body) > 0 && f.body[0] == endFailed {
			return err
		}
		return errPiece
	}
	return take(f.body[5:], int64(binary.BigEndian.Uint32(f.body[1:])))
}
