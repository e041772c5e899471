package node

import (
	"testing"

	"github.com/erwik/erwik/internal/lib/memnet"
)

// bubbleNetwork is the network of the test that runs in a bubble, or nil.
var bubbleNetwork *memnet.Network

// inBubble runs a test on the fake clock of testing/synctest, with its nodes on a network in memory.
// Whatever waits for the kernel stops that clock, and the test hangs: a broker, a synced folder, a child process,
// a server of httptest. Tests with these stay on the real clock.
func inBubble(t *testing.T, test func(*testing.T)) {
	t.Helper()
	bubbleNetwork = new(memnet.Network)
	defer func() { bubbleNetwork = nil }()
	memnet.Bubble(t, test)
}

// onTestNetwork puts a node on the network of the bubble, if there is one.
func onTestNetwork(cfg Config) Config {
	if bubbleNetwork != nil {
		cfg.OpenListener = bubbleNetwork.Listen
		if cfg.Dial == nil {
			cfg.Dial = bubbleNetwork.Dial
		}
	}
	return cfg
}
