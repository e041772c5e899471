package runtime

import (
	"context"
	"errors"
	"log/slog"
	"slices"
	"strings"
	"time"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/i18n"
	"github.com/erwik/erwik/internal/lib/task"
	"github.com/erwik/erwik/internal/state/capability"
	"github.com/erwik/erwik/services/runtime/placement"
	"github.com/erwik/erwik/storage"
)

// extension is a set of settings that an older release would ignore.
type extension struct {
	capability string
	bornOp     string // asks a node whether a release with the capability has created it; empty after 0.5.0
	used       func(*version) []string
}

func appsExtension() extension {
	return extension{capability.Apps, opBorn, (*version).appSettings}
}

func mountsExtension() extension {
	return extension{capability.Mounts, opBornWithMounts, (*version).mountSettings}
}

func volumesExtension() extension {
	return extension{capability: capability.Volumes, used: func(v *version) []string {
		return namesOfUsed([]setting{{"real folders as its mounts", v.OnVolume}})
	}}
}

func extensions() []extension {
	return []extension{appsExtension(), mountsExtension(), h2cExtension(), volumesExtension(), layoutsExtension()}
}

// bornState names a stored value: the node's store was empty when a release with the capability opened it.
func (e extension) bornState() string { return "runtime/born-with-" + e.capability }

// founderTime bounds the question to the founder of the mesh.
const founderTime = 5 * time.Second

// NoteBirth must be called when a store has just been opened.
func NoteBirth(store *storage.Store) error {
	if store.LastArrival() > 0 || store.DiskFull() {
		return nil
	}
	born := func(e extension) storage.State { return storage.State{Name: e.bornState(), Value: []byte("1")} }
	return store.PutState(born(appsExtension()), born(mountsExtension()))
}

// capabilityGate guards the first use of each extension, since that use ends rollback.
type capabilityGate struct {
	store         *storage.Store
	capabilities  capability.Gate
	log           *slog.Logger
	isBornCapable func(ctx context.Context, node storage.NodeID, e extension) bool // asks that node
}

// bornCapable reports whether a release with the capability has created this node.
func (g capabilityGate) bornCapable(e extension) (bool, error) {
	stored, err := g.store.ReadState(e.bornState())
	return len(stored) > 0, err
}

// foundedCapable reports whether a release with the capability has created the wiki. In doubt, it has not.
func (g capabilityGate) foundedCapable(ctx context.Context, e extension) bool {
	ctx, cancel := context.WithTimeout(ctx, founderTime)
	defer cancel()
	founder := g.store.Node()
	for _, member := range append(g.store.Members(), g.store.Sponsors()...) { // the founder may be banned
		if g.store.Distance(member) < g.store.Distance(founder) {
			founder = member
		}
	}
	return g.isBornCapable(ctx, founder, e)
}

// setting is something that a version may use.
type setting struct {
	name string
	used bool
}

func namesOfUsed(all []setting) (names []string) {
	for _, s := range all {
		if s.used {
			names = append(names, s.name)
		}
	}
	return names
}

// appSettings names what a version has that needs [capability.Apps].
func (v *version) appSettings() []string {
	s := &v.Spec
	return namesOfUsed([]setting{
		{"--build", s.Build != ""},
		{"a detected build or start", s.Build == "" && v.Plan.Extended()},
		{"async, export or web APIs in a script", v.Plan.Web},
		{"--allow-host", len(s.AllowHosts) > 0},
		{"--host", len(s.Hosts) > 0},
		{"--spend", s.Spend != nil},
		{"--volume", s.Volume},
		{"--schedule", s.Schedule != ""},
		{"--grace", s.grace() != duration(api.DefaultGrace)},
	})
}

// mountSettings names what a version has that needs [capability.Mounts].
func (v *version) mountSettings() []string {
	return namesOfUsed([]setting{
		{"--mount", len(v.Spec.Mounts) > 0},
		{"--schedule-path", v.Spec.SchedulePath != ""},
		{"the expansion of $DATA_DIR or $PORT in --env", v.Expand},
		{"the release step", v.ReleaseID != ""},
	})
}

