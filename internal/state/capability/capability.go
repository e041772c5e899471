// Package capability lets a mesh take up a feature that older nodes would misread. A capability can be
// activated once every member that is not banned or forgotten has announced it. Activation is permanent
// and replicated: from then on, nodes without the capability are refused.
package capability

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/task"
	"github.com/erwik/erwik/internal/state/record"
	"github.com/erwik/erwik/storage"
)

// Mesh is the part of [cluster.Node] that announces and enforces capabilities.
type Mesh interface {
	Announcements() map[storage.NodeID][]string
	// ListChanged returns a channel that is closed when Announcements may have other results.
	ListChanged() <-chan struct{}
	CountedMembers() []storage.NodeID
	// NameOf returns a name that no other node has.
	NameOf(storage.NodeID) string
	Require(capability string) error
	Required() []string
}

const (
	statePrefix = api.AnnouncementState
	retryAfter  = time.Second
)

// Tracker knows what each member supports, and what is active. It is safe for concurrent use.
type Tracker struct {
	store       *storage.Store
	mesh        Mesh
	activations *record.Table[struct{}] // by capability
	running     *task.Group
	enforced    sync.Map // the capabilities for which Enforce has succeeded

	mu        sync.Mutex
	announced map[string][]string // by state name
}

// Open starts to follow the mesh, until Close.
func Open(store *storage.Store, mesh Mesh, log *slog.Logger) (*Tracker, error) {
	stored, err := store.ReadState(statePrefix)
	if err != nil {
		return nil, fmt.Errorf("read capabilities: %w", err)
	}
	t := &Tracker{
		store: store, mesh: mesh, activations: record.Open[struct{}](store, "capability"),
		running: task.NewGroup(context.Background()), announced: map[string][]string{},
	}
	for _, s := range stored {
		t.announced[s.Name] = strings.Fields(string(s.Value))
	}
	loop := task.Loop{
		What: "track capabilities", Logger: log, Retry: retryAfter, Wake: task.On(mesh.ListChanged, t.activations.Changed),
	}
	loop.Start(t.running, func(context.Context) error { return errors.Join(t.noteAnnouncements(), t.enforceAll()) })
	return t, nil
}

// Close must be called before the mesh and the store are closed. It enforces what has arrived in the last moment,
// as from a stick while the node is stopped.
func (t *Tracker) Close() error {
	return errors.Join(t.running.Close(), t.enforceAll(), t.activations.Close())
}

// noteAnnouncements stores what the reachable and the carried nodes announce, so that it still counts while they sleep.
func (t *Tracker) noteAnnouncements() error {
	t.mu.Lock()
	defer t.mu.Unlock()
	for id, now := range t.mesh.Announcements() {
		name := statePrefix + id.String()
		if before, heard := t.announced[name]; heard && slices.Equal(before, now) {
			continue
		}
		value := strings.Join(now, " ") + " " // never empty, which would read as "not heard from"
		if err := t.store.PutState(storage.State{Name: name, Value: []byte(value)}); err != nil {
			return err
		}
		t.announced[name] = now
	}
	return nil
}

// enforceAll enforces what any member has activated. No later ban takes that back.
func (t *Tracker) enforceAll() error {
	all, err := t.activations.All()
	for _, r := range all {
		err = errors.Join(err, t.Enforce(r.Key))
	}
	return err
}

// Lacking returns the sorted names of the members that hold a capability back: those whose last announcement lacks it,
// and those from which this node has not heard one.
func (t *Tracker) Lacking(capability string) (lacking, unheard []string, err error) {
	return t.lackingExcept(capability, nil)
}

func (t *Tracker) lackingExcept(capability string, excepted []storage.NodeID) (lacking, unheard []string, err error) {
	if err := t.noteAnnouncements(); err != nil {
		return nil, nil, fmt.Errorf("store capabilities: %w", err)
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	for _, id := range t.mesh.CountedMembers() {
		announced, heard := t.announced[statePrefix+id.String()]
		switch {
		case slices.Contains(excepted, id):
		case !heard:
			unheard = append(unheard, t.mesh.NameOf(id))
		case !slices.Contains(announced, capability):
			lacking = append(lacking, t.mesh.NameOf(id))
		}
	}
	slices.Sort(lacking)
	slices.Sort(unheard)
	return lacking, unheard, nil
}

// Active reports whether a feature may use what older nodes would misread.
func (t *Tracker) Active(capability string) bool {
	return slices.Contains(t.mesh.Required(), capability)
}
