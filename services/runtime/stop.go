package runtime

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/i18n"
	"github.com/erwik/erwik/internal/lib/task"
	"github.com/erwik/erwik/internal/route"
	"github.com/erwik/erwik/internal/rpc"
	"github.com/erwik/erwik/internal/state/record"
)

// recordTime is how long a host waits for a record that a request presumes.
const recordTime = 10 * time.Second

var errStopped = errors.New("the service was stopped")

func (r *Runtime) stop(c route.Call) error {
	service, now := c.Var("service"), c.Query("now") == "true"
	d, err := r.deployment(service)
	if err == nil {
		note := record.Note{Author: c.Principal().Actor(), Message: i18n.Format("stopped the service %s", service)}
		err = r.replace(service, d, d.stopped(), note)
	} else if now && d.Current == nil && len(r.hosts().instancesOf(service)) > 0 { // it is draining
		err = nil
	}
	if err == nil && now {
		err = r.endEverywhere(c.Context(), service)
	}
	if err == nil && d.usesVolume() {
		c.Warn(awaitLastWrite(c.Context(), r, d.Current)...)
	}
	return err
}

// awaitLastWrite returns when the program of a stopped version has ended, so that its volume can be copied, or else
// with a warning. It reads the facts of the host, which every release shares.
func awaitLastWrite(ctx context.Context, r *Runtime, v *version) (warnings []string) {
	limit := 3*v.Spec.grace() + time.Minute // for its calls, itself and its sidecars
	ctx, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	for {
		switch h := r.hosts()[v.Home.Node.String()]; {
		case h == nil:
			return []string{v.Home.Name + " has the volume, and is away; the program may go on writing there until that host hears of this"}
		case len(h.instances[v.Spec.Name]) == 0:
			return warnOfOrphan(ctx, r, v)
		case h.DiskFull, !task.Sleep(ctx, 20*time.Millisecond):
			return []string{"the program may still write to its volume on " + h.name + "; see: erwik ps"}
		}
	}
}

// endEverywhere has the reachable hosts end the instances of a stopped service.
func (r *Runtime) endEverywhere(ctx context.Context, service string) error {
	failures := rpc.AskAll(slices.Collect(maps.Values(r.hosts())), func(h *hostView) string {
		if len(h.instances[service]) == 0 {
			return ""
		}
		if _, err := r.ask(ctx, h.id, request{Op: opEnd, Service: service}, nil); err != nil {
			return fmt.Sprintf("%s: %v", h.name, err)
		}
		return ""
	})
	failures = slices.DeleteFunc(failures, func(failure string) bool { return failure == "" })
	if len(failures) == 0 {
		return nil
	}
	slices.Sort(failures)
	return api.Refuse(http.StatusBadGateway, "still_draining", "see: erwik ps",
		"the service is stopped, but some instances are still draining: %s", strings.Join(failures, "; "))
}

// end ends the instances of a stopped service without draining, and waits for that.
func (h *host) end(ctx context.Context, service string) error {
	if !h.r.awaitRecord(ctx, service, func(d deployment) bool { return d.Current == nil }) {
		return errors.New("it has not heard that the service was stopped")
	}
	h.mu.Lock()
	var ending []*instance
	if s := h.services[service]; s != nil {
		s.retire("", errStopped.Error())
		ending = slices.Clone(s.instances)
	}
	h.mu.Unlock()
	for _, i := range ending {
		i.end(errStopped)
	}
	return awaitEnds(ctx, ending)
}

// awaitRecord reports whether the record of a service meets a condition in time.
func (r *Runtime) awaitRecord(ctx context.Context, service string, met func(deployment) bool) bool {
	ctx, cancel := context.WithTimeout(ctx, recordTime)
	defer cancel()
	for {
		if stored, err := r.table.Get(service); err == nil && met(stored.Value) {
			return true
		}
		if !task.Sleep(ctx, 20*time.Millisecond) {
			return false
		}
	}
}

func awaitEnds(ctx context.Context, all []*instance) error {
	for _, i := range all {
		select {
		case <-i.gone:
		case <-ctx.Done():
			return context.Cause(ctx)
		}
	}
	return nil
}
