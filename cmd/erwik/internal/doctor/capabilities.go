package doctor

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/erwik/erwik/internal/api"
)

// capabilityFindings names the nodes that hold capabilities back, or are refused for lack of one.
func (n *Node) capabilityFindings() (all []api.Finding) {
	type group struct {
		nodes    string
		required bool
	}
	var order []group
	lacked := map[group][]string{}
	required := n.Member.Required()
	for _, name := range slices.Compact(slices.Sorted(slices.Values(slices.Concat(n.Supported, required)))) {
		lacking, err := n.Lacking(name)
		if err != nil {
			return append(all, advise(api.LevelNote, "upgrade", err.Error(), "check the disk"))
		}
		if len(lacking) == 0 {
			continue
		}
		g := group{strings.Join(lacking, ", "), slices.Contains(required, name)}
		if lacked[g] == nil {
			order = append(order, g)
		}
		lacked[g] = append(lacked[g], strconv.Quote(name))
	}
	const do = "upgrade and start them, or remove them with  erwik network forget NODE --data DIR"
	for _, g := range order {
		level, text := api.LevelNote, "the mesh could use %s, but these nodes have not announced that, and hold it back: %s"
		if g.required {
			level, text = api.LevelAct, "the mesh uses %s, and refuses nodes without it: %s"
		}
		all = append(all, advise(level, "upgrade", fmt.Sprintf(text, strings.Join(lacked[g], ", "), g.nodes), do))
	}
	return all
}
