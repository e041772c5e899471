package doctor

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/erwik/erwik/internal/api"
)

// capabilityFindings names the nodes that hold capabilities back, or are refused for lack of one. A node that was not
// heard from is not said to lack any.
func (n *Node) capabilityFindings() (all []api.Finding) {
	type group struct {
		nodes    string
		required bool
	}
	var order []group
	lacked := map[group][]string{}
	var waitingFor, waiting []string
	required := n.Member.Required()
	for _, name := range slices.Compact(slices.Sorted(slices.Values(slices.Concat(n.Supported, required)))) {
		lacking, unheard, err := n.Lacking(name)
		if err != nil {
			return append(all, advise(api.LevelNote, "upgrade", err.Error(), "check the disk"))
		}
		if len(unheard) > 0 && !slices.Contains(required, name) {
			waitingFor, waiting = unheard, append(waiting, strconv.Quote(name))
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
	if len(waiting) > 0 {
		text := fmt.Sprintf("this node has not heard what these nodes support: %s. Until it has, it cannot be the first to use %s",
			strings.Join(waitingFor, ", "), strings.Join(waiting, ", "))
		all = append(all, advise(api.LevelNote, "capabilities", text, "start them, or remove them with  erwik network forget NODE --data DIR"))
	}
	return all
}
