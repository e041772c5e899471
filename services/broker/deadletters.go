package broker

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"strconv"
	"strings"
	"time"

	"github.com/nats-io/nats.go"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/message"
	"github.com/erwik/erwik/internal/lib/subject"
	"github.com/erwik/erwik/internal/route"
	"github.com/erwik/erwik/internal/state/record"
	"github.com/erwik/erwik/services/broker/bus"
	"github.com/erwik/erwik/services/broker/journal"
	"github.com/erwik/erwik/services/broker/retain"
)

// resentRecords hold, by the subject of dead letters, the cursor of the last one that was sent again. They hold
// the same for the orphans of each flow.
const resentRecords = "flow-resent"

// lettersAge is how long dead letters are kept, unless an admin says otherwise.
const lettersAge = 7 * 24 * time.Hour

// lettersOf returns the subject of the dead letters of a flow.
func lettersOf(f api.Flow) string {
	if subject.Covers(subject.Wiki, f.On) {
		return "wiki.dead." + f.Service
	}
	return "dead." + f.Service
}

// deadLetter replies to a request that has failed, and returns its letter, or nil if that must be dropped.
func (f *flow) deadLetter(m *nats.Msg, reason error) *nats.Msg {
	f.b.reply(m, nats.Header{
		api.StatusHeader: {"502"}, api.ErrorHeader: {reason.Error()},
		"Nats-Service-Error-Code": {"502"}, "Nats-Service-Error": {reason.Error()},
	}, []byte(reason.Error()))
	hops := hopsOf(m.Header)
	if hops > maxHops {
		f.drop(dropRefused, 1, "a dead letter is beyond the hop limit")
		return nil
	}
	letter := &nats.Msg{Subject: "dead." + f.Service, Data: m.Data, Header: nats.Header{}}
	maps.Copy(letter.Header, m.Header)
	letter.Header.Del(inboxHeader)
	letter.Header.Set(api.SubjectHeader, m.Subject)
	letter.Header.Set(api.ErrorHeader, reason.Error())
	letter.Header.Set(api.HopsHeader, strconv.Itoa(hops+1))
	if subject.Covers(subject.Wiki, m.Subject) { // it names a page
		letter.Subject = "wiki." + letter.Subject
	}
	if letter.Size()-len(letter.Subject) > bus.MaxMessage {
		f.drop(dropRefused, 1, fmt.Sprintf("a dead letter is too large: %v", reason))
		return nil
	}
	err := f.b.keepLetters(letter.Subject)
	if err == nil {
		f.progress.noteLetter()
	} else if f.b.bus.Subscribers(letter.Subject) == 0 {
		f.drop(dropUnkept, 1, fmt.Sprintf("nobody receives %s, which cannot be kept (%v): %v", letter.Subject, err, reason))
	}
	return letter
}

// keepLetters makes sure that a subject of dead letters is kept. One rule serves all flows, unless it would overlap
// one that an admin has made.
func (b *Broker) keepLetters(letters string) error {
	if _, isKept := b.rules.covering(letters); isKept {
		return nil
	}
	ctx := context.WithoutCancel(b.ctx) // a node that stops gives up its unfinished messages
	limits := journal.Limits{Age: lettersAge, Bytes: defaultBytes}
	ofAllFlows := letters[:strings.Index(letters, "dead.")] + "dead.>"
	if b.putRule(ctx, retain.Rule{Pattern: ofAllFlows, Limits: limits}) == nil {
		return nil
	}
	return b.putRule(ctx, retain.Rule{Pattern: letters, Limits: limits})
}

// giveUp sends a message to the service's dead-letter subject.
func (f *flow) giveUp(m *nats.Msg, reason error) {
	if letter := f.deadLetter(m, reason); letter != nil {
		f.b.post(letter)
	}
}

// bury is giveUp before a cursor moves on: it waits until a letter that is kept is on disk. It fails only if ctx ends.
func (f *flow) bury(ctx context.Context, m *nats.Msg, reason error) error {
	letter := f.deadLetter(m, reason)
	if letter == nil {
		return nil
	}
	err := f.b.publishPatiently(ctx, letter)
	if err != nil && ctx.Err() == nil {
		f.drop(dropRefused, 1, letter.Subject+": "+err.Error())
		return nil
	}
	return err
}

