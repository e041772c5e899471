package cluster

import (
	"context"

	"github.com/erwik/erwik/cluster/internal/pull"
	"github.com/erwik/erwik/storage"
)

// WriteFrames passes the data frames of a pull to emit, which may keep them, for a delivery without a connection.
// A frame ends after about frameSize bytes, unpacked. prepare gets each commit at least once, in no order, and returns
// what stands for it.
func (n *Node) WriteFrames(
	spans []storage.Span, frameSize int, prepare func(storage.Record) (_ storage.Record, asDelta bool), emit func(frame []byte, commits int) error,
) error {
	return pull.Delivery{Store: n.cfg.Store, Packer: &n.packer}.Write(spans, frameSize, prepare, emit)
}

// ReadFrames stores the commits of such frames. It returns how many were new, and how many it has left: they are invalid,
// or need others first. Nobody is blamed for those. Stubs are left without withStubs, because anybody who has a commit
// can make its stub.
func (n *Node) ReadFrames(ctx context.Context, frames [][]byte, withStubs bool) (stored, left int, err error) {
	return pull.Delivery{Store: n.cfg.Store, Packer: &n.packer}.Read(ctx, frames, withStubs)
}
