// Package capability writes the records that activate a capability on all nodes, for ever. Package cluster obeys them:
// it refuses each node that lacks an active capability.
//
// All that the minimum release can do is on without a record. The records that remain are two switches, the one
// that makes nodes of the minimum release refuse older ones, and that of the mesh version.
package capability

import (
	"context"
	"errors"
	"log/slog"
	"time"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/task"
	"github.com/erwik/erwik/internal/state/record"
	"github.com/erwik/erwik/storage"
)

// The capabilities that serve as switches. Every node has them.
const (
	Sharing    = "sharing"     // gateways charge prices, and nodes follow policies
	LargeFiles = "large-files" // synced folders bring files above 64 MiB
)

// Mesh is the part of [cluster.Node] that obeys the records.
type Mesh interface {
	IsActive(capability string) bool
	// Lacking returns the members that are not known to have a capability.
	Lacking(capability string) ([]storage.NodeID, error)
	NameOf(node storage.NodeID) string
	// HasOtherVersion reports whether a member is known to run another version of erwik.
	HasOtherVersion() bool
	// ListChanged returns a channel that is closed when HasOtherVersion may have another result.
	ListChanged() <-chan struct{}
}

// retryAfter is long, because the usual cause of a failure is a full disk.
const retryAfter = 10 * time.Second

// Activations is safe for concurrent use.
type Activations struct {
	mesh    Mesh
	records *record.Table[struct{}] // by capability
	running *task.Group
}

// Open starts to follow the mesh, until Close.
func Open(store *storage.Store, mesh Mesh, log *slog.Logger) *Activations {
	a := &Activations{mesh: mesh, records: record.Open[struct{}](store, api.CapabilityRecords), running: task.NewGroup(context.Background())}
	loop := task.Loop{What: "tell other releases the minimum", Logger: log, Retry: retryAfter, Wake: task.On(mesh.ListChanged)}
	loop.Start(a.running, a.activateMinimum)
	return a
}

// Close must be called before the mesh and the store are closed.
func (a *Activations) Close() error { return errors.Join(a.running.Close(), a.records.Close()) }

// activateMinimum keeps nodes of the minimum release from passing commits on to older ones, which would misread them.
// They refuse those only once they have this record. A mesh of one version does not need it, and a node without other
// members must not write it: a join would take it for a history.
func (a *Activations) activateMinimum(ctx context.Context) error {
	stored, err := a.records.Get(api.MinimumCapability)
	if err != nil || !stored.Deleted || !a.mesh.HasOtherVersion() {
		return err
	}
	return a.records.Put(ctx, api.MinimumCapability, struct{}{})
}

// Active reports whether any member has activated a capability.
func (a *Activations) Active(capability string) bool { return a.mesh.IsActive(capability) }

// Activate makes a capability active on all nodes, for ever.
func (a *Activations) Activate(ctx context.Context, capability string) error {
	stored, err := a.records.Get(capability)
	if err != nil || !stored.Deleted {
		return err
	}
	return a.records.Put(ctx, capability, struct{}{})
}
