package node

// stored is something that a part keeps on this node's disk, and what the wipe of that disk means for it.
type stored struct {
	entries []string // files and folders of the data directory
	states  []string // how the names of values in the database begin; see [storage.State]
	// why says why its loss is no reason to keep the machine, or is askedByPart.
	why string
}

// The usual values of stored.why.
const (
	askedByPart  = "part.leaving answers for it"
	askedByLeave = "package leave asks other nodes for it"
	derived      = "each node derives its own"
	ofThisNode   = "only this node needs it"
)

func inDirectory(why string, entries ...string) stored { return stored{entries: entries, why: why} }

func inDatabase(why string, states ...string) stored { return stored{states: states, why: why} }
