package pace

import (
	"context"
	"errors"
	"io"
	"net"
	"sync"
	"testing"
	"testing/synctest"
	"time"
)

func slowPath() (time.Duration, bool) { return time.Second, true }

func idle() bool { return false }

func TestStreamsShareOneThird(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const streams, chunks = 3, 8
		p, begun := New(idle), time.Now()
		var writing sync.WaitGroup
		for range streams {
			writing.Go(func() {
				w := p.Writer(t.Context(), io.Discard, slowPath)
				w.Write(make([]byte, greetingSize))
				w.Write(make([]byte, chunks*pacedChunk))
			})
		}
		writing.Wait()
		onLink := time.Second * (pacedChunk + packetSize) / 1024
		if took, want := time.Since(begun), (streams*chunks-1)*3*onLink; took != want {
			t.Errorf("took %v, want %v", took, want)
		}
	})
}

func TestPauseEndsWithContext(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, cancel := context.WithTimeout(t.Context(), time.Millisecond)
		defer cancel()
		written, err := New(idle).Writer(ctx, io.Discard, slowPath).Write(make([]byte, 1<<20))
		if written != pacedChunk || !errors.Is(err, context.DeadlineExceeded) {
			t.Errorf("wrote %d bytes: %v", written, err)
		}
	})
}

func TestOneHandshakeAtATime(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p, begun := New(idle), time.Now()
		var opening sync.WaitGroup
		for range 3 {
			opening.Go(func() {
				p.Open(t.Context(), func() (net.Conn, error) {
					<-time.After(time.Second)
					return nil, nil
				})
			})
		}
		opening.Wait()
		if took := time.Since(begun); took != 3*time.Second {
			t.Errorf("three handshakes of a second took %v", took)
		}
	})
}
