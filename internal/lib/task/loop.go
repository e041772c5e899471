package task

import (
	"context"
	"log/slog"
	"time"
)

// Loop repeats a step: at once, whenever it is woken, and after a pause.
type Loop struct {
	// What names the step in the log, such as "track capabilities". Of equal failures in a row, only
	// the first is logged. Without a Logger, none is.
	What   string
	Logger *slog.Logger
	// Every is the longest pause between two steps. With zero, only Wake starts one.
	Every time.Duration
	// Retry is the pause after a failure, which Wake does not shorten. Zero means Every.
	Retry time.Duration
	// Wake is called before each step, so that no change during the step is missed. It may be nil.
	Wake func() <-chan struct{}
}

// Run repeats step until ctx ends.
func (l Loop) Run(ctx context.Context, step func(context.Context) error) {
	logged := ""
	for ctx.Err() == nil {
		var woken <-chan struct{}
		if l.Wake != nil {
			woken = l.Wake()
		}
		err := step(ctx)
		if err == nil {
			logged = ""
			wait(ctx, l.Every, woken)
			continue
		}
		if l.Logger != nil && err.Error() != logged && ctx.Err() == nil {
			l.Logger.Warn(l.What, "err", err)
		}
		logged = err.Error()
		switch {
		case l.Retry > 0:
			Sleep(ctx, l.Retry)
		case l.Every > 0:
			Sleep(ctx, l.Every)
		default:
			wait(ctx, 0, woken)
		}
	}
}

// Start runs the loop in a group.
func (l Loop) Start(g *Group, step func(context.Context) error) {
	g.Go(func(ctx context.Context) { l.Run(ctx, step) })
}

// wait returns when woken, when ctx ends, or after pause unless that is zero.
func wait(ctx context.Context, pause time.Duration, woken <-chan struct{}) {
	var due <-chan time.Time
	if pause > 0 {
		due = time.After(pause)
	}
	select {
	case <-due:
	case <-woken:
	case <-ctx.Done():
	}
}

// Sleep reports whether the pause has passed before ctx ended.
func Sleep(ctx context.Context, pause time.Duration) bool {
	select {
	case <-time.After(pause):
		return ctx.Err() == nil
	case <-ctx.Done():
		return false
	}
}

// Backoff is a pause that doubles with each failure in a row, from First up to Max.
type Backoff struct{ First, Max time.Duration }

// After returns the pause after so many failures in a row: none after none, First after one.
func (b Backoff) After(failures int) time.Duration {
	if failures <= 0 || b.First <= 0 {
		return 0
	}
	pause := b.First
	for ; failures > 1 && pause < b.Max; failures-- {
		pause *= 2
	}
	return min(pause, b.Max)
}
