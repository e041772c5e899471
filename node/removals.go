package node

import (
	"context"
	"time"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/state/record"
	"github.com/erwik/erwik/node/doctor"
)

// removals gives the mesh its records of forgotten nodes, each under the ID of its node.
type removals struct{ table *record.Table[api.Removal] }

func (n *Node) openRemovals() removals {
	table := record.Open[api.Removal](n.store, "forgotten-node")
	n.onClose(table.Close)
	n.removals = removals{table}
	return n.removals
}

// membersPart reports forgotten nodes that have returned, and members that a newcomer has brought along.
func (n *Node) membersPart() part {
	returns := doctor.Returns{Store: n.store, Removals: n.removals.All, Members: n.member.CountedMembers, NameOf: n.describedName}
	return part{
		name:      "members",
		stores:    []stored{inDatabase(ofThisNode, "returned/", "united/")},
		noContent: "times",
		check: func(context.Context) {
			if err := returns.Note(time.Now()); err != nil {
				n.log.Warn("store that a forgotten node has returned", "err", err)
			}
		},
		findings: func() []api.Finding {
			return append(returns.Findings(time.Now()), doctor.BroughtFindings(n.store, n.describedName, time.Now())...)
		},
	}
}

func (r removals) Put(ctx context.Context, removal api.Removal) error {
	return r.table.Put(ctx, removal.Node.String(), removal)
}

// All includes concurrent versions, because two sites may have seen different signs of life.
func (r removals) All() (all []api.Removal, err error) {
	records, err := r.table.All()
	for _, found := range records {
		for _, v := range found.Versions() {
			if !v.Deleted && v.Err == nil {
				all = append(all, v.Value)
			}
		}
	}
	return all, err
}

func (r removals) Changed() <-chan struct{} { return r.table.Changed() }
