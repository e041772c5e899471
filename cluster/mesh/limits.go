package mesh

import (
	"time"

	"github.com/erwik/erwik/events"
)

// The limits of what a core holds and reads.
const (
	MaxNodes        = events.MaxNodes
	MaxLogs         = 1 << 16
	MaxFrame        = 64 << 10
	MaxContent      = 1 << 10 // bytes of a commit that travels inside its notice
	MaxRanges       = 64      // of one pull
	MaxPulls        = 32      // open at once
	MaxIntroduction = 16      // records that a stranger may show
	MaxStories      = 10_000  // commits whose way is remembered

	testSize  = 4 << 10 // bytes of padding in a frame that tests a link
	speedSize = 8 << 10 // bytes of a pull that shows the speed of a link
	maxQueue  = 4096    // items of a kind that wait on one link
	maxChecks = 4000    // signatures of one neighbor that are checked in a second
	maxBytes  = 8 << 20
	maxUnseen = 16 // nodes with one sponsor to which no path has led yet
	maxFaults = 8  // of one neighbor in a minute, before an alarm names it

	maxTraces        = 128 // commits whose notices and sources are remembered
	maxTracedNotices = 64  // of one commit
	maxTracedSources = 8   // of one pull
)

// The times of the mesh.
const (
	TickEvery = 50 * time.Millisecond

	beatEvery = 4 * time.Second // between heartbeats
	beatSlow  = 30 * time.Second
	silence   = 3 // heartbeats without a word end a link

	deadAfter     = 3 * time.Second
	deadAfterSlow = time.Minute

	signEvery  = time.Second // between two records of a node
	signCalm   = 10 * time.Second
	signCosts  = time.Minute // the same if only costs have changed
	gatherTime = 100 * time.Millisecond

	pullTime     = 2 * time.Second // without progress: ask the next best, too
	pullTimeSlow = time.Minute
	dialTime     = time.Minute
	maxDialTime  = 4 * dialTime    // with both handshakes
	dialMost     = 8 * time.Second // between two tries
)
