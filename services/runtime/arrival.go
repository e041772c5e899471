package runtime

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"time"

	"github.com/erwik/erwik/internal/lib/i18n"
	"github.com/erwik/erwik/internal/state/record"
	"github.com/erwik/erwik/services/runtime/volume"
)

// This file has the new host's part in a move.

// bindingTime is how long a host guards a copy that has arrived, while it waits for the binding.
const bindingTime = time.Minute

// arrival is a volume that moves to this node, until a program has served from it.
type arrival struct {
	binding int
	copied  time.Time // zero while it comes
}

// setArrival takes the zero value for none.
func (h *host) setArrival(service string, a arrival) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.arrivals[service] = a
}

func (h *host) arrivalOf(service string) arrival {
	h.mu.Lock()
	defer h.mu.Unlock()
	return h.arrivals[service]
}

// refuseArriving guards the directory that is about to become the volume of a service.
func (h *host) refuseArriving(service string) error {
	d, err := h.r.recordOf(service)
	if a := h.arrivalOf(service); a.binding > d.Binding && (a.copied.IsZero() || time.Since(a.copied) < bindingTime) {
		return errors.New("the volume is moving there")
	}
	return err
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
	h.setArrival(service, arrival{binding: q.Binding + 1})
	install := func(received volume.Dir) error {
		if d, _ := r.recordOf(service); !isDue(d) {
			return errUnheard
		}
		if err := received.Leftovers().CopyTo(volume.LeftoversOf(r.cfg.DataDir, service)); err != nil {
			return err
		}
		if err := cmp.Or(received.Leftovers().Remove(), received.NoteMove(q.Binding+1)); err != nil {
			return err
		}
		return r.volumes.Install(service, received)
	}
	meter := &progressMeter{total: q.Bytes, report: report, reported: time.Now()}
	err = h.fetchVolume(ctx, q.Host.Node, request{Service: service, Departing: true}, func(archive io.Reader) error {
		return r.volumes.Receive(service, io.TeeReader(archive, sparingWriter{ctx, meter, r.cfg.Store}), install)
	})
	if err != nil {
		h.setArrival(service, arrival{})
		return err
	}
	h.setArrival(service, arrival{binding: q.Binding + 1, copied: time.Now()})
	report.printf("%s has the copy on its disk, and its checksum is right", r.cfg.Store.Name())
	return r.shareOffer(ctx)
}

// startMoved waits for a binding to this node, and then for the health of its service.
func (h *host) startMoved(ctx context.Context, q request) (reply, error) {
	service, binding := q.Service, q.Binding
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
	if err == nil || q.Host == nil || ctx.Err() != nil || errors.Is(err, errRetired) {
		return reply{}, err
	}
	backErr := h.bindBack(ctx, q)
	return reply{Faulty: backErr == nil}, errors.Join(err, backErr)
}

// bindBack returns a service that has never served here to the copy that its old host has kept. Nothing is copied,
// because the failed start may have ruined the data, as another version of a database does.
func (h *host) bindBack(ctx context.Context, q request) error {
	d, err := h.r.recordOf(q.Service)
	if err != nil {
		return err
	}
	ending, err := h.beginDeparture(q.Service, d, q.Host.Name)
	if err != nil {
		return err
	}
	defer h.endDeparture(q.Service)
	if err := awaitEnds(ctx, ending); err != nil {
		return err
	}
	if d.Binding != q.Binding || h.arrivalOf(q.Service).binding != q.Binding {
		return errors.New("it stays, because it may have served there")
	}
	old, err := askWhileReachable(ctx, h.r, q.Host.Node, request{Op: opMeasureVolume, Service: q.Service}, nil)
	if err != nil || old.Usage.Move != q.Binding {
		return fmt.Errorf("it stays, because %s is not known to have its old copy", q.Host.Name)
	}
	note := record.Note{Author: q.Actor, Message: i18n.Format("bound the service %s to its volume on %s", q.Service, q.Host.Name)}
	return h.r.replace(q.Service, d, d.at(q.Host), note)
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