func (b *Broker) flowOf(service string) *flow {
	b.flows.mu.Lock()
	defer b.flows.mu.Unlock()
	for _, f := range b.flows.running {
		if f.Service == service {
			return f
		}
	}
	return nil
}

// serveResend gives a service the dead letters or the orphans that it has not been given again yet.
func (b *Broker) serveResend(c route.Call) (result api.Resent, err error) {
	orphans, err := strconv.ParseBool(cmp.Or(c.Query("orphans"), "false"))
	if err != nil {
		return result, api.BadRequest("orphans", "want true or false")
	}
	service := c.Var("service")
	f := b.flowOf(service)
	if f == nil {
		return result, api.Refuse(http.StatusNotFound, "no_flow", "see: erwik ps", "no service %.70q is deployed with --on", service)
	}
	if !b.flows.resending.TryLock() {
		return result, api.Refuse(http.StatusConflict, "busy", "try again later", "this node is already sending messages again")
	}
	defer b.flows.resending.Unlock()
	ctx, cancel := context.WithCancel(c.Context())
	defer cancel()
	defer context.AfterFunc(b.streams, cancel)()
	if orphans {
		return f.resendOrphans(ctx)
	}
	return f.resendLetters(ctx)
}

// resendLetters takes the kept dead letters of all nodes.
func (f *flow) resendLetters(ctx context.Context) (result api.Resent, err error) {
	b, letters := f.b, lettersOf(f.Flow)
	if _, kept := b.rules.covering(letters); !kept { // the first letter makes a rule
		return result, nil
	}
	table := record.Open[retain.Cursor](b.cfg.Store, resentRecords)
	defer table.Close()
	stored, err := table.Get(letters)
	if err != nil {
		return result, err
	}
	r := &resender{flow: f, ctx: ctx, done: retain.Cursor{}, ended: map[string]bool{}, id: rand.Text()}
	maps.Copy(r.done, stored.Value)
	if err = b.kept.Replay(ctx, letters, maps.Clone(r.done), r); errors.Is(err, errCaughtUp) {
		err = nil
	}
	if r.Done+r.Failed > 0 {
		err = errors.Join(err, table.Put(b.ctx, letters, r.done))
	}
	if err == nil {
		f.progress.setLetters(uint64(r.Failed))
	}
	return r.Resent, err
}

var errCaughtUp = errors.New("all dead letters were read")

// resendHeader marks the letters that one resender has made, so that it does not take them up.
const resendHeader = "Erwik-Resend"

// resender implements [retain.Sink]. It makes one attempt for each letter.
type resender struct {
	*flow
	api.Resent
	ctx   context.Context
	id    string
	done  retain.Cursor
	ended map[string]bool // the origins in which it has met a letter of its own
}

func (r *resender) Kept(origin string, e journal.Entry, _ retain.Cursor) error {
	m := &nats.Msg{Header: nats.Header{}, Data: e.Data}
	maps.Copy(m.Header, e.Header)
	if r.ended[origin] = r.ended[origin] || m.Header.Get(resendHeader) == r.id; r.ended[origin] {
		return nil
	}
	m.Subject = m.Header.Get(api.SubjectHeader)
	m.Header.Del(api.ErrorHeader)
	m.Header.Del(api.HopsHeader)
	m.Header.Set(resendHeader, r.id)
	j := job{Msg: m, id: fmt.Sprintf("%s-%d", origin, e.Sequence), kept: true}
	response := r.call(r.ctx, j, 1)
	if response.unreached() || r.ctx.Err() != nil && response.status/100 != 2 {
		return api.Refuse(http.StatusServiceUnavailable, "unreached", "run this again when it works",
			"%s has done %d, and now has no working instance", r.Service, r.Done)
	}
	err := fmt.Errorf("it was sent again, and failed with status %d: %.200s", response.status, response.body)
	if response.status/100 == 2 {
		err = r.pass(r.ctx, j, response)
	}
	if err == nil {
		r.Done++
	} else if err := r.bury(r.ctx, m, err); err != nil {
		return err
	} else {
		r.Failed++
	}
	r.done[origin] = e.Sequence
	return nil
}

func (r *resender) Warn(n message.Notice) error {
	r.Warnings = append(r.Warnings, n.Detail)
	return nil
}

func (r *resender) Live(message.Notice) error { return errCaughtUp }
func (r *resender) Flush() error              { return nil }
