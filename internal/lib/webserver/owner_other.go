//go:build !linux

package webserver

import "net/netip"

// ownerOf knows no owner outside Linux.
func ownerOf(_, _ netip.AddrPort) (uid int, isKnown bool) { return 0, false }
