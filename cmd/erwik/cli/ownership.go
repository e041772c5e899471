package cli

import "fmt"

// The references for [Env.PreserveOwner] are paths in a data directory whose owner is the user as whom the node runs:
// the key of a node that exists, or the directory itself for a node that is still to be made.
const (
	ExistingNode = "node.key"
	FutureNode   = "."
)

// PreserveOwner keeps a command that runs as root from leaving files in the data directory that the node's own user
// cannot open. Call it before opening the store, and call handOver after closing it. handOver changes the owner of the
// files that root has created in between to the owner of reference, a path within the directory ([ExistingNode] or
// [FutureNode]). A failure is only a warning, because the command has done its work.
func (env *Env) PreserveOwner(data, reference string) (handOver func()) {
	restore := prepareHandOver(data, reference)
	return func() {
		if err := restore(); err != nil {
			fmt.Fprintf(env.Stderr, "erwik: files in %s may now belong to root: %v\n  Give them to the node's user with chown -R\n", data, err)
		}
	}
}
