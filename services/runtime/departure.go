package runtime

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/erwik/erwik/internal/lib/i18n"
	"github.com/erwik/erwik/internal/lib/task"
	"github.com/erwik/erwik/internal/state/record"
	"github.com/erwik/erwik/services/runtime/volume"
)

// This file has the old host's part in a move. One write decides it: that host records the new binding itself, after
// its program has ended and the new host has the copy on its disk. If anything dies before that, the old host still
// has the volume, and serves again. Afterwards it never does, because the record is in its own store.

// departure keeps the instances of a service from starting while its volume moves away.
type departure struct {
	to    string
	ended chan struct{}
}

// giveVolume moves a volume from this node to another.
func (h *host) giveVolume(ctx context.Context, q request, report progress) error {
	r, service := h.r, q.Service
	r.awaitRecord(ctx, service, func(d deployment) bool { return d.Binding >= q.Binding && d.Home != nil })
	d, err := r.recordOf(service)
	if err != nil {
		return err
	}
	if d.Binding != q.Binding || !d.isBoundTo(r.self) {
		return errors.New("it was bound anew in the meantime; see: erwik volume ls")
	}
	if i := h.serving(service); i != nil {
		if files, _ := i.strayFiles(ctx); files.Count > 0 { // doctor reports a failure
			report.printf("warning: this ends what it has written outside its volume: %s; %s keeps that for a day; %s",
				clip(files.String(), maxLogLine), q.Host.Name, i.v.Spec.remedy(files))
		}
	}
	ending, err := h.beginDeparture(service, d, q.Host.Name)
	if err != nil {
		return err
	}
	defer h.endDeparture(service)
	if len(ending) > 0 {
		report.printf("stopping it on %s", r.cfg.Store.Name())
	}
	if err := awaitEnds(ctx, ending); err != nil {
		return err
	}
	if err := h.freeIfUnused(ctx, service); err != nil {
		return err
	}
	dir := r.volumes.Dir(service)
	defer dir.Leftovers().Remove() // the next start would, too
	if err := volume.LeftoversOf(r.cfg.DataDir, service).CopyTo(dir.Leftovers()); err != nil {
		return err
	}
	usage, err := dir.Measure(ctx)
	if err != nil {
		return err
	}
	report.printf("copying %s to %s", size(usage.Bytes), q.Host.Name)
	take := request{Op: opTakeVolume, Service: service, Binding: d.Binding, Host: d.Home, Bytes: usage.Bytes}
	if _, err := askWhileReachable(ctx, r, q.Host.Node, take, report); err != nil {
		return fmt.Errorf("%s: %w", q.Host.Name, err)
	}
	if err := dir.NoteMove(d.Binding + 1); err != nil {
		return err
	}
	next := d.at(&home{Node: q.Host.Node, Name: q.Host.Name, Moves: d.Home.Moves + 1})
	note := record.Note{Author: q.Actor, Message: i18n.Format("bound the service %s to its volume on %s", service, q.Host.Name)}
	err = r.replace(service, d, next, note)
	if now, _ := r.recordOf(service); now.isBoundTo(q.Host.Node) { // only the tidying afterwards can have failed
		return nil
	}
	return err
}

// beginDeparture retires the instances that may write to the volume, and returns them.
func (h *host) beginDeparture(service string, d deployment, to string) ([]*instance, error) {
	h.mu.Lock()
	defer h.mu.Unlock()
	if other := h.departures[service]; other != nil {
		return nil, fmt.Errorf("it is already moving to %s", other.to)
	}
	h.departures[service] = &departure{to: to, ended: make(chan struct{})}
	s := h.service(service)
	ending := s.volumeUsers()
	if d.usesVolume() { // an earlier version may hand its files over
		ending = slices.Clone(s.instances)
	}
	for _, i := range ending {
		i.retire("its volume moves to " + to)
	}
	return ending, nil
}

// endDeparture lets the instance that has waited start, unless the volume is gone.
func (h *host) endDeparture(service string) {
	d, _ := h.r.recordOf(service) // the start looks again
	h.mu.Lock()
	defer h.mu.Unlock()
	if d.usesVolume() && !d.isBoundTo(h.r.self) {
		h.service(service).retire("", "the service now uses the volume on "+d.Home.Name)
	}
	close(h.departures[service].ended)
	delete(h.departures, service)
}

func (h *host) isDeparting(service string) bool {
	h.mu.Lock()
	defer h.mu.Unlock()
	return h.departures[service] != nil
}

func (i *instance) awaitDeparture() error {
	if i.departure != nil {
		task.Wait(i.ctx, 0, i.departure.ended)
	}
	return context.Cause(i.ctx)
}
