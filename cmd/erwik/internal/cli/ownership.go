package cli

import "fmt"

// These paths in a data directory belong to the user as whom its node runs.
const (
	ExistingNode = "node.key"
	FutureNode   = "."
)

// PreserveOwner is [prepareHandOver], with a warning in place of an error: the command itself has done its work.
// Call the result after the store is closed.
func (env *Env) PreserveOwner(data, reference string) (handOver func()) {
	restore := prepareHandOver(data, reference)
	return func() {
		if err := restore(); err != nil {
			fmt.Fprintf(env.Stderr, "erwik: files in %s may now belong to root: %v\n  Give them to the node's user with chown -R\n", data, err)
		}
	}
}
