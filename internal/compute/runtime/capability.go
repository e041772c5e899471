package runtime

import (
	"context"
	"fmt"
	"log/slog"
	"net/http"
	"strings"
	"time"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/route"
	"github.com/erwik/erwik/storage"
)

// Capability says that a node obeys the settings that release f1db717 would drop without a word; see
// [version.newSettings].
const Capability = "apps"

// Capabilities is the part of [capability.Tracker] that the runtime uses.
type Capabilities interface {
	Lacking(capability string) (lacking, unheard []string, err error)
	Active(capability string) bool
	Activate(ctx context.Context, capability string) error
}

// bornState names a stored value: the node's store was empty when a release with the capability opened it.
const bornState = "runtime/born-with-apps"

// founderTime bounds the question to the founder of the mesh.
const founderTime = 5 * time.Second

// NoteBirth must be called when a store has just been opened.
func NoteBirth(store *storage.Store) error {
	if store.LastArrival() > 0 || store.DiskFull() {
		return nil
	}
	return store.PutState(storage.State{Name: bornState, Value: []byte("1")})
}

// capabilityGate guards the first use of the settings that need [Capability], since that use ends rollback.
type capabilityGate struct {
	store         *storage.Store
	capabilities  Capabilities
	log           *slog.Logger
	isBornCapable func(ctx context.Context, node storage.NodeID) bool // asks that node
}

// bornCapable reports whether a release with the capability has created this node.
func (g capabilityGate) bornCapable() (bool, error) {
	stored, err := g.store.ReadState(bornState)
	return len(stored) > 0, err
}

// foundedCapable reports whether a release with the capability has created the wiki. In doubt, it has not.
func (g capabilityGate) foundedCapable(ctx context.Context) bool {
	ctx, cancel := context.WithTimeout(ctx, founderTime)
	defer cancel()
	founder := g.store.Node()
	for _, member := range g.store.Members() {
		if g.store.Distance(member) < g.store.Distance(founder) {
			founder = member
		}
	}
	return g.isBornCapable(ctx, founder)
}

// newSettings names what a version has that needs the capability.
func (v *version) newSettings() (names []string) {
	s := &v.Spec
	for _, setting := range []struct {
		name string
		used bool
	}{
		{"--build", s.Build != ""},
		{"a detected build or start", s.Build == "" && v.Plan.Extended()},
		{"async, export or web APIs in a script", v.Plan.Web},
		{"--allow-host", len(s.AllowHosts) > 0},
		{"--host", len(s.Hosts) > 0},
		{"--spend", s.Spend != nil},
		{"--volume", s.Volume},
		{"--schedule", s.Schedule != ""},
		{"--grace", s.grace() != duration(api.DefaultGrace)},
	} {
		if setting.used {
			names = append(names, setting.name)
		}
	}
	return names
}

// mayActivate refuses the first version that needs the capability, unless all members have that, and nobody is
// surprised that it ends rollback.
func (g capabilityGate) mayActivate(ctx context.Context, v *version, confirmed bool) error {
	settings := strings.Join(v.newSettings(), " and ")
	if settings == "" || g.capabilities.Active(Capability) {
		return nil
	}
	lacking, unheard, err := g.capabilities.Lacking(Capability)
	switch {
	case err != nil:
		return err
	case len(lacking) > 0:
		return route.Refuse(http.StatusConflict, "held_back", "upgrade, forget or ban them",
			"these nodes would ignore %s: %s", settings, strings.Join(lacking, ", "))
	case len(unheard) > 0:
		return route.Refuse(http.StatusConflict, "held_back", "start, forget or ban them",
			"this node has not heard what these nodes support: %s", strings.Join(unheard, ", "))
	case !confirmed && !g.foundedCapable(ctx):
		return route.Refuse(http.StatusConflict, "confirm", "to go ahead, deploy with --yes, or add confirm=true to the query",
			"after the first use of %s, release f1db717 can neither link to this mesh nor open its data directories and backups", settings)
	}
	return nil
}

// activate precedes the record of a version that mayActivate has allowed.
func (g capabilityGate) activate(ctx context.Context, v *version) error {
	if len(v.newSettings()) == 0 {
		return nil
	}
	if err := g.capabilities.Activate(ctx, Capability); err != nil {
		return fmt.Errorf("activate the capability %w", err)
	}
	return g.store.MarkExtended()
}

// shutOutOlder keeps older releases from opening a store with deployments that they would misread.
func (g capabilityGate) shutOutOlder(all map[string]deployment) {
	for _, d := range all {
		for _, v := range d.versions() {
			if len(v.newSettings()) == 0 {
				continue
			}
			if err := g.store.MarkExtended(); err != nil {
				g.log.Error("raise the format of the data directory", "err", err)
			}
			return
		}
	}
}
