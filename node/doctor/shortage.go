package doctor

import (
	"slices"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/words"
)

const helpSmallNode = "/-/help/mesh#a-small-node"

// shortageFindings reports that this node has no room for all files, and whether another member has.
func (n *Node) shortageFindings(s *api.Shortage) []api.Finding {
	var whole, others []string
	short := n.Member.Topology().LackingRoom()
	nodes, reachable := n.Member.Topology().Nodes(), n.Member.Reachable()
	for _, id := range n.Member.CountedMembers() {
		switch {
		case id == n.Store.Node() || slices.Contains(short, id):
		case slices.Contains(reachable, id) && filesOf(id, nodes).other == api.FilesAll:
			whole = append(whole, n.NameOf(id))
		default:
			others = append(others, n.NameOf(id))
		}
	}
	return []api.Finding{
		explained(helpSmallNode, ownShortageFinding(s)),
		explained(helpSmallNode, wholeCopyFinding(whole, others)),
	}
}

func ownShortageFinding(s *api.Shortage) api.Finding {
	text := s.Describe() + "; readers get them through its neighbors"
	if s.StopsGit() {
		text += ", and it does not serve git"
	}
	needed := words.Size(uint64(max(s.Needed, 1<<20))) // less could read as 0.0 MiB
	if s.ByChoice {
		return advise(api.LevelNote, "files", text, "keep backups of a node that has all files. To hold them here, this node needs "+needed+" more")
	}
	return advise(api.LevelAct, "files", text,
		"give it "+needed+" more, and it fetches them by itself. If it is meant to be small, start it with  --file-space SIZE")
}

// wholeCopyFinding says whether one node could rebuild the wiki. whole names the reachable members that have all files,
// and others the rest of those that are not known to lack room.
func wholeCopyFinding(whole, others []string) api.Finding {
	switch {
	case len(whole) > 0:
		return api.Finding{Level: api.LevelOK, About: "files", Text: "these nodes have all files: " + listed(whole)}
	case len(others) > 0:
		return advise(api.LevelNote, "files", "no node that can be reached is known to have all files; these may have room for them: "+listed(others),
			"keep one of them running, and run  erwik doctor  there")
	}
	return advise(api.LevelAct, "files", "no member has room for all files, so no single node or backup could rebuild the wiki, and git may stand still",
		"give one node more room, or join a larger one. Remove no node before then")
}
