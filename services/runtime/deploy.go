package runtime

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"
	"time"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/i18n"
	"github.com/erwik/erwik/internal/lib/task"
	"github.com/erwik/erwik/internal/state/record"
	"github.com/erwik/erwik/services/runtime/driver"
	"github.com/erwik/erwik/services/runtime/placement"
)

var errBusy = errors.New("this node is already deploying the service; try again when that has ended")

// order asks for a new version.
type order struct {
	spec      spec
	actor     string   // names who has asked for it; empty for the node itself
	path      string   // of an upload
	projects  []string // the IDs of an upload from a git checkout
	again     bool     // it keeps the source of the current version
	polled    bool     // a new commit has caused it
	confirmed bool     // by --yes, which accepts the risks that a deployment warns of
}

// deploy makes a new version of old, which is zero for a new service, and returns when that is healthy.
func (r *Runtime) deploy(ctx context.Context, old deployment, o order, report progress) (_ *version, err error) {
	s := o.spec
	release, ok := r.claim("deploy " + s.Name)
	if !ok {
		return nil, errBusy
	}
	defer release()
	v := &version{Number: 1, Origin: r.self, Spec: s, Path: o.path, Projects: o.projects}
	var hint string
	if o.again {
		hint, err = r.sources.keepSource(ctx, v, old.Current, report)
	} else {
		hint, err = r.sources.readSource(ctx, v, old.Current, report)
	}
	if err != nil {
		return nil, err
	}
	chooseAgain := v.takeLayoutFlag(old, report)
	if old.Current != nil {
		reportChanges(old.Current, v, report)
	}
	defer func() {
		if _, refused := err.(*api.Error); err == nil || refused {
			return
		}
		r.warnOfKeptAllow(&s, report)
		if hint != "" {
			err = fmt.Errorf("%w\n  %s", err, hint)
		}
	}()
	if err := cmp.Or(s.check(), v.Spec.checkFor(v.Plan)); err != nil {
		return nil, err
	}
	if v.needsMeshVersion() {
		if err := r.cfg.Versions.CheckMeshVersion(); err != nil {
			return nil, err
		}
	}
	v.follow(old, o)
	if err := checkDataKept(old, v, o.confirmed, report); err != nil {
		return nil, err
	}
	if err := checkLoginKept(old, v, o.confirmed); err != nil {
		return nil, err
	}
	r.advise(old, v, report)
	if err := r.awaitRoom(ctx, v); err != nil {
		return nil, err
	}
	if v.Home == nil && (s.Volume || old.Current == nil) { // otherwise it stays where it is
		r.awaitPreferred(ctx, v, report)
	}
	if s.Volume && v.Home == nil {
		if v.Home, err = r.chooseHome(v, report); err != nil {
			return nil, err
		}
	}
	if err := r.warnOfLoss(ctx, old, v, report); err != nil && !o.confirmed {
		return nil, err
	}
	if err := inheritLayout(ctx, r, old, v, chooseAgain); err != nil {
		return nil, err
	}
	build := planTrial(ctx, r, old, v)
	build.Lenient = mayFailTrial(old, o)
	build.SparesImage = !old.usesVolume() && !o.confirmed
	if build.NoTrial {
		report(untriedNote)
	}
	builder, err := r.buildAnywhere(ctx, build, report)
	if err != nil {
		if v.Untried {
			hint = releaseHint
		}
		return nil, err
	}
	hint = "" // the plan works
	if err := completeLayout(ctx, r, v, report); err != nil {
		return nil, err
	}
	if err := r.useMeshVersion(ctx, v, report); err != nil {
		return nil, err
	}
	if s.Volume && old.Home == nil {
		if _, err := r.ask(ctx, v.Home.Node, request{Op: opCreateVolume, Service: s.Name}, nil); err != nil {
			return nil, fmt.Errorf("create the volume on %s: %w", v.Home.Name, err)
		}
	}
	if err := r.release(ctx, v, builder, report); err != nil {
		return nil, err
	}
	v.Time = time.Now().UTC()
	note := record.Note{Author: o.actor, Message: i18n.Format("deployed %s of the service %s", v.ID, s.Name)}
	next := deployment{Current: v, Previous: old.Current.withMountsOf(v), Seen: v.Revision, Home: cmp.Or(v.Home, old.Home)}
	if o.again { // a rollback lasts
		next.Seen = old.Seen
	}
	if o.again && old.lacksCommit() {
		next.Failure = old.Failure
		report.printf("warning: it keeps the old source; erwik run tries again what has failed: %s", old.Failure)
	}
	if o.again && v.repeats(old.Current) && old.Previous != nil { // a restart does not use up the way back
		next.Previous = old.Previous
	}
	if next.Previous != nil && v.OnVolume {
		next.Previous = next.Previous.onVolume()
	}
	if s.Volume && !o.again {
		report.printf("note: the volume of %s has only one copy, on %s; back that host up, or any node with --volumes", s.Name, v.Home.Name)
	}
	return v, r.rollOut(ctx, old, next, note, report)
}

