// Package cluster connects a node to the mesh. It joins, keeps links to neighbors,
// announces saves, and pulls missing commits.
//
// The deterministic core in cluster/mesh makes all decisions. This package gives it
// the time, the network and the disk. Saves never wait for the core or for other
// nodes.
//
// A [Node] owns the port, the links and the core. Three parts below cluster/internal do the
// rest: join, pull and files. Each declares what it needs of the node, and host.go provides it.
//
// Features add named streams with [Node.HandleStream] and [Node.OpenStream].
// Nodes refuse peers below the minimum release, or without an active capability (capabilities.go, announcements.go).
// Records (package internal/state/record) replicate as ordinary commits.
//
// # Guarantees
//
//  1. Both ends of a connection prove their keys by TLS 1.3, before any other data is
//     read. An unknown node can only send a join request.
//  2. A join needs a secret, which is never sent. Both ends prove that they know it, by
//     an HMAC over the TLS exporter. The dialer proves it first.
//  3. Commits from other nodes are verified by [storage.Store.Receive].
//  4. A file chunk is stored only if its hash is correct. An interrupted transfer
//     continues where it stopped, even after a restart.
//  5. State that the core wants to keep is durable before a dependent frame is sent.
//
// # Goroutines
//
// One goroutine, the loop, gives queued inputs and the time to the core. The queue
// keeps the order. New commits may exceed its limit, without their contents. Each dial,
// join and pull has its own goroutine; the core bounds their number. Each pull
// connection has a reader. One goroutine requests the pieces of files, and each piece in
// flight has its own. [Node.Close] waits for all of them.
//
// # Formats
//
// All protocols share one port. ALPN selects erwik-link (package events/link),
// erwik-join, erwik-back (dialback.go), or a protocol of streams (stream.go): erwik-pull,
// erwik-file, erwik-call, erwik-quorum and erwik-tunnel. A connection without TLS is HTTP.
// All integers are big endian.
//
// A frame on erwik-pull is a length (4 bytes, at most 2 MiB + 64 KiB), a type (1
// byte), the pull's number (8 bytes) and a body. Both ends may send requests.
//
//	1 request   flags (1: no deltas), then for each span: log (40), after, up to (8 each)
//	2 data      0 raw or 1 zstd, then records
//	3 end       0 complete or 1 failed, then a text
//	4 cancel    nothing; no more data is sent
//	5 locate    commit hashes (20 each, at most 64); answered by end, with spans
//	            (log 40, 0, sequence 8) instead of a text for those that are held
//	6 stories   commit hashes (20 each, at most 16); answered by end, with JSON: the route
//	            of each to the neighbor, in the form of commits/{hash}
//	8 heads     git path; answered by end: 0, then nothing or: how many heads (1),
//	            0 raw or 1 zstd, records: the heads, then commits that they follow
//	9 call back a key (16): the neighbor can't dial the receiver, which opens an erwik-call
//	            connection to it
//	7 piece     file chunk (32), offset (4), length (4, at most 256 KiB); answered
//	            by end: 0, size of the chunk (4), the bytes; or 2, it is not here
//
// Connections of erwik-file have only frame 7. On thin links, erwik-pull carries the
// pieces.
//
// A record is: commit hash (20), length of the log entry (uvarint), log entry,
// then the content: 0, length, bytes; or 1, index of a parent, length of the
// common start, length of the common end, length, the bytes between. Content is
// a delta against a parent that comes before it, or that the receiver has.
//
// On erwik-join both sides send JSON objects after a length (4 bytes, at most
// 1 MiB). docs/internals/protocol.md has their order and fields.
//
// A token is "erw1.<node id>.<26 characters of secret>".
package cluster
