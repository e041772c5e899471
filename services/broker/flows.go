package broker

import (
	"bytes"
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strconv"
	"sync"
	"sync/atomic"
	"time"

	"github.com/nats-io/nats.go"
	"golang.org/x/net/http/httpguts"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/subject"
	"github.com/erwik/erwik/internal/lib/task"
	"github.com/erwik/erwik/services/broker/bus"
)

const (
	maxHops        = 16
	maxAttempts    = 5
	firstBackoff   = 500 * time.Millisecond // doubles
	maxOutagePause = 2 * time.Second        // between attempts that reach no instance
	maxFlowCalls   = 8                      // open ones, per flow and node
	maxInFlight    = 64                     // with those that wait for another attempt
)

// inboxHeader holds the reply subject of a request in a journal.
const inboxHeader = "Erwik-Inbox"

// flows calls services for the messages that enter the mesh at this node.
type flows struct {
	mu       sync.Mutex
	running  map[api.Flow]*flow
	progress map[string]*progress // by service, also of stopped ones
	buffered atomic.Int64
	undone   atomic.Pointer[[]api.Finding] // of the last check

	resending sync.Mutex
}

// flow takes the messages of kept subjects from a [backlog], and all others from a subscription.
type flow struct {
	api.Flow
	b        *Broker
	progress *progress
	box      *mailbox
	calls    slots
	stop     func()
}

// job is a message for a service.
type job struct {
	*nats.Msg
	id   string // the same in all attempts
	kept bool   // a cursor brings it back if the flow ends first
}

// SetFlows replaces all flows. One that ends still handles the messages that it has received and that are not kept.
func (b *Broker) SetFlows(all []api.Flow) (err error) {
	b.flows.mu.Lock()
	defer b.flows.mu.Unlock()
	running := map[api.Flow]*flow{}
	for _, spec := range all {
		if f := b.flows.running[spec]; f != nil {
			running[spec] = f
		} else if f, failure := b.startFlow(spec); failure == nil {
			running[spec] = f
		} else {
			err = errors.Join(err, failure)
		}
	}
	for spec, f := range b.flows.running {
		if !slices.Contains(all, spec) {
			f.stop()
		}
	}
	b.flows.running = running
	return errors.Join(err, b.in.FlushTimeout(flushTime))
}

// startFlow needs the lock of the flows.
func (b *Broker) startFlow(spec api.Flow) (*flow, error) {
	f := &flow{Flow: spec, b: b, box: newMailbox(maxMailbox, &b.flows.buffered), calls: make(slots, maxFlowCalls)}
	if b.flows.progress[f.Service] == nil {
		b.flows.progress[f.Service] = newProgress(f.Service)
	}
	f.progress = b.flows.progress[f.Service]
	kept := openBacklog(f)
	sub, err := b.in.QueueSubscribe(f.On, bus.LocalQueue+"flow."+f.Service, func(m *nats.Msg) {
		if _, kept := b.rules.covering(m.Subject); !kept {
			f.receive(m)
		}
	})
	if err != nil {
		return nil, err
	}
	ctx, cancel := context.WithCancel(b.ctx)
	sub.SetClosedHandler(func(string) { cancel() })
	f.stop = func() { sub.Drain() }
	b.tasks.Go(func(context.Context) { f.run(ctx) })
	b.tasks.Go(func(context.Context) { kept.run(ctx) })
	return f, nil
}

// runningFlows returns them in the order of their services.
func (b *Broker) runningFlows() []*flow {
	b.flows.mu.Lock()
	defer b.flows.mu.Unlock()
	return slices.SortedFunc(maps.Values(b.flows.running), func(x, y *flow) int { return cmp.Compare(x.Service, y.Service) })
}

// allProgress returns that of each service, in their order.
func (b *Broker) allProgress() []*progress {
	b.flows.mu.Lock()
	defer b.flows.mu.Unlock()
	return slices.SortedFunc(maps.Values(b.flows.progress), func(x, y *progress) int { return cmp.Compare(x.service, y.service) })
}

func (b *Broker) saveProgress(context.Context) (err error) {
	for _, p := range b.allProgress() {
		err = cmp.Or(p.save(b.cfg.Store), err)
	}
	return err
}

// receive takes a message that is not kept.
func (f *flow) receive(m *nats.Msg) {
	if !f.box.put(m) {
		f.giveUp(m, errors.New("too many messages wait for the service"))
	}
}

// deliverUnkept gives the flows messages that they have left to a journal, which has not taken them.
func (b *Broker) deliverUnkept(messages []*nats.Msg) {
	for _, f := range b.runningFlows() {
		for _, m := range messages {
			if subject.Covers(f.On, m.Subject) {
				f.receive(m)
			}
		}
	}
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
				if err := f.handle(ctx, job{Msg: m, id: rand.Text()}); err != nil {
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

// handle calls the service until it has done a job. While the flow lasts, which is until ctx ends, only attempts
// that reach an instance count.
func (f *flow) handle(ctx context.Context, j job) error {
	if hopsOf(j.Header) >= maxHops {
		return fmt.Errorf("the message has passed %d services, which is the hop limit", maxHops)
	}
	patience := f.b.ctx
	if j.kept {
		patience = ctx
	}
	for attempt, missed := 1, 0; patience.Err() == nil; {
		response := f.call(patience, j, attempt)
		switch {
		case response.status/100 == 2:
			return f.pass(patience, j, response)
		case response.unreached() && ctx.Err() == nil:
			missed++
			task.Sleep(patience, task.Backoff{First: firstBackoff, Max: maxOutagePause}.After(missed))
		case attempt == maxAttempts:
			return fmt.Errorf("%d attempts failed, the last with status %d: %.200s", attempt, response.status, response.body)
		default:
			task.Sleep(patience, task.Backoff{First: firstBackoff, Max: firstBackoff << maxAttempts}.After(attempt))
			attempt++
		}
	}
	return errClosed
}

// call makes one attempt, unless ctx ends while that waits for its turn.
func (f *flow) call(ctx context.Context, j job, attempt int) *response {
	select {
	case f.calls <- struct{}{}:
		defer f.calls.release()
	case <-ctx.Done():
		return &response{status: http.StatusServiceUnavailable, body: []byte(errClosed.Error())}
	}
	r, _ := http.NewRequest(http.MethodPost, "/", bytes.NewReader(j.Data)) // method and URL are valid
	r.Header = callHeader(j.Header)
	for name, value := range map[string]string{
		api.SubjectHeader: j.Subject, api.CallHeader: j.id, api.AttemptHeader: strconv.Itoa(attempt),
		api.HopsHeader: strconv.Itoa(hopsOf(j.Header) + 1), api.ErrorHeader: j.Header.Get(api.ErrorHeader),
	} {
		if value != "" && httpguts.ValidHeaderFieldValue(value) {
			r.Header.Set(name, value)
		}
	}
	return f.b.record(r, func(w http.ResponseWriter, r *http.Request) { f.b.cfg.Call(w, r, f.Service) })
}

// pass publishes the response to a message, and replies to a request.
func (f *flow) pass(ctx context.Context, j job, r *response) (err error) {
	result := r.message(f.To, hopsOf(j.Header)+1)
	copyTrace(result.Header, j.Header)
	switch {
	case f.To == "" || r.status == http.StatusNoContent:
	case j.kept:
		err = f.b.publishPatiently(ctx, result)
	default:
		_, err = f.b.publish(f.b.ctx, result)
	}
	if err == nil {
		f.b.reply(j.Msg, result.Header, result.Data)
	}
	return err
}
