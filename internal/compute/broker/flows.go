package broker

import (
	"bytes"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strconv"
	"sync"
	"sync/atomic"
	"time"

	"github.com/nats-io/nats.go"
	"golang.org/x/net/http/httpguts"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/compute/broker/bus"
	"github.com/erwik/erwik/internal/lib/subject"
	"github.com/erwik/erwik/internal/lib/task"
)

const (
	maxHops      = 16
	maxAttempts  = 5
	firstBackoff = 500 * time.Millisecond // doubles
	maxFlowCalls = 8                      // open ones, per flow and node
	maxInFlight  = 64                     // with those that wait for another attempt
)

// flows calls services for the messages that enter the mesh at this node.
type flows struct {
	mu       sync.Mutex
	running  map[api.Flow]func() // stops it
	buffered atomic.Int64
}

type flow struct {
	api.Flow
	b     *Broker
	box   *mailbox
	calls slots
}

// SetFlows replaces all flows. One that ends still handles the messages that it has received.
func (b *Broker) SetFlows(all []api.Flow) (err error) {
	b.flows.mu.Lock()
	defer b.flows.mu.Unlock()
	running := map[api.Flow]func(){}
	for _, f := range all {
		if stop := b.flows.running[f]; stop != nil {
			running[f] = stop
		} else if stop, failure := b.startFlow(f); failure == nil {
			running[f] = stop
		} else {
			err = errors.Join(err, failure)
		}
	}
	for f, stop := range b.flows.running {
		if !slices.Contains(all, f) {
			stop()
		}
	}
	b.flows.running = running
	return errors.Join(err, b.in.FlushTimeout(flushTime))
}

func (b *Broker) startFlow(spec api.Flow) (stop func(), err error) {
	f := &flow{spec, b, newMailbox(maxMailbox, &b.flows.buffered), make(slots, maxFlowCalls)}
	sub, err := b.in.QueueSubscribe(f.On, bus.LocalQueue+"flow."+f.Service, func(m *nats.Msg) {
		if !f.box.put(m) {
			f.giveUp(m, errors.New("too many messages wait for the service"))
		}
	})
	if err != nil {
		return nil, err
	}
	ctx, cancel := context.WithCancel(b.ctx)
	sub.SetClosedHandler(func(string) { cancel() })
	b.tasks.Go(func(context.Context) { f.run(ctx) })
	return func() { sub.Drain() }, nil
}

func (f *flow) run(ctx context.Context) {
	var handling sync.WaitGroup
	defer handling.Wait()
	inFlight := make(slots, maxInFlight)
	handleAll := func(batch []*nats.Msg) {
		for _, m := range batch {
			inFlight <- struct{}{}
			handling.Go(func() {
				defer inFlight.release()
				if err := f.handle(m); err != nil {
					f.giveUp(m, err)
				}
			})
		}
	}
	for ; ; f.box.done() {
		select {
		case <-f.box.ready:
			handleAll(f.box.take())
		case <-ctx.Done():
			handleAll(f.box.close())
			return
		}
	}
}

func hopsOf(header nats.Header) int {
	hops, _ := strconv.Atoi(header.Get(api.HopsHeader))
	return min(max(0, hops), 2*maxHops)
}

func (f *flow) handle(m *nats.Msg) error {
	if hopsOf(m.Header) >= maxHops {
		return fmt.Errorf("the message has passed %d services, which is the hop limit", maxHops)
	}
	id := rand.Text()
	for attempt := 1; f.b.ctx.Err() == nil; attempt++ {
		response := f.call(m, id, attempt)
		if response.status/100 == 2 {
			return f.pass(m, response)
		}
		if attempt == maxAttempts {
			return fmt.Errorf("%d attempts failed, the last with status %d: %.200s", attempt, response.status, response.body)
		}
		task.Sleep(f.b.ctx, task.Backoff{First: firstBackoff, Max: firstBackoff << maxAttempts}.After(attempt))
	}
	return errClosed
}

func (f *flow) call(m *nats.Msg, id string, attempt int) *response {
	f.calls <- struct{}{}
	defer f.calls.release()
	r, _ := http.NewRequest(http.MethodPost, "/", bytes.NewReader(m.Data)) // method and URL are valid
	for name, value := range map[string]string{
		api.SubjectHeader: m.Subject, api.CallHeader: id, api.AttemptHeader: strconv.Itoa(attempt),
		api.HopsHeader: strconv.Itoa(hopsOf(m.Header) + 1), api.ErrorHeader: m.Header.Get(api.ErrorHeader),
		"Content-Type": m.Header.Get("Content-Type"),
	} {
		if value != "" && httpguts.ValidHeaderFieldValue(value) {
			r.Header.Set(name, value)
		}
	}
	return f.b.record(r, func(w http.ResponseWriter, r *http.Request) { f.b.cfg.Call(w, r, f.Service) })
}

// pass publishes the response to a message.
func (f *flow) pass(m *nats.Msg, r *response) (err error) {
	result := r.message(f.To, hopsOf(m.Header)+1)
	if f.To != "" && r.status != http.StatusNoContent {
		_, err = f.b.publish(f.b.ctx, result)
	}
	return err
}

// giveUp sends a message to the service's dead-letter subject.
func (f *flow) giveUp(m *nats.Msg, reason error) {
	hops := hopsOf(m.Header)
	if hops > maxHops {
		f.b.bus.Drop("a dead letter for " + f.Service + " is beyond the hop limit")
		return
	}
	letter := &nats.Msg{Subject: "dead." + f.Service, Data: m.Data, Header: nats.Header{
		api.SubjectHeader: {m.Subject}, api.ErrorHeader: {reason.Error()}, api.HopsHeader: {strconv.Itoa(hops + 1)},
	}}
	if subject.Covers(subject.Wiki, m.Subject) { // it names a page
		letter.Subject = "wiki." + letter.Subject
	}
	if f.b.bus.Subscribers(letter.Subject) == 0 {
		f.b.bus.Drop(fmt.Sprintf("nobody keeps or receives %s: %v", letter.Subject, reason))
	}
	f.b.post(letter)
}
