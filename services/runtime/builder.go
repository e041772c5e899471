package runtime

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/erwik/erwik/internal/lib/task"
	"github.com/erwik/erwik/internal/state/blob"
	"github.com/erwik/erwik/services/runtime/build"
	"github.com/erwik/erwik/services/runtime/child"
	"github.com/erwik/erwik/services/runtime/driver"
	"github.com/erwik/erwik/services/runtime/placement"
	"github.com/erwik/erwik/storage"
)

const untriedNote = "note: a trial would meet the live sidecars, so the old version stops first; it returns if this one does not start"

// refusedTime is how long a trial goes on after its guard has refused something, for which the program may be waiting.
const refusedTime = 5 * time.Second

// buildAnywhere has a version built and tried by the best-ranked host that can, which is likely to run it too. It
// returns that host.
func (r *Runtime) buildAnywhere(ctx context.Context, q request, report progress) (storage.NodeID, error) {
	v, hosts := q.Version, r.hosts()
	var refusals refusals
	output := newTrialOutput(report)
	var occupied []storage.NodeID
	ranked := r.rank(hosts, v)
	if at := slices.IndexFunc(ranked, func(p placement.Host) bool { return v.mayRunOn(hosts[p.ID].id) }); at > 0 {
		ranked[0], ranked[at] = ranked[at], ranked[0]
	}
	for _, p := range ranked {
		h := hosts[p.ID]
		if !driver.Offered(h.Drivers, v.Plan.Driver) {
			continue
		}
		a, err := r.ask(ctx, h.id, q, output.of(h.name))
		v.Untried, v.Probes = a.Untried, a.Probes
		v.product = cmp.Or(a.Product, v.product)
		switch {
		case err == nil && a.Occupied:
			occupied = append(occupied, h.id)
		case err == nil || a.Faulty:
			v.Exposed = a.Exposed
			if len(q.Ports) > 0 {
				v.FreeHost = p.ID
			}
			return h.id, err
		default:
			refusals = refusals.with(h.name, err)
		}
	}
	if len(occupied) > 0 && len(refusals) == 0 {
		report(untriedNote)
		return occupied[0], nil
	}
	return storage.NodeID{}, cmp.Or(context.Cause(ctx), fmt.Errorf("no host can build and start it: %s", refusals))
}

// buildAndTry builds a version unless it has an artifact, and sees whether it becomes healthy.
func (r *Runtime) buildAndTry(ctx context.Context, q request, report progress) (reply, error) {
	v := *q.Version
	if !driver.Offered(r.cfg.Drivers, v.Plan.Driver) || v.Platform != "" && v.Platform != build.Platform {
		return reply{}, errors.New("it does not run such programs")
	}
	if err := v.check(); err != nil {
		return reply{}, err
	}
	log := r.reportingLog(&v, report)
	defer log.Close()
	if v.Source != "" && !r.artifacts.Has(ctx, v.Artifact) {
		if err := r.build(ctx, &v, log); errors.Is(err, build.ErrToolchain) {
			return reply{}, err
		} else if err != nil {
			return reply{Faulty: !errors.Is(err, ErrDiskFull) && !errors.Is(err, blob.ErrFull)}, fmt.Errorf("the build failed: %w", err)
		}
	}
	a := reply{Exposed: v.Exposed}
	var err error
	switch {
	case q.NoTrial:
		err = r.prepare(&v)
	case r.host.meetsSidecar(q):
		a.Occupied = true
	default:
		i := newInstance(r, &v, new(counters))
		i.log, i.sparesImage = log, q.SparesImage
		a, err = i.try(ctx, q.Lenient)
	}
	if a.Product = v.product; err != nil {
		return a, err
	}
	for _, id := range v.blobs() {
		if err := r.artifacts.Replicate(ctx, id); err != nil {
			log.note("warning: only one node holds this version so far: %v", err)
		}
	}
	return a, nil
}

// try runs an instance as a trial.
func (i *instance) try(ctx context.Context, lenient bool) (a reply, err error) {
	i.log.note("trying %s on %s", i.v.ID, i.r.cfg.Store.Name())
	i.onTrial, i.guard = true, newTrialGuard()
	defer context.AfterFunc(ctx, func() { i.end(context.Cause(ctx)) })()
	var watching sync.WaitGroup
	defer watching.Wait()
	watching.Go(func() {
		task.Wait(i.ctx, 0, i.guard.Refused())
		if task.Sleep(i.ctx, refusedTime) {
			i.end(errors.New("it is still starting"))
		}
	})
	a.Exposed = i.v.Exposed
	err = i.run(func() error {
		err := i.examine()
		a.Probes = err == nil && i.takesProbes()
		a.Exposed = i.guest.UsesExposed()
		return err
	})
	a.Untried = err != nil && i.v.ReleaseID != "" && !errors.Is(err, errOpenPort)
	switch refused := clip(i.guard.FirstRefusal(), maxReason); {
	case err == nil:
	case errors.Is(err, driver.ErrHidesImage), errors.Is(err, errOpenPort):
		a.Faulty = true
		return a, err
	case refused != "" && ctx.Err() == nil:
		i.log.note("warning: it goes on, because a trial gets no %s, which it may need to start; the trial has failed: %v", refused, err)
	case a.Untried && lenient && ctx.Err() == nil:
		i.log.note("warning: it goes on, because it may need its release step to start; the trial has failed: %v", err)
	default:
		a.Faulty = driver.Sandboxed(i.v.Plan.Driver) || child.IsFault(err) // else it may lack what another host has installed
		return a, fmt.Errorf("the service failed to start: %w", err)
	}
	return a, nil
}

// reportingLog returns a log of a version that whoever deploys sees too. The caller closes it.
func (r *Runtime) reportingLog(v *version, report progress) *lineWriter {
	return newLineWriter(func(text string) {
		r.logs.add(v.Spec.Name, v.ID, text)
		report(strings.TrimPrefix(text, "erwik: "))
	})
}

// examine repeats the check of a trial, and warns of what it has shown about the program.
func (i *instance) examine() error {
	if err := i.staysHealthy(); err != nil {
		return err
	}
	i.warnOfStrayFiles("its start")
	return nil
}

// build sets the product of a version.
func (r *Runtime) build(ctx context.Context, v *version, log *lineWriter) error {
	announce := func() {
		if v.Plan.Build != "" {
			log.note("building on %s with: %s", r.cfg.Store.Name(), v.Plan.Build)
		}
		if v.Plan.Language != "" {
			log.note("building %s for the %s driver on %s", v.Plan.Language, v.Plan.Driver, r.cfg.Store.Name())
		}
	}
	queued := func() { log.note("waiting for another build on %s", r.cfg.Store.Name()) }
	job := artifactJob{Source: v.Source, Plan: v.Plan, Memory: v.Spec.memory(), Log: log, Queued: queued, Begun: announce}
	id, result, err := r.artifacts.Build(ctx, job)
	v.Artifact, v.Result = cmp.Or(id, v.Artifact), result
	return err
}
