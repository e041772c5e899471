package runtime

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/erwik/erwik/services/runtime/build"
	"github.com/erwik/erwik/services/runtime/child"
	"github.com/erwik/erwik/services/runtime/driver"
	"github.com/erwik/erwik/services/runtime/volume"
	"github.com/erwik/erwik/storage"
)

// This file runs the release step of a Procfile, once for each version. With a volume, the host does that between
// the end of the old instance and the start of the new one. Without, the deployment does, before it is recorded.

// releaseTime bounds a release step.
const releaseTime = 5 * time.Minute

const releaseHint = "if it can start only after its release step, which the trial leaves out, add --yes"

// mayFailTrial reports whether a version with a release step goes on after a failed trial. Many programs need their
// tables to start, but one that has passed before is more likely broken, and must not get to change the data.
func mayFailTrial(old deployment, o order) bool {
	return old.Current == nil || old.Current.Untried || o.confirmed
}

// release is the deployment's part.
func (r *Runtime) release(ctx context.Context, v *version, builder storage.NodeID, report progress) error {
	switch {
	case v.ReleaseID == "":
		return nil
	case v.Spec.Volume:
		report.printf("its release step runs before its first start; the output is in: erwik logs %s", v.Spec.Name)
		return nil
	}
	_, err := r.ask(ctx, builder, request{Op: opRelease, Version: v}, report)
	return err
}

func (r *Runtime) releaseWithoutVolume(ctx context.Context, v *version, report progress) error {
	if v.Plan.Driver != driver.Process || !driver.Offered(r.cfg.Drivers, driver.Process) || v.Spec.Volume || v.check() != nil {
		return errors.New("it does not run such programs")
	}
	i := newInstance(r, v, new(counters))
	i.log = r.reportingLog(v, report)
	defer i.end(nil)
	defer context.AfterFunc(ctx, func() { i.end(context.Cause(ctx)) })()
	return i.runRelease()
}

// releaseOnVolume runs the step unless the volume has seen it. One that was interrupted runs again.
func (i *instance) releaseOnVolume() error {
	if i.v.ReleaseID == "" || !i.hasVolume() {
		return nil
	}
	dir := i.r.volumes.Dir(i.v.Spec.Name)
	done, err := dir.Releases()
	if err != nil {
		return err
	}
	at := slices.IndexFunc(done, func(r volume.Release) bool { return r.ID == i.v.ReleaseID })
	if at >= 0 && done[at].Failure != "" {
		return errors.New(done[at].Failure)
	} else if at >= 0 {
		return nil
	}
	return i.runRelease()
}

// runRelease runs the step in a copy of the artifact.
func (i *instance) runRelease() error {
	process, err := driver.Named(driver.Process)
	if err != nil {
		return err
	}
	return i.r.withProgram(i.ctx, i.v, func(p *driver.Program) error {
		p.Log, p.Calls = i.log, i.hostCalls()
		p.Command, p.OneOff = []string{"/bin/sh", "-c", i.v.Plan.Release}, true
		if err := i.mountVolume(p); err != nil {
			return err
		}
		i.log.note("running the release step: %s", i.v.Plan.Release)
		if err := i.startGuest(process, p); err != nil {
			return err
		}
		defer i.stopGuest() // backups wait until then, so none has the step's changes without its note
		return i.awaitRelease()
	})
}

func (i *instance) awaitRelease() error {
	ctx, cancel := context.WithTimeoutCause(i.ctx, releaseTime, fmt.Errorf("it took longer than %s", releaseTime))
	defer cancel()
	err := child.WaitWithin(ctx, i.guest, max(build.LeastMemory, i.v.Spec.memory()))
	i.log.Close()
	result := volume.Release{ID: i.v.ReleaseID}
	switch {
	case err == nil:
		i.warnOfStrayFiles("its release step")
	case i.ctx.Err() != nil:
		return context.Cause(i.ctx)
	default:
		err = fmt.Errorf("the release step failed: %w", err)
		result.Failure = err.Error()
	}
	if i.hasVolume() {
		err = errors.Join(err, i.r.volumes.Dir(i.v.Spec.Name).NoteRelease(result))
	}
	return err
}
