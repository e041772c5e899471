// Package link sends frames between neighbors over NATS.
//
// Every node embeds a nats-server without a listener. [Hub.Accept] connects a neighbor's
// TLS connection to this server. At the other end, [Hub.Dial] uses nats.go. So there is
// one connection between two neighbors. NATS only transports frames: there is no
// JetStream and no routing.
//
// The package does not read, acknowledge or repeat frames, and does not dial. Package
// cluster/mesh does.
//
// # Guarantees
//
//  1. A frame arrives whole and once, or not at all. The frames of a link arrive in order.
//  2. The key of the TLS connection decides who sent a frame. [Hub.Accept] writes the
//     neighbor's identity into the CONNECT. The server then allows it only the subjects of
//     its own link.
//  3. Each call of Up is followed by one call of Down.
//  4. [Hub.Send] never waits. If the queue of a link is full, the link is closed.
//
// # Goroutines
//
// Each link has one goroutine that sends frames. An accepted link has two more that copy
// bytes. [Hub.Close] waits for all of them, except those that nats.go blocks. It resets
// their connections.
//
// # Formats
//
// The dialer publishes to e.<t> and subscribes to t.<t>, where <t> is the first 13
// characters of its node id. The payload of a message is one frame. The dialer begins with
// an empty payload; then the link is up at both ends.
//
// Signals go to the acceptor on s.<t>, and to the dialer on d.<t>. A dialer that reads them
// subscribes before its first message. An acceptor that does not read them refuses that
// subscription, and the link goes on.
package link
