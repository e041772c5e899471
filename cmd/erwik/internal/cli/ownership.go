package cli

import "fmt"

// The references for [Env.PreserveOwner] are paths in a data directory whose owner is the user as whom the node runs:
// the key of a node that exists, or the directory itself for a node that is still to be made.
const (
	ExistingNode = "node.key"
	FutureNode   = "."
)

// PreserveOwner lets root run a command in the data directory data without locking the node's own user out. Call it
// before the store is opened, and call handOver after the store is closed. handOver gives the files that root has
// created meanwhile to the owner of reference, which is [ExistingNode] or [FutureNode]. If that fails, it only warns,
// because the command has done its work.
func (env *Env) PreserveOwner(data, reference string) (handOver func()) {
	restore := prepareHandOver(data, reference)
	return func() {
		if err := restore(); err != nil {
			fmt.Fprintf(env.Stderr, "erwik: files in %s may now belong to root: %v\n  Give them to the node's user with chown -R\n", data, err)
		}
	}
}
