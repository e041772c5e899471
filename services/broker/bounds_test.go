package broker

import (
	"context"
	"io"
	"net"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/nats-io/nats.go"

	"github.com/erwik/erwik/internal/lib/pace"
)

// sized returns a message that takes so many bytes of a mailbox.
func sized(size int) *nats.Msg { return &nats.Msg{Data: make([]byte, size-messageOverhead)} }

func TestMailboxHasALimitOfItsOwn(t *testing.T) {
	var shared atomic.Int64
	box := newMailbox(1000, &shared)
	if !box.put(sized(600)) || box.put(sized(401)) || !box.put(sized(400)) {
		t.Fatal("the limit is not at 1000 bytes")
	}
	if len(box.take()) != 2 || !box.put(sized(200)) || shared.Load() != 1200 {
		t.Fatalf("%d bytes count while a batch is out", shared.Load())
	}
	if len(box.close()) != 1 || box.put(sized(200)) || shared.Load() != 0 {
		t.Errorf("%d bytes count after the end", shared.Load())
	}
}

func TestSlowSubscribersLeaveOthersTheirShare(t *testing.T) {
	var shared atomic.Int64
	hoarder, modest := newMailbox(maxMailbox, &shared), newMailbox(maxMailbox, &shared)
	hoarder.put(sized(maxBuffered/maxSubscriptions + 1))
	shared.Add(maxBuffered)
	if hoarder.put(sized(200)) || !modest.put(sized(200)) {
		t.Error("the wrong one was refused")
	}
}

func TestSlowPathGetsItsShareOfTheLink(t *testing.T) {
	const chunks, greetingSize, pacedChunk, packetSize = 8, 512, 256, 80
	onLink := time.Second * (pacedChunk + packetSize) / 1024
	for _, c := range []struct {
		slow, replicating bool
		want              time.Duration // between two chunks
	}{{false, true, 0}, {true, false, 3 * onLink}, {true, true, 10 * onLink}} {
		synctest.Test(t, func(t *testing.T) {
			to := new(peer)
			to.ctx, to.cancel = context.WithCancel(t.Context())
			to.path.Store(&Path{Slow: c.slow, Cost: time.Second})
			near, far := net.Pipe()
			go io.Copy(io.Discard, far)
			conn, begun := newPacedConn(pace.New(func() bool { return c.replicating }), to, near), time.Now()
			_, err := conn.Write(make([]byte, greetingSize))
			must(t, err)
			_, err = conn.Write(make([]byte, chunks*pacedChunk))
			if took := time.Since(begun); err != nil || took != (chunks-1)*c.want {
				t.Errorf("%+v: %s, %v", c, took, err)
			}
			to.cancel()
			synctest.Wait()
			if _, err := conn.Write([]byte("x")); err == nil {
				t.Error("the stream outlives its peer")
			}
		})
	}
}
