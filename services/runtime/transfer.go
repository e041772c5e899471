package runtime

import (
	"bufio"
	"cmp"
	"compress/gzip"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"hash"
	"io"
	"os"
	"sync"

	"github.com/erwik/erwik/internal/lib/task"
	"github.com/erwik/erwik/storage"
)

// This file streams a volume from its host, for a move or a backup.

// partSize is that of the parts in which an archive travels.
const partSize = 256 << 10

var errHostAway = errors.New("the host has gone away")

// askWhileReachable is [Runtime.ask] for a request that may rightly take hours. It ends when the mesh loses the host.
func askWhileReachable(ctx context.Context, r *Runtime, node storage.NodeID, q request, report progress) (reply, error) {
	var watching sync.WaitGroup
	defer watching.Wait()
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	watching.Go(func() {
		for task.Sleep(ctx, reconcileEvery) {
			if r.hosts()[node.String()] == nil {
				cancel(errHostAway)
			}
		}
	})
	return r.ask(ctx, node, q, report)
}

// sendVolume writes the compressed archive of a volume to the content of a request.
func (h *host) sendVolume(ctx context.Context, q request) (reply, error) {
	if !h.r.volumes.Has(q.Service) {
		return reply{}, errors.New("its directory is missing")
	}
	parts := bufio.NewWriterSize(q.content, partSize)
	zip, _ := gzip.NewWriterLevel(parts, gzip.BestSpeed) // the level is valid
	sum := sha256.New()
	if err := h.writeArchive(ctx, q, io.MultiWriter(sum, zip)); err != nil {
		return reply{}, err
	}
	return reply{SHA256: hex.EncodeToString(sum.Sum(nil))}, cmp.Or(zip.Close(), parts.Flush())
}

// writeArchive goes through scratch space if the program runs, so that a slow line does not prolong its pause.
func (h *host) writeArchive(ctx context.Context, q request, to io.Writer) error {
	copies := VolumeCopies{DataDir: h.r.cfg.DataDir, Store: h.r.cfg.Store, Runtime: h.r}
	defer copies.Close()
	switch {
	case q.Departing && h.isDeparting(q.Service):
		return copies.pack(ctx, q.Service, to)
	case q.Departing:
		return errors.New("the move was given up")
	}
	name, err := copies.copy(ctx, q.Service)
	if err != nil {
		return err
	}
	file, err := os.Open(name)
	if err != nil {
		return err
	}
	defer file.Close()
	_, err = io.Copy(to, file)
	return err
}

// fetchVolume lends the archive of a volume on another node to use. It ends with [io.EOF] only if it is whole.
func (h *host) fetchVolume(ctx context.Context, node storage.NodeID, q request, use func(archive io.Reader) error) error {
	var asking sync.WaitGroup
	defer asking.Wait()
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	content, sink := io.Pipe()
	defer content.Close()
	archive := &checkedReader{sum: sha256.New()}
	q.Op, q.content = opSendVolume, sink
	asking.Go(func() {
		a, err := askWhileReachable(ctx, h.r, node, q, nil)
		archive.want = a.SHA256 // gzip reads on to the end of the pipe, so this comes before its own end
		sink.CloseWithError(err)
	})
	zip, err := gzip.NewReader(bufio.NewReaderSize(content, partSize))
	if err != nil {
		return err
	}
	archive.from = zip
	return use(archive)
}

// checkedReader compares a checksum at the end.
type checkedReader struct {
	from io.Reader
	sum  hash.Hash
	want string
}

func (r *checkedReader) Read(p []byte) (int, error) {
	n, err := r.from.Read(p)
	r.sum.Write(p[:n])
	if err == io.EOF && hex.EncodeToString(r.sum.Sum(nil)) != r.want {
		err = errors.New("the copy has another checksum than the volume")
	}
	return n, err
}
