package doctor

import (
	"fmt"
	"slices"
	"strings"

	"github.com/erwik/erwik/internal/api"
)

// capabilityFindings names the nodes that hold a capability back, or are refused for lack of one.
func (n *Node) capabilityFindings() (all []api.Finding) {
	required := n.Member.Required()
	for _, name := range slices.Compact(slices.Sorted(slices.Values(slices.Concat(n.Supported, required)))) {
		lacking, err := n.Lacking(name)
		nodes, do := strings.Join(lacking, ", "), "upgrade and start them, or remove them with  erwik network forget NODE --data DIR"
		switch {
		case err != nil:
			return append(all, advise(api.LevelNote, "upgrade", err.Error(), "check the disk"))
		case len(lacking) == 0:
		case slices.Contains(required, name):
			all = append(all, advise(api.LevelAct, "upgrade", fmt.Sprintf("the mesh uses %q, and refuses nodes without it: %s", name, nodes), do))
		default:
			all = append(all, advise(api.LevelNote, "upgrade", fmt.Sprintf("these nodes have not announced %q, and hold it back: %s", name, nodes), do))
		}
	}
	return all
}
