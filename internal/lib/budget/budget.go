// Package budget divides the memory of a node. Each cache and each queue that outsiders can fill takes its limit
// from here, and the soft limit of the process is their sum. So they can all be full at once without making the
// garbage collector run all the time. All sizes are in bytes.
package budget

const mib = 1 << 20

// The budgets of every node.
const (
	RequestBodies  = 96 * mib // of requests whose responses have not begun
	Responses      = 96 * mib // that clients have not yet read
	RenderedPages  = 32 * mib
	WholeViews     = 2 * RenderedPages // besides the rendered pages in them
	MergedPages    = 20 * mib
	PageNames      = 16 * mib // which pages each name has held
	Menus          = 4 * mib
	GitObjects     = 12 * mib
	GitDeltas      = 8 * mib
	DatabaseBlocks = 16 * mib
	Heads          = 2 * mib
	WaitingCommits = 32 * mib // for a parent
	InlineCommits  = 4 * mib  // that arrived in notices
	PulledCommits  = 72 * mib // that a long pull collects
	SentCommits    = 48 * mib // that are read ahead for long pulls
	FilePieces     = 16 * mib // that are requested from neighbors, and not stored yet
	PassingFiles   = 32 * mib // chunks that readers want, and the disk has no room for
	SentPages      = 16 * mib // that a client of WebDAV has just saved, as it has sent them
	DeadProperties = 4 * mib  // that those clients have set
	FileOutlines   = 4 * mib  // the sizes and dates that they have listed
	CachedValues   = 64 * mib // of buckets

	// rest is for what has no limit of its own: stacks, the catalog, records.
	rest = 32 * mib

	node = RequestBodies + Responses + RenderedPages + WholeViews + MergedPages + Menus + GitObjects + GitDeltas +
		DatabaseBlocks + Heads + WaitingCommits + InlineCommits + PulledCommits + SentCommits +
		FilePieces + PassingFiles + SentPages + DeadProperties + FileOutlines + CachedValues + PageNames + rest
)

// The further budgets of a node that runs a broker.
const (
	NATSClients = 128 * mib // messages that they have not yet read
	// Mailboxes is the budget of each of three queues: for subscribers over HTTP, for flows, and for the disk.
	Mailboxes = 64 * mib

	broker = NATSClients + 3*Mailboxes
)

// Process returns the soft memory limit of a node.
func Process(withBroker bool) int64 {
	if withBroker {
		return node + broker
	}
	return node
}
