package runtime

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"time"

	"github.com/erwik/erwik/internal/compute/runtime/volume"
	"github.com/erwik/erwik/internal/lib/i18n"
	"github.com/erwik/erwik/internal/lib/task"
	"github.com/erwik/erwik/internal/lib/words"
	"github.com/erwik/erwik/internal/state/record"
)

// This file has the hosts' parts in a move. One write decides it: the old host records the new binding itself, after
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
	if item, found := h.strayItem(ctx, service); found {
		report.printf("warning: files outside the volume do not move: %s", words.ListOf(item.Names, item.Count))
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
	dir := r.volumes.Dir(service)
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

// takeVolume fetches a volume that is departing from its host. It is a spare here until the binding arrives.
func (h *host) takeVolume(ctx context.Context, q request, report progress) error {
	r, service := h.r, q.Service
	isDue := func(d deployment) bool { return d.Binding == q.Binding && d.isBoundTo(q.Host.Node) }
	errUnheard := fmt.Errorf("it does not know %s as the host of the volume", q.Host.Name)
	if !r.awaitRecord(ctx, service, isDue) {
		return errUnheard
	}
	if err := awaitEnds(ctx, h.usersOf(service)); err != nil {
		return err
	}
	release, err := r.hold(ctx, service)
	if err != nil {
		return err
	}
	defer release() // it cannot fail, as no program runs
	install := func(received volume.Dir) error {
		if d, _ := r.recordOf(service); !isDue(d) {
			return errUnheard
		}
		if err := received.NoteMove(q.Binding + 1); err != nil {
			return err
		}
		return r.volumes.Install(service, received)
	}
	meter := &progressMeter{total: q.Bytes, report: report, reported: time.Now()}
	err = h.fetchVolume(ctx, q.Host.Node, request{Service: service, Departing: true}, func(archive io.Reader) error {
		return r.volumes.Receive(service, io.TeeReader(archive, sparingWriter{ctx, meter, r.cfg.Store}), install)
	})
	if err != nil {
		return err
	}
	report.printf("%s has the copy on its disk, and its checksum is right", r.cfg.Store.Name())
	return r.shareOffer(ctx)
}

// startMoved waits for a binding to this node, and then for the health of its service.
func (h *host) startMoved(ctx context.Context, service string, binding int) (reply, error) {
	if !h.r.awaitRecord(ctx, service, func(d deployment) bool { return d.Binding == binding && d.isBoundTo(h.r.self) }) {
		return reply{}, errors.New("it has not heard of the move")
	}
	if err := h.r.table.Repeat(ctx, service); err != nil { // a ban of the old host must not undo the move
		return reply{}, err
	}
	if d, err := h.r.recordOf(service); err != nil || !d.usesVolume() {
		return reply{}, err
	}
	_, err := h.wake(ctx, service)
	return reply{Faulty: err != nil && ctx.Err() == nil && !errors.Is(err, errRetired)}, err
}

// progressEvery is the least time between two lines about a copy.
const progressEvery = 2 * time.Second

// progressMeter reports how much was written to it, at most once for each percent.
type progressMeter struct {
	total, done, percent int64
	report               progress
	reported             time.Time
}

func (m *progressMeter) Write(p []byte) (int, error) {
	m.done = min(m.done+int64(len(p)), m.total) // the total lacks the headers of the archive
	percent := 100 * m.done / max(1, m.total)
	if percent > m.percent && time.Since(m.reported) >= progressEvery {
		m.percent, m.reported = percent, time.Now()
		m.report.printf("copied %s of %s (%d %%)", size(m.done), size(m.total), percent)
	}
	return len(p), nil
}
