package pull

import (
	"encoding/binary"
	"errors"
	"fmt"

	"github.com/erwik/erwik/cluster/internal/batch"
	"github.com/erwik/erwik/cluster/internal/pullconn"
	"github.com/erwik/erwik/cluster/mesh"
	"github.com/erwik/erwik/storage"
)

const (
	requestNoDeltas = 1
	spanSize        = storage.LogIDSize + 16
	maxLocate       = 64
)

func parseSpans(body []byte) ([]storage.Span, error) {
	if len(body)%spanSize != 0 || len(body) > mesh.MaxRanges*spanSize {
		return nil, fmt.Errorf("cluster: malformed list of spans, %d bytes", len(body))
	}
	spans := make([]storage.Span, 0, len(body)/spanSize)
	for ; len(body) > 0; body = body[spanSize:] {
		spans = append(spans, storage.Span{
			Log:   storage.LogIDFromBytes(body),
			After: binary.BigEndian.Uint64(body[storage.LogIDSize:]),
			UpTo:  binary.BigEndian.Uint64(body[storage.LogIDSize+8:]),
		})
	}
	return spans, nil
}

func appendSpan(dst []byte, s storage.Span) []byte {
	dst, _ = s.Log.AppendBinary(dst)
	dst = binary.BigEndian.AppendUint64(dst, s.After)
	return binary.BigEndian.AppendUint64(dst, s.UpTo)
}

// Server responds to the pulls of neighbors.
type Server struct {
	Store  *storage.Store
	Packer *batch.Packer
}

// ServeSpans sends the records of the spans, parents first.
func (s *Server) ServeSpans(request *pullconn.Request) ([]byte, error) {
	body := request.Body
	if len(body) == 0 || body[0]&^requestNoDeltas != 0 {
		return nil, errors.New("cluster: unknown flags in a request")
	}
	spans, err := parseSpans(body[1:])
	if err != nil {
		return nil, err
	}
	encode := func(dst []byte, r storage.Record, base func(storage.Hash) ([]byte, bool)) []byte {
		if body[0]&requestNoDeltas != 0 {
			base = nil
		}
		return batch.AppendRecord(dst, r, base)
	}
	var unpacked, frame []byte
	sent := 0
	flush := func() error {
		frame = s.Packer.Pack(append(frame[:0], make([]byte, pullconn.HeaderSize)...), unpacked)
		sent += len(frame)
		if len(frame) > pullconn.NarrowBuffer {
			request.FitBuffer(sent)
		}
		unpacked = unpacked[:0]
		return request.SendData(frame)
	}
	var failed error
	err = s.Store.Sweep(spans, encode, func(record []byte) bool {
		if request.Cancelled() {
			return false
		}
		if len(unpacked) > 0 && len(unpacked)+len(record) > batch.MaxSize {
			if failed = flush(); failed != nil {
				return false
			}
		}
		unpacked = append(unpacked, record...)
		if len(unpacked) >= batch.TargetSize || record == nil { // even an empty frame keeps the receiver from asking elsewhere
			failed = flush()
		}
		return failed == nil
	})
	if err == nil {
		err = failed
	}
	if err == nil && len(unpacked) > 0 {
		err = flush()
	}
	return nil, err
}

// ServeLocate responds with the logs and sequences of commits.
func (s *Server) ServeLocate(request *pullconn.Request) ([]byte, error) {
	body := request.Body
	if len(body)%20 != 0 || len(body) > 20*maxLocate {
		return nil, errors.New("cluster: malformed list of hashes")
	}
	var spans []byte
	for ; len(body) > 0; body = body[20:] {
		c, err := s.Store.Commit(storage.Hash(body[:20]))
		if err != nil {
			continue
		}
		at, err := s.Store.Place(c)
		if err != nil {
			return nil, err
		}
		spans = appendSpan(spans, storage.Span{Log: at.Log, UpTo: at.Sequence})
	}
	return spans, nil
}
