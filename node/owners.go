package node

import (
	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/team/comment/mention"
)

// ownerNamed implements server.Owner, so that a table of a user's pages has those of their My work. Visitors and external
// users get only the spelling, or else a table would tell them who has which name and is in which group.
func (n *Node) ownerNamed(reader authz.Principal, name string) (func(owners []string) bool, error) {
	if reader.IsExternal || !reader.Can(authz.Account) && !reader.Can(authz.Monitor) {
		return mention.OwnerNamed(name).IsAmong, nil
	}
	owner, err := mention.OwnerCalled(peopleOf(n), name)
	return owner.IsAmong, err
}
