package node

import (
	"encoding/json"
	"slices"
	"time"

	"github.com/erwik/erwik/access/directory"
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/storage"
)

// This file answers the mesh's questions about strangers: nodes with the shared secret that have begun a wiki of their
// own, mostly after losing their disks.

// HasAccounts keeps a wiki with accounts from taking a sponsor that it has not asked for.
func (greeter) HasAccounts(greeting json.RawMessage) bool { return directory.HasAccounts(greeting) }

// BringsAccounts keeps the admins of a stranger out.
func (greeter) BringsAccounts(stranger, member json.RawMessage) bool {
	return directory.BringsAccounts(stranger, member)
}

// KeptOut notes for doctor whether an address of --join leads to a stranger with accounts.
func (g greeter) KeptOut(address string, out bool) { g.strangers.KeptOut(address, out) }

// United notes for doctor that strangers have joined with their pages.
func (g greeter) United(strangers []storage.NodeID) {
	if err := g.strangers.United(g.store, strangers, time.Now()); err != nil {
		g.log.Warn("store which nodes have joined with pages of their own", "err", err)
	}
}

func (n *Node) joinFindings() []api.Finding {
	return slices.Concat(n.restore.findings(), n.strangers.Findings(n.store, time.Now()))
}
