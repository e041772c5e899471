// This file ranks the neighbors from which something could be fetched. Commits and files go by the same rules.

package routing

import (
	"cmp"
	"time"

	"github.com/erwik/erwik/internal/lib/bandwidth"
	"github.com/erwik/erwik/storage/format"
)

// What a link is taken to carry, in bytes a second, until a transfer has filled it.
const (
	// hopedRate is high, so that a long transfer tries each holder.
	hopedRate = 10 << 20
	thinRate  = 250
)

// Source is the link to a neighbor, as transfers see it.
type Source struct {
	Node      format.NodeID
	RoundTrip time.Duration // without queues
	In, Out   bandwidth.Rate
	Slow      bool // by its cost, which a long delay raises as much as a low rate
	OtherSite bool // both ends state sites, and not the same
	Testing   bool // Out is about to be known
	Tunnel    bool // it is no link, but a path through a neighbor that has no room for files
}

// Far reports whether the link leaves the site, or burdens a relay.
func (l Source) Far() bool { return l.Slow || l.OtherSite || l.Tunnel }

// Thin reports whether a handshake, or a few packets from the neighbor, would hold up pages.
func (l Source) Thin() bool { return l.Slow && !l.In.IsWide() }

// Time predicts how long it takes to fetch some bytes.
func (l Source) Time(bytes int64) time.Duration {
	rate := l.In
	switch {
	case rate.IsExact():
	case l.Thin():
		rate.Bytes = max(rate.Bytes, thinRate)
	default:
		rate.Bytes = max(rate.Bytes, hopedRate)
	}
	return l.RoundTrip + rate.Time(bytes)
}

// CompareSources orders two holders of some bytes each: one at the own site first, and then the quicker one.
func CompareSources(a Source, aBytes int64, b Source, bBytes int64) int {
	switch {
	case a.Far() == b.Far():
		return cmp.Compare(a.Time(aBytes), b.Time(bBytes))
	case a.Far():
		return 1
	}
	return -1
}
