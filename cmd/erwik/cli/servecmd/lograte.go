package servecmd

import (
	"context"
	"log/slog"
	"sync"
	"time"

	"github.com/erwik/erwik/internal/lib/lru"
)

// This file bounds the rate at which a log repeats a warning or an error, so that one fault cannot fill a
// disk. The first lines with each message always pass, and later ones count those that were left out.

const (
	burst       = 30               // lines with one message before the limit begins
	every       = 10 * time.Second // then one line in this time
	maxMessages = 1024             // that are remembered
)

// LimitLog returns a handler that drops warnings and errors whose message comes too often. Attributes do not
// count, because those of one fault differ by file names and numbers. The next line that passes has the
// number of dropped ones as the attribute "suppressed".
func LimitLog(next slog.Handler) slog.Handler {
	return handler{next, &messages{seen: lru.New[string, *message](maxMessages, nil)}}
}

type handler struct {
	slog.Handler
	messages *messages
}

type messages struct {
	mu   sync.Mutex
	seen *lru.Cache[string, *message]
}

type message struct {
	paid    time.Time // when the lines that have passed are made up for
	dropped int
}

// admit reports whether a line passes, and how many like it were dropped before.
func (all *messages) admit(text string, now time.Time) (passes bool, dropped int) {
	all.mu.Lock()
	defer all.mu.Unlock()
	m, found := all.seen.Get(text)
	if !found {
		m = &message{}
		all.seen.Put(text, m, 1)
	}
	if m.paid.Before(now) {
		m.paid = now
	}
	if m.paid.Sub(now) > (burst-1)*every {
		m.dropped++
		return false, 0
	}
	m.paid = m.paid.Add(every)
	dropped, m.dropped = m.dropped, 0
	return true, dropped
}

func (h handler) Handle(ctx context.Context, r slog.Record) error {
	if r.Level < slog.LevelWarn {
		return h.Handler.Handle(ctx, r)
	}
	passes, dropped := h.messages.admit(r.Message, r.Time)
	if !passes {
		return nil
	}
	if dropped > 0 {
		r = r.Clone()
		r.AddAttrs(slog.Int("suppressed", dropped))
	}
	return h.Handler.Handle(ctx, r)
}

func (h handler) WithAttrs(attrs []slog.Attr) slog.Handler {
	return handler{h.Handler.WithAttrs(attrs), h.messages}
}

func (h handler) WithGroup(name string) slog.Handler {
	return handler{h.Handler.WithGroup(name), h.messages}
}
