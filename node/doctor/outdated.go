package doctor

import (
	"fmt"

	"github.com/erwik/erwik/internal/api"
)

// upgradeAdvice is the remedy for a node that is refused because of its release.
const upgradeAdvice = api.ReplaceOutdated + ". See  erwik help upgrading.md"

// outdatedFindings names the members below the minimum release, also those that are switched off or behind a stick.
func (n *Node) outdatedFindings() []api.Finding {
	outdated, err := n.Member.Outdated()
	if err != nil {
		return []api.Finding{advise(api.LevelAct, "upgrade", "read the releases of other nodes: "+err.Error(), "check the disk")}
	}
	var all []api.Finding
	for _, id := range outdated {
		text := fmt.Sprintf("%s %s, so it is refused, and gets no new pages, rules or bans", n.NameOf(id), api.RunsOutdated)
		all = append(all, advise(api.LevelAct, "upgrade", text, api.ReplaceOutdated+". If it is gone for good:  erwik network forget NODE --data DIR"))
	}
	return all
}
