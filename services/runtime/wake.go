package runtime

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/erwik/erwik/internal/lib/task"
	"github.com/erwik/erwik/services/runtime/placement"
	"github.com/erwik/erwik/storage"
)

// wakeBackoff is the longest pause after a failure that a call waits out.
const wakeBackoff = 2 * time.Second

type woken struct {
	node storage.NodeID
	id   string
}

// wake finds or starts an instance for a gateway that knows none. Concurrent calls share one attempt.
func (r *Runtime) wake(ctx context.Context, service string) (node storage.NodeID, id string, err error) {
	d, err := r.deployment(service)
	if err != nil {
		return node, "", err
	}
	select {
	case result := <-r.waking.DoChan(service, func() (any, error) { return r.wakeAnywhere(d, r.hosts()) }):
		found := result.Val.(woken)
		return found.node, found.id, result.Err
	case <-ctx.Done():
		return node, "", ctx.Err()
	}
}

// wakeAnywhere asks the hosts in an order on which gateways agree, so that they start only one instance.
func (r *Runtime) wakeAnywhere(d deployment, hosts hostViews) (woken, error) {
	ctx, cancel := context.WithTimeoutCause(r.ctx, startTime, errors.New("the instance is still starting"))
	defer cancel()
	v := d.Current
	ranked := r.rank(hosts, v)
	readiness := func(h placement.Host) int {
		return slices.Index([]bool{h.Running || h.Outdated, h.Starting, h.Obstacle == "", true}, true)
	}
	slices.SortStableFunc(ranked, func(a, b placement.Host) int { return readiness(a) - readiness(b) })
	var failure error
	for _, p := range ranked {
		if h := hosts[p.ID]; p.Running || p.Outdated || h.misfit(v) == "" {
			a, err := r.ask(ctx, h.id, request{Op: opWake, Service: v.Spec.Name}, nil)
			if err == nil {
				return woken{h.id, a.Instance}, nil
			}
			if moved, found := awaitMove(ctx, r, d, a.Binding); found {
				hosts = r.hosts()
				maps.DeleteFunc(hosts, func(_ string, h *hostView) bool { return !moved.isBoundTo(h.id) })
				return r.wakeAnywhere(moved, hosts)
			}
			failure = cmp.Or(failure, fmt.Errorf("%s: %w", h.name, err))
		}
	}
	return woken{}, cmp.Or(failure, errors.New(hosts.obstacles(v)))
}

// awaitMove returns the deployment with a later binding that a host has named, so that waiting calls follow a volume.
func awaitMove(ctx context.Context, r *Runtime, known deployment, binding int) (moved deployment, found bool) {
	if binding <= known.Binding {
		return moved, false
	}
	found = r.awaitRecord(ctx, known.Current.Spec.Name, func(d deployment) bool {
		moved = d
		return d.Binding >= binding
	})
	return moved, found && moved.usesVolume()
}

func (h *host) wakeReply(ctx context.Context, service string) (reply, error) {
	id, err := h.wake(ctx, service)
	if err == nil {
		return reply{Instance: id}, nil
	}
	d, _ := h.r.recordOf(service) // the first error is the better one
	return reply{Binding: d.Binding}, err
}

// wake returns the ID of a healthy instance on this node.
func (h *host) wake(ctx context.Context, service string) (id string, err error) {
	for begun := time.Now(); ; {
		i, err := h.admit(service)
		if err != nil {
			// The record may be on its way, a crash not yet recorded, or the pause after it about to end.
			if time.Since(begun) < wakeBackoff && !h.pausesLong(service) && task.Sleep(ctx, 20*time.Millisecond) {
				continue
			}
			return "", err
		}
		select {
		case <-i.ready:
			return i.ID, nil
		case <-i.ctx.Done():
			return "", fmt.Errorf("the instance failed to start: %w", context.Cause(i.ctx))
		case <-ctx.Done():
			return "", context.Cause(ctx)
		}
	}
}

func (h *host) pausesLong(service string) bool {
	h.mu.Lock()
	defer h.mu.Unlock()
	s := h.services[service]
	return h.leaving || s != nil && time.Until(s.retry) > wakeBackoff
}

// admit returns the oldest live instance of a service, or starts one.
func (h *host) admit(service string) (*instance, error) {
	d, err := h.r.deployment(service)
	if err != nil {
		return nil, err
	}
	h.mu.Lock()
	defer h.mu.Unlock()
	s := h.service(service)
	if at := slices.IndexFunc(s.instances, (*instance).live); at >= 0 {
		return s.instances[at], context.Cause(s.instances[at].ctx)
	}
	if obstacle := h.view().place(d.Current).Obstacle; obstacle != "" {
		return nil, errors.New(obstacle)
	}
	if i := h.start(s, d.Current, "a call found no instance; best-ranked host with room"); i != nil {
		return i, nil
	}
	return nil, errors.New("it is draining its instances")
}
