package cluster

import "time"

// Limits of the connections that this node accepts; see Port. docs/reference/limits.md lists them,
// and a test compares both. The limits of mesh.Core are in cluster/mesh/limits.go.
const (
	// firstByteTime is how long a new connection may stay silent.
	firstByteTime = 5 * time.Second
	// maxSilent bounds connections that have not said yet what they want. One more closes
	// the oldest.
	maxSilent = 4096
	// maxConnections bounds all HTTP connections. One more gets status 503.
	maxConnections = 12_000
	// DefaultConnectionsFrom bounds the HTTP connections of one address. One more
	// gets status 429. An IPv6 network of 64 bits counts as one address.
	DefaultConnectionsFrom = 64
	// maxHandshakes bounds running TLS handshakes. One more closes the oldest.
	maxHandshakes = 512
	// maxHandshakesFrom bounds the handshakes of one address, so that one machine
	// cannot block all others. maxHandshakesTrusted does the same for loopback addresses and
	// proxies.
	maxHandshakesFrom    = 32
	maxHandshakesTrusted = 128
	// admissionWait is how long the handshake of an unknown node waits for its
	// admission.
	admissionWait = 10 * time.Second
	// maxRefusals bounds the refusals that are written at the same time. Further
	// connections are closed without an answer. refusalTime bounds each refusal.
	maxRefusals = 64
	refusalTime = time.Second
	// maxPullConns bounds the connections of one neighbor for pulls and files. One
	// more is closed. maxServed bounds the requests of one neighbor that are answered
	// at the same time. One more is refused.
	maxPullConns = 8
	maxServed    = 16
	// maxWants bounds the chunks that are fetched first for the readers of one neighbor. One more is refused.
	maxWants = 64
	// maxOpening bounds the streams to one neighbor that are being opened; further ones wait.
	// maxOpenTime bounds the opening of one, however slow its path is.
	maxOpening  = 16
	maxOpenTime = 2 * time.Minute
	// maxHops bounds the nodes that relay one stream, and maxRelayed the streams that this node relays.
	maxHops    = 8
	maxRelayed = 1024
	// maxServedPerSecond bounds the requests of one neighbor in one second. Further ones
	// wait for the next second.
	maxServedPerSecond = 4000
	// maxInboxFrom bounds the frames of one neighbor that wait for the core. One more
	// is dropped, and its sender repeats it.
	maxInboxFrom = 256
	// writeProgress is how long a client may read nothing of an answer. The node closes
	// the connection after this time. maxUnsent bounds the bytes that wait in the kernel of
	// Linux, besides those on their way to the client.
	writeProgress = 5 * time.Minute
	maxUnsent     = 64 << 10
)
