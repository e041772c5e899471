package cluster

import (
	"context"
	"net"
	"testing"

	"github.com/erwik/erwik/internal/lib/memnet"
)

// bubbleNetwork is the network of the test that runs in a bubble, or nil.
var bubbleNetwork *memnet.Network

// inBubble runs a test on the fake clock of testing/synctest, with its nodes on a network in memory.
// The clock stands while a goroutine waits for a mutex, so a test that holds one of a node needs the real clock.
func inBubble(t *testing.T, test func(*testing.T)) {
	t.Helper()
	bubbleNetwork = new(memnet.Network)
	defer func() { bubbleNetwork = nil }()
	memnet.Bubble(t, test)
}

func listenOnLoopback() (net.Listener, error) {
	if bubbleNetwork != nil {
		return bubbleNetwork.Listen("127.0.0.1:0")
	}
	return net.Listen("tcp", "127.0.0.1:0")
}

func dialLoopback(ctx context.Context, address string) (net.Conn, error) {
	if bubbleNetwork != nil {
		return bubbleNetwork.Dial(ctx, address)
	}
	return dialTCP(ctx, address)
}
