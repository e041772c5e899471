//go:build !linux

package cluster

import "net"

// progressLooks is 1, because a deadline on Windows cancels a write that may be on its way.
const progressLooks = 1

// limitUnsent leaves the send buffer to the system, which fits it to the path unless a program sets its size.
// Windows has no TCP_NOTSENT_LOWAT. On macOS it wakes the writer later, so a slow reader would seem stalled.
func limitUnsent(net.Conn, int) {}

// acknowledgedBytes is unknown here, so only the bytes that the system takes count as progress.
func acknowledgedBytes(net.Conn) uint64 { return 0 }
