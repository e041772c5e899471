package services

import "time"

// The limits of a description.
const (
	maxDescription = 12 << 10 // bytes of JSON
	maxWeight      = 100
	minInterval    = 200 * time.Millisecond
	maxInterval    = time.Hour
	defaultCheck   = time.Second // interval and timeout
	minTTL         = time.Second
)

// The limits of the registry. The replicated map holds 4,096 entries of a node. So maxOwn, maxProbes and
// maxGossipEntries together must leave room for other kinds, and for deleted entries.
const (
	maxOwn      = 1000        // instances that registered at a node
	maxOfClient = 500         // of these, from one client
	maxProbes   = 1500        // instances that a node checks
	deadTime    = time.Minute // after which a failing instance gives way to a new one
)

// maxRecoveries is how often an instance may recover in quick succession. All nodes get each change of its state.
const maxRecoveries = 10

// maxHeader bounds the header of an answer of an instance, in bytes.
const maxHeader = 256 << 10

// shareResult is after how many seconds other nodes get the result of a check again, though it is the same.
const shareResult = 300

// The limits of lists.
const (
	maxOnPages = 2000 // instances of all pages
	maxOnPage  = 200  // instances of one page
	// maxGossipEntries bounds the addresses that this node has from programs outside the mesh.
	maxGossipEntries = 1000
	maxGossipBody    = 1 << 20         // bytes of the list of another program
	maxGossipText    = 255             // bytes of an address or a name
	maxAhead         = 5 * time.Minute // by which a clock may be fast
)

// The limits of calls.
const (
	// connectTime, answerTime and idleTime bound the connection to an instance, the wait for the start of its
	// answer, and an unused connection to a node or with HTTP/2.
	connectTime = 2 * time.Second
	slowAnswer  = time.Second     // after it, a call watches the health of its instance
	frozenTime  = 5 * time.Second // a program that fails its health check for so long will not answer a call
	answerTime  = time.Minute
	idleTime    = time.Minute
	// maxTries bounds the tries of one call, and maxSent those that may have reached an instance.
	maxTries = 10
	maxSent  = 3
	// maxOffers bounds the tries that a full instance may decline.
	maxOffers = 4
	// rerouteTime is the pause before the second try at a node. The mesh finds another path in this time.
	rerouteTime = 100 * time.Millisecond
	// maxBuffered is the largest body, in bytes, with which a call can be repeated.
	maxBuffered = 64 << 10
	// maxCalls bounds the calls to one instance at the same time, and maxCallsOfClient those of one client.
	maxCalls         = 1024
	maxCallsOfClient = 512
	// maxRemembered bounds the successful requests that a node remembers for each instance.
	maxRemembered = 32
	// badCalls failures in a row keep an instance out of use for barTime.
	badCalls = 5
	barTime  = 10 * time.Second
	// After suspectCalls failures in a row, a near instance shares its calls with far ones: until it succeeds, or has
	// had no call for suspectTime.
	suspectCalls = 2
	suspectTime  = 10 * time.Minute
	// maxIdle bounds the unused connections to one instance or node.
	maxIdle = 256
	// maxStreams calls share an HTTP/2 connection between two nodes. It gets a ping when it was silent for pingAfter.
	maxStreams = 100
	pingAfter  = 30 * time.Second
)

// The limits of DNS over TCP.
const (
	maxDNSConns         = 256
	maxDNSConnsOfClient = 32
)

// The limits of deployed services.
const (
	// maxWaiting bounds the calls that wait for an instance to start, and maxWaitingForOne those of one service.
	maxWaiting       = 4096
	maxWaitingForOne = 1024
	// An instance holds maxTransactions, each for transactionTime after its last call.
	maxTransactions = 65536
	transactionTime = time.Minute
)
