package files

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"time"

	"github.com/erwik/erwik/cluster/internal/pullconn"
	"github.com/erwik/erwik/internal/lib/task"
	"github.com/erwik/erwik/storage"
)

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

// Server sends pieces to neighbors.
type Server struct {
	life    context.Context
	store   *storage.Store
	reading chan struct{} // bounds the pieces that are read at the same time
}

// NewServer returns a server whose waits end with life.
func NewServer(life context.Context, store *storage.Store) *Server {
	return &Server{life: life, store: store, reading: make(chan struct{}, maxPieces)}
}

// ServePiece answers a request for a piece with the size of the chunk and the bytes.
func (s *Server) ServePiece(request *pullconn.Request) ([]byte, error) {
	body := request.Body
	if len(body) != pieceRequest {
		return nil, errors.New("cluster: malformed request for a piece")
	}
	chunk := storage.ChunkID(body)
	at := binary.BigEndian.Uint32(body[len(chunk):])
	length := binary.BigEndian.Uint32(body[len(chunk)+4:])
	if at > storage.MaxChunk || length == 0 || length > pullconn.MaxPiece {
		return nil, fmt.Errorf("cluster: piece of %d bytes at %d", length, at)
	}
	s.waitForRecords(request)
	select {
	case s.reading <- struct{}{}:
		defer func() { <-s.reading }()
	case <-request.Done():
		return nil, pullconn.ErrClosed
	}
	const head = pullconn.HeaderSize + 5
	b := make([]byte, head+length)
	got, size, err := s.store.ReadChunkAt(chunk, int64(at), b[head:])
	if errors.Is(err, storage.ErrNotFound) {
		return nil, request.SendEnd(append(b[:pullconn.HeaderSize], endAbsent))
	}
	if err != nil {
		return nil, err
	}
	b = b[:head+got]
	b[pullconn.HeaderSize] = pullconn.EndComplete
	binary.BigEndian.PutUint32(b[pullconn.HeaderSize+1:], uint32(size))
	return nil, request.SendEnd(b)
}

// waitForRecords waits until no records are sent over the same connection, because
// pages go before files.
func (s *Server) waitForRecords(request *pullconn.Request) {
	for end := time.Now().Add(yieldToPages); time.Now().Before(end); {
		if request.OnlyPieces() || !task.Sleep(s.life, 20*time.Millisecond) {
			return
		}
	}
}

// askPiece requests a piece, and calls take with its bytes and the size of the whole
// chunk.
func askPiece(ctx context.Context, p *pullconn.Conn, chunk storage.ChunkID, at int64, length int, take func(data []byte, size int64) error) error {
	body := make([]byte, 0, pieceRequest)
	body = append(body, chunk[:]...)
	body = binary.BigEndian.AppendUint32(body, uint32(at))
	body = binary.BigEndian.AppendUint32(body, uint32(length))
	a, err := p.Ask(pullconn.FramePiece, body)
	if err != nil {
		return err
	}
	f, err := a.Await(ctx, nil)
	a.Forget()
	if err != nil {
		return err
	}
	switch {
	case len(f.Body) == 1 && f.Body[0] == endAbsent:
		return errAbsent
	case len(f.Body) < 6 || f.Body[0] != pullconn.EndComplete || len(f.Body)-5 > length:
		if err := pullconn.EndError(f.Body); err != nil && len(f.Body) > 0 && f.Body[0] == pullconn.EndFailed {
			return err
		}
		return errPiece
	}
	return take(f.Body[5:], int64(binary.BigEndian.Uint32(f.Body[1:])))
}
