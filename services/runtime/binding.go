package runtime

import (
	"bytes"
	"slices"
	"strings"

	"github.com/erwik/erwik/internal/state/record"
	"github.com/erwik/erwik/storage"
)

// deploymentTable reads the records of services. A record holds two decisions, which are folded apart: the versions
// are those of the winner, and the host of the volume is that of the last [deployment.Binding].
type deploymentTable struct{ *record.Table[deployment] }

func openDeployments(store *storage.Store) deploymentTable {
	return deploymentTable{record.Open[deployment](store, recordType)}
}

// Get is [record.Table.Get].
func (t deploymentTable) Get(service string) (record.Record[deployment], error) {
	stored, err := t.Table.Get(service)
	return withLastBinding(stored), err
}

// All is [record.Table.All].
func (t deploymentTable) All() (all []record.Record[deployment], err error) {
	err = t.Each(func(stored record.Record[deployment]) {
		if folded := withLastBinding(stored); !folded.Deleted {
			all = append(all, folded)
		}
	})
	slices.SortFunc(all, func(a, b record.Record[deployment]) int { return strings.Compare(a.Key, b.Key) })
	return all, err
}

func withLastBinding(r record.Record[deployment]) record.Record[deployment] {
	for _, other := range r.Concurrent {
		if other.Err == nil && other.Value.isBoundAfter(r.Value) {
			r.Value, r.Deleted = r.Value.withBindingOf(other.Value), false
		}
	}
	return r
}

// isBoundAfter orders concurrent rebinds by their hosts, so that no deployment tips the balance.
func (d deployment) isBoundAfter(other deployment) bool {
	if d.Binding != other.Binding || d.Binding == 0 {
		return d.Binding > other.Binding
	}
	return d.Home != nil && (other.Home == nil || bytes.Compare(d.Home.Node[:], other.Home.Node[:]) > 0)
}

// withBindingOf keeps the IDs of the versions, since every node must arrive at the same.
func (d deployment) withBindingOf(other deployment) deployment {
	if other.Home == nil { // the volume was deleted, so no version can use it
		return other
	}
	d.Home, d.Binding = other.Home, other.Binding
	d.Current, d.Previous = d.Current.withHome(d.Home), d.Previous.withHome(d.Home)
	return d
}

func (v *version) withHome(h *home) *version {
	if v == nil || v.Home == nil {
		return v
	}
	moved := *v
	moved.Home = h
	return &moved
}

// at returns a deployment after a rebind or a move.
func (d deployment) at(h *home) deployment {
	d.Home, d.Current, d.Previous = h, d.Current.at(h), d.Previous.at(h)
	return d
}

func (d deployment) isBoundTo(node storage.NodeID) bool { return d.Home != nil && d.Home.Node == node }

func (d deployment) usesVolume() bool { return d.Current != nil && d.Current.Home != nil }