// useMeshVersion follows the trial, so that a version which fails leaves the way back to the minimum release open.
func (r *Runtime) useMeshVersion(ctx context.Context, v *version, report progress) error {
	if !v.needsMeshVersion() {
		return nil
	}
	isFirstUse, err := r.cfg.Versions.UseMeshVersion(ctx)
	if err == nil && isFirstUse {
		report.printf("note: release %s would misread this service, so from now on no node of the mesh can go back to it", api.MinimumRelease)
	}
	return err
}

// repeats reports whether a version has the source and the settings of another, which may be nil.
func (v *version) repeats(other *version) bool {
	return other != nil && v.Source == other.Source && v.Expand == other.Expand &&
		v.keepsLayoutOf(other) && len(changes(&other.Spec, &v.Spec)) == 0
}

// follow completes a version that has its plan, as the next one of a deployment.
func (v *version) follow(old deployment, o order) {
	s := &v.Spec
	for _, earlier := range old.versions() {
		v.Number = max(v.Number, earlier.Number+1)
		if v.Source != "" && v.Source == earlier.Source && reflect.DeepEqual(v.Plan, earlier.Plan) {
			v.product = earlier.product
		}
	}
	v.ID = fmt.Sprintf("v%d-%s", v.Number, randomID(4))
	if s.Volume {
		v.Home = old.Home
	}
	if v.Plan.Release != "" {
		v.ReleaseID = v.ID
	}
	v.Expand = v.refersToVariables()
	v.OnVolume = v.hasProcessMounts()
	if v.OnVolume {
		v.Layout = driver.Layout{} // inheritLayout and completeLayout fill it
	}
	v.Defaults = v.Plan.Driver == driver.Process && !old.NoDefaults
	v.Exposed = v.Plan.Driver == driver.Container
	if old.Current == nil || old.Current.Plan.Driver != v.Plan.Driver {
		return
	}
	v.Defaults = old.Current.Defaults                                      // NODE_ENV may choose its database
	v.Exposed = old.Current.Exposed || v.Exposed && old.Current.isWorker() // its trial has shown no port
	if o.again || o.polled {
		wasLiteral := old.Current.refersToVariables() && !old.Current.Expand
		if wasLiteral && maps.Equal(s.Env, old.Current.Spec.Env) && !o.confirmed { // it may be a password
			v.Expand = false
		}
	}
}

// awaitRoom allows for a host that has just joined, and for a service that was just stopped.
func (r *Runtime) awaitRoom(ctx context.Context, v *version) error {
	hosts, found := r.awaitHosts(ctx, func(hosts hostViews) bool { return hosts.able(v) > 0 })
	if !found {
		return fmt.Errorf("no host has room for it: %s", hosts.obstacles(v))
	}
	return nil
}

// awaitPreferred allows for a preferred host that has just joined, and warns if there is none.
func (r *Runtime) awaitPreferred(ctx context.Context, v *version, report progress) {
	if len(v.Spec.Prefer) == 0 {
		return
	}
	if _, found := r.awaitHosts(ctx, func(hosts hostViews) bool { return hosts.havePreferred(v) }); !found {
		report("warning: no host with room has all that --prefer names")
	}
}

// awaitHosts reports whether the hosts meet a condition within the time that their facts take to arrive.
func (r *Runtime) awaitHosts(ctx context.Context, met func(hostViews) bool) (hostViews, bool) {
	ctx, cancel := context.WithTimeout(ctx, placement.Period)
	defer cancel()
	for {
		changed := r.facts.Changed()
		hosts := r.hosts()
		if met(hosts) {
			return hosts, true
		}
		if ctx.Err() != nil {
			return hosts, false
		}
		task.Wait(ctx, 0, changed)
	}
}