// admit refuses a version with flags that the mesh cannot use yet. What an older release deploys is never refused:
// it then runs as it did there, with a warning.
func (g capabilityGate) admit(ctx context.Context, v *version, confirmed bool, report progress) error {
	if err := g.mayActivate(ctx, h2cExtension(), v, confirmed); err != nil {
		return err
	}
	err := g.mayActivate(ctx, mountsExtension(), v, confirmed)
	refusal, refused := errors.AsType[*api.Error](err)
	if refused && len(v.Spec.Mounts) == 0 && v.Spec.SchedulePath == "" {
		report.printf("warning: this version runs without %s; %s", refusal.Detail, refusal.Next)
		v.Expand, v.ReleaseID = false, ""
	} else if err != nil {
		return err
	}
	if err := g.mayActivate(ctx, appsExtension(), v, confirmed); err != nil {
		return err
	}
	err = g.mayActivate(ctx, volumesExtension(), v, confirmed)
	if refusal, refused := errors.AsType[*api.Error](err); refused {
		report.printf("warning: a mount that the program deletes comes back, because this version runs without %s; %s", refusal.Detail, refusal.Next)
		v.OnVolume = false
	} else if err != nil {
		return err
	}
	return g.admitLayout(ctx, v, confirmed, report)
}

// mayActivate is [capability.Check] for a version, and names its settings in a refusal. It also spares the wikis of
// releases 0.4.0 and 0.5.0 the question, as those releases did, because their scripts have no --yes.
func (g capabilityGate) mayActivate(ctx context.Context, e extension, v *version, confirmed bool) error {
	if !e.isUsedBy(v) {
		return nil
	}
	g.awaitAnnouncements(ctx, e)
	err := capability.Check(g.capabilities, e.capability, confirmed)
	refusal, refused := errors.AsType[*api.Error](err)
	if !refused {
		return err
	}
	if refusal.Code == capability.Unconfirmed {
		if e.bornOp != "" && g.foundedCapable(ctx, e) {
			return nil
		}
		refusal.Next = i18n.Phrase("to go ahead, deploy with --yes, or add confirm=true to the query")
	}
	refusal.Detail = i18n.Format("%s: %s", strings.Join(e.used(v), " and "), refusal.Detail)
	return refusal
}

// awaitAnnouncements allows for a member that has just joined, and has not yet said what it supports.
func (g capabilityGate) awaitAnnouncements(ctx context.Context, e extension) {
	ctx, cancel := context.WithTimeout(ctx, placement.Period)
	defer cancel()
	for g.capabilities.IsBornWith(e.capability) && capability.Check(g.capabilities, e.capability, true) != nil && task.Sleep(ctx, 50*time.Millisecond) {
	}
}

// activate precedes the record of a version that admit has allowed.
func (g capabilityGate) activate(ctx context.Context, v *version, report progress) error {
	ctx = capability.WithWarning(ctx, func(warning string) { report("warning: " + warning) })
	for _, e := range extensions() {
		if !e.isUsedBy(v) {
			continue
		}
		if err := g.capabilities.Activate(ctx, e.capability, true); err != nil {
			return err
		}
	}
	return nil
}

func (e extension) isUsedBy(v *version) bool { return len(e.used(v)) > 0 }

// shutOutOlder keeps older releases from opening a store with deployments that they would misread.
func (g capabilityGate) shutOutOlder(all map[string]deployment) {
	var versions []*version
	for _, d := range all {
		versions = append(versions, d.versions()...)
	}
	for _, e := range extensions() {
		if !slices.ContainsFunc(versions, e.isUsedBy) {
			continue
		}
		if err := g.capabilities.Enforce(e.capability); err != nil {
			g.log.Error("raise the format of the data directory", "err", err)
		}
	}
}
