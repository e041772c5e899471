package node

import (
	"testing"

	"github.com/blevesearch/bleve/v2"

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
	memnet.Bubble(t, func(t *testing.T) {
		useOwnAnalysisQueue(t)
		test(t)
	})
}

// useOwnAnalysisQueue replaces the workers that all search indexes of the process share, because they may not
// use the channels of a bubble.
func useOwnAnalysisQueue(t *testing.T) {
	shared := bleve.Config
	own := newLike(shared) // a copy would close the shared queue
	own.Cache = shared.Cache
	own.DefaultHighlighter = shared.DefaultHighlighter
	own.SetAnalysisQueueSize(2)
	bleve.Config = own
	t.Cleanup(func() {
		own.Shutdown()
		bleve.Config = shared
	})
}

// newLike is new for a type that is not exported.
func newLike[T any](*T) *T { return new(T) }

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