// rollOut records a deployment, and restores the old one if no host can start it. If ctx ends first, the hosts go on.
// A version also stays if the host of its volume goes away, because it may have run there and changed the data.
func (r *Runtime) rollOut(ctx context.Context, old, next deployment, note record.Note, report progress) error {
	v := next.Current
	if hosts := r.hosts(); hosts.lackHome(v) {
		return fmt.Errorf("no host could start it: %s", hosts.obstacles(v))
	}
	if err := r.replace(v.Spec.Name, old, next, note); err != nil {
		return err
	}
	watch := rollout{v: v, report: report, healthy: make(map[string]bool), failed: make(map[string]string)}
	for begun := time.Now(); task.Sleep(ctx, 50*time.Millisecond); {
		if now, _ := r.deployment(v.Spec.Name); now.id() != v.ID {
			return errOvertaken
		}
		hosts := r.hosts()
		if hosts.lackHome(v) {
			return fmt.Errorf("%s is deployed, but %s, which has its volume, went away before it reported the start; see erwik ps",
				v.ID, v.Home.Name)
		}
		done, err := watch.observe(hosts)
		switch {
		case err != nil:
			note.Message = i18n.Format("took back %s of the service %s, which no host could start", v.ID, v.Spec.Name)
			old.Current, old.Previous, old.Home = old.Current.withMountsOf(v), old.Previous.withMountsOf(v), next.Home
			if backErr := r.replace(v.Spec.Name, next, old, note); backErr != nil || old.Current == nil {
				return errors.Join(fmt.Errorf("%w\n  see why: erwik logs %s", err, v.Spec.Name), backErr)
			}
			warnOfDroppedMounts(v, old.Current, report)
			return fmt.Errorf("%w\n  %s returns; see why: erwik logs %s", err, old.Current.ID, v.Spec.Name)
		case done:
			task.Sleep(ctx, reconcileEvery) // until the gateways have read the same facts
			return nil
		case time.Since(begun) > rolloutTime:
			return fmt.Errorf("%s is deployed, but still starting after %s; see erwik ps", v.ID, rolloutTime)
		}
	}
	return context.Cause(ctx)
}

// rollout follows a new version through the facts of the hosts.
type rollout struct {
	v       *version
	report  progress
	healthy map[string]bool
	failed  map[string]string // the last obstacle of each host that has had one
}

// observe reports whether the version has replaced its predecessor. An error means that no host can run it.
func (o *rollout) observe(hosts hostViews) (done bool, err error) {
	var up, hopeful, upgrading int
	var stuck []string // hosts that may never hear of the version
	for id, h := range hosts {
		p := h.place(o.v)
		if p.Running && !o.healthy[id] {
			o.healthy[id] = true
			o.report.printf("healthy on %s", h.name)
		}
		if !o.v.mayRunOn(h.id) && !p.Outdated {
			continue
		}
		if p.Obstacle != "" {
			o.failed[id] = h.name + ": " + p.Obstacle
		}
		if p.Running {
			up++
		} else if o.failed[id] == "" {
			hopeful++
		}
		switch {
		case !p.Outdated:
		case h.DiskFull:
			stuck = append(stuck, h.name)
		case o.failed[id] == "" || h.misfit(o.v) != "":
			upgrading++
		}
	}
	if up+hopeful == 0 {
		causes := strings.Join(slices.Sorted(maps.Values(o.failed)), "; ")
		return false, fmt.Errorf("no host could start it: %s", cmp.Or(causes, hosts.obstacles(o.v)))
	}
	done = upgrading == 0 && (hopeful == 0 || up >= o.v.Spec.Min && !o.v.Spec.PerNode)
	if done && len(stuck) > 0 {
		slices.Sort(stuck)
		o.report.printf("warning: the disk of %s is nearly full, so the previous version may go on running there", strings.Join(stuck, ", "))
	}
	if done && up < o.v.Spec.Min {
		o.report.printf("warning: only %d of %d instances run: %s", up, o.v.Spec.Min, hosts.obstacles(o.v))
	}
	return done, nil
}
