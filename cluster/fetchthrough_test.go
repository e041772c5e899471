package cluster

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"testing"
	"time"

	"github.com/erwik/erwik/internal/lib/memnet"
	"github.com/erwik/erwik/internal/lib/timing"
	"github.com/erwik/erwik/storage"
)

// TestReaderBehindARelay: the last chunk of the relay's backlog comes first when a reader behind it wants that.
func TestReaderBehindARelay(t *testing.T) {
	inBubble(t, func(t *testing.T) {
		const chunks = 8
		relay := startWith(t, "relay", func(c *Config) {
			c.Dial = func(context.Context, string) (net.Conn, error) { return nil, errors.New("behind NAT") }
		})
		behindNAT := func(c *Config) {
			line := memnet.NewLine(10*time.Millisecond, storage.MaxChunk)
			c.Join = []string{relay.address()}
			c.Dial = func(ctx context.Context, address string) (net.Conn, error) {
				if address != relay.address() {
					return nil, errors.New("behind NAT")
				}
				return dialAcross(ctx, line, address)
			}
		}
		holder, reader := startWith(t, "holder", behindNAT), startWith(t, "reader", behindNAT)
		timing.Eventually(t, "a path leads to the holder", func() error {
			if reachable := reader.Reachable(); len(reachable) < 3 {
				return fmt.Errorf("only to %d nodes", len(reachable))
			}
			return nil
		})
		timing.Pause(10 * time.Second)
		saveFile(t, holder.cfg.Store, "film.bin", someBytes(1, chunks*storage.MaxChunk))
		timing.Pause(500 * time.Millisecond)
		missing, err := reader.cfg.Store.MissingChunks(storage.MissingChunk{}, chunks)
		if err != nil || len(missing) != chunks {
			t.Fatalf("%d chunks are missing: %v", len(missing), err)
		}
		if err := reader.FetchChunk(t.Context(), missing[chunks-1]); err != nil {
			t.Error(err)
		}
		if relay.cfg.Store.HasChunk(missing[chunks-2].ID) {
			t.Error("the reader has waited for the relay's backlog")
		}
	})
}

// dialAcross connects through a line. Its goroutines end with the connection.
func dialAcross(ctx context.Context, line *memnet.Line, address string) (net.Conn, error) {
	conn, err := dialLoopback(ctx, address)
	if err != nil {
		return nil, err
	}
	near, far := line.Pipe()
	pass := func(to, from net.Conn) {
		io.Copy(to, from)
		to.Close()
	}
	go pass(conn, far)
	go pass(far, conn)
	return near, nil
}
