package broker

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"sync"
	"time"
	"unicode/utf8"

	"github.com/nats-io/nats.go"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/internal/lib/message"
	"github.com/erwik/erwik/internal/lib/subject"
	"github.com/erwik/erwik/internal/route"
	"github.com/erwik/erwik/services/broker/bus"
	"github.com/erwik/erwik/services/broker/journal"
	"github.com/erwik/erwik/services/broker/retain"
)

const (
	maxSubscriptions = 256 // over HTTP
	keepAliveTime    = 15 * time.Second
	stallTime        = 30 * time.Second
	eventBuffer      = 32 << 10
)

var (
	errSlow   = errors.New("the subscriber is too slow, and has missed messages; keep the subject and replay it, or use a queue group")
	errRights = errors.New("the subscriber's rights have changed or were revoked")
)

// subscription is a stream of server-sent events. It implements retain.Sink.
type subscription struct {
	call           route.Call
	pattern, queue string
	from           retain.Cursor // nil: no replay
	readAll        bool

	mu     sync.Mutex
	buffer []byte
}

func (b *Broker) parseSubscription(c route.Call) (s *subscription, err error) {
	s = &subscription{call: c, pattern: c.Var("subject"), queue: c.Query("queue"), readAll: c.Principal().Can(authz.ReadAll)}
	from := cmp.Or(c.R.Header.Get("Last-Event-ID"), c.Query("from"))
	switch err := c.Principal().CheckSubscribe(s.pattern); {
	case err != nil:
		return nil, err
	case s.queue != "" && (subject.Check(s.queue) != nil || strings.HasPrefix(s.queue, bus.LocalQueue)):
		return nil, api.BadRequest("queue", "want a name such as workers")
	case s.queue != "" && !s.readAll && subject.Overlap(s.pattern, subject.Wiki): // it would swallow its share of them
		return nil, c.Principal().Deny("join a queue group for subjects that include %s", subject.Wiki)
	case from == "":
		return s, nil
	case s.queue != "":
		return nil, api.BadRequest("queue", "a queue group shares live messages, and cannot replay")
	}
	if s.from, err = retain.ParseCursor(from); err != nil {
		return nil, api.BadRequest("from", "%v", err)
	}
	if !slices.ContainsFunc(b.rules.all(), func(r retain.Rule) bool { return subject.Overlap(r.Pattern, s.pattern) }) {
		return nil, errNotKept(s.pattern)
	}
	return s, nil
}

func (b *Broker) serveSubscription(c route.Call) error {
	s, err := b.parseSubscription(c)
	if err != nil || c.R.Method == http.MethodHead {
		return err
	}
	if err := b.subscriptions.acquire("subscriptions over HTTP"); err != nil {
		return err
	}
	defer b.subscriptions.release()
	ctx, end := context.WithCancelCause(c.Context())
	defer end(nil)
	defer context.AfterFunc(b.streams, func() { end(errClosed) })()
	box := newMailbox(maxMailbox, &b.buffered)
	defer box.close()
	if !b.replays(s, s.pattern) {
		live, err := b.in.QueueSubscribe(s.pattern, s.queue, func(m *nats.Msg) {
			if !b.replays(s, m.Subject) && !box.put(m) {
				end(errSlow)
				box.close()
			}
		})
		defer live.Unsubscribe()
		if err := cmp.Or(err, b.in.FlushTimeout(flushTime)); err != nil {
			return err
		}
	}
	b.stream(ctx, end, s, box)
	return nil
}

// replays reports whether a subscription gets a subject from the journals, and not from NATS.
func (b *Broker) replays(s *subscription, pattern string) (kept bool) {
	if s.from != nil {
		_, kept = b.rules.covering(pattern)
	}
	return kept
}

// stream responds until ctx ends, and then says why.
func (b *Broker) stream(ctx context.Context, end context.CancelCauseFunc, s *subscription, box *mailbox) {
	s.call.NoStore()
	s.call.W.Header().Set("Content-Type", "text/event-stream; charset=utf-8")
	s.call.W.Header().Set("X-Accel-Buffering", "no")
	s.write(": subscribed\n\n")
	var replaying sync.WaitGroup
	if s.from == nil {
		s.Live(message.Notice{})
	} else {
		replaying.Go(func() { end(b.kept.Replay(ctx, s.pattern, s.from, s)) })
	}
	end(s.forward(ctx, box))
	replaying.Wait()
	s.event("error", message.Notice{Detail: cmp.Or(s.checkRights(), context.Cause(ctx)).Error()})
	s.send()
}

func (s *subscription) forward(ctx context.Context, box *mailbox) (err error) {
	for pulse := time.Tick(keepAliveTime); ; box.done() {
		if err := cmp.Or(err, s.Flush()); err != nil {
			return err
		}
		select {
		case <-box.ready:
			for _, m := range box.take() {
				if err := s.message(message.Message{Subject: m.Subject, Headers: m.Header, Reply: m.Reply}, m.Data); err != nil {
					return err
				}
			}
		case <-pulse:
			err = s.write(": alive\n\n")
		case <-ctx.Done():
			return ctx.Err()
		}
	}
}

func (s *subscription) Warn(n message.Notice) error { return s.event("warning", n) }
func (s *subscription) Live(n message.Notice) error { return s.event("live", n) }

func (s *subscription) Kept(origin string, e journal.Entry, after retain.Cursor) error {
	return s.message(message.Message{
		Subject: e.Subject, Headers: e.Header, Origin: origin, Sequence: e.Sequence, Time: e.Time, Cursor: after.String(),
	}, e.Data)
}

func (s *subscription) message(m message.Message, data []byte) error {
	if subject.Covers(subject.System, m.Subject) || subject.Covers(subject.Wiki, m.Subject) && !s.principal().Can(authz.ReadAll) {
		return nil
	}
	if m.Binary = data; utf8.Valid(data) {
		m.Data, m.Binary = string(data), nil
	}
	text, err := json.Marshal(m)
	switch {
	case err != nil:
		return err
	case m.Cursor != "":
		return s.write("event: message\nid: %s\ndata: %s\n\n", m.Cursor, text)
	}
	return s.write("event: message\ndata: %s\n\n", text)
}

func (s *subscription) event(name string, n message.Notice) error {
	text, _ := json.Marshal(n) // cannot fail for texts
	return s.write("event: %s\ndata: %s\n\n", name, text)
}

func (s *subscription) write(format string, args ...any) error {
	s.mu.Lock()
	s.buffer = fmt.Appendf(s.buffer, format, args...)
	full := len(s.buffer) >= eventBuffer
	s.mu.Unlock()
	if full {
		return s.Flush()
	}
	return nil
}

// principal returns the subscriber's rights as they are now.
func (s *subscription) principal() authz.Principal { return s.call.Host.Principal(s.call.R) }

// checkRights discards what is buffered if the subscription is no longer allowed.
func (s *subscription) checkRights() error {
	if p := s.principal(); p.Can(authz.Edit) && p.Can(authz.ReadAll) == s.readAll {
		return nil
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.buffer = nil
	return errRights
}

func (s *subscription) Flush() error { return cmp.Or(s.checkRights(), s.send()) }

func (s *subscription) send() error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if len(s.buffer) == 0 {
		return nil
	}
	control := http.NewResponseController(s.call.W)
	control.SetWriteDeadline(time.Now().Add(stallTime))
	_, err := s.call.W.Write(s.buffer)
	s.buffer = nil
	return cmp.Or(err, control.Flush())
}
