//go:build browser

package browser

import (
	"bytes"
	"context"
	"net"
	"sync"
	"testing"
	"time"

	"github.com/erwik/erwik/integration/internal/harness"
	"github.com/erwik/erwik/internal/lib/timing"
)

// distantNodes starts a new wiki on two nodes that reach one another through proxies with a round trip. Browsers reach
// each directly, which they could not within the namespaces of [harness.NewInternet].
func distantNodes(t *testing.T, roundTrip time.Duration) (elm, oak *harness.Node) {
	start := func(name string, flags ...string) (*harness.Node, string) {
		front, err := net.Listen("tcp", "127.0.0.1:0")
		harness.NoError(t, err)
		context.AfterFunc(t.Context(), func() { front.Close() })
		n := harness.NewNode(t, name, append(flags, "--advertise", front.Addr().String())...).Start()
		var running sync.WaitGroup
		t.Cleanup(running.Wait)
		running.Go(func() {
			for conn, err := front.Accept(); err == nil; conn, err = front.Accept() {
				running.Go(func() { relay(t.Context(), conn, n.Address, roundTrip/2) })
			}
		})
		return n.AwaitReady(), front.Addr().String()
	}
	elm, address := start("elm")
	oak, _ = start("oak", "--join", address)
	harness.AwaitEqual(t, elm, oak)
	return elm, oak
}

// relay connects a client to an address until either ends, or ctx does.
func relay(ctx context.Context, client net.Conn, address string, delay time.Duration) {
	defer client.Close()
	server, err := net.Dial("tcp", address)
	if err != nil {
		return
	}
	defer context.AfterFunc(ctx, func() { client.Close() })()
	var copying sync.WaitGroup
	copying.Go(func() { copyDelayed(server, client, delay) })
	copyDelayed(client, server, delay)
	copying.Wait()
}

// copyDelayed closes to when from has ended.
func copyDelayed(to, from net.Conn, delay time.Duration) {
	defer to.Close()
	type packet struct {
		data []byte
		due  time.Time
	}
	underWay := make(chan packet, 1024)
	go func() { // the loop below waits for it
		defer close(underWay)
		buffer := make([]byte, 32<<10)
		for size, err := from.Read(buffer); err == nil; size, err = from.Read(buffer) {
			underWay <- packet{bytes.Clone(buffer[:size]), time.Now().Add(delay)}
		}
	}()
	for p := range underWay {
		timing.Pause(time.Until(p.due))
		_, _ = to.Write(p.data) // the other direction notices a failure
	}
}
