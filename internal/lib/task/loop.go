package task

import (
	"cmp"
	"context"
	"errors"
	"log/slog"
	"reflect"
	"time"
)

// Loop repeats a step: at once, whenever it is woken, and after a pause.
type Loop struct {
	// What names the step in the log, such as "track capabilities". Of equal failures in a row, only
	// the first is logged. Without a Logger, none is. The Logger also leads to [Failures].
	What   string
	Logger *slog.Logger
	// Every is the longest pause between two steps. With zero, only Wake starts one.
	Every time.Duration
	// Retry is the pause after a failure, which Wake does not shorten. Zero means Every.
	Retry time.Duration
	// Wake lists what else starts a step. See [On].
	Wake []Source
}

// Source returns a channel that is ready once something has changed, such as [Signal.Changed].
// A loop calls it before each step, so that no change during the step is missed.
type Source = func() <-chan struct{}

// On lists the sources that wake a loop.
func On(sources ...Source) []Source { return sources }

// ErrIdle is returned by a step that has nothing to do until its loop is woken. It is no failure.
var ErrIdle = errors.New("idle")

// Run repeats step until ctx ends.
func (l Loop) Run(ctx context.Context, step func(context.Context) error) {
	attempts := NewAttempts(l.What, l.Logger)
	defer attempts.Note(nil)
	for ctx.Err() == nil {
		woken := make([]<-chan struct{}, len(l.Wake))
		for i, source := range l.Wake {
			woken[i] = source()
		}
		err := step(ctx)
		switch {
		case err == nil:
			attempts.Note(nil)
			Wait(ctx, l.Every, woken...)
		case errors.Is(err, ErrIdle):
			attempts.Note(nil)
			Wait(ctx, 0, woken...)
		case ctx.Err() == nil:
			attempts.Note(err)
			l.pauseAfterFailure(ctx, woken)
		}
	}
}

func (l Loop) pauseAfterFailure(ctx context.Context, woken []<-chan struct{}) {
	if pause := cmp.Or(l.Retry, l.Every); pause > 0 {
		Sleep(ctx, pause)
	} else {
		Wait(ctx, 0, woken...)
	}
}

// Start runs the loop in a group.
func (l Loop) Start(g *Group, step func(context.Context) error) {
	g.Go(func(ctx context.Context) { l.Run(ctx, step) })
}

// Wait returns when one of the channels is ready, when ctx ends, or after pause unless that is zero.
func Wait(ctx context.Context, pause time.Duration, channels ...<-chan struct{}) {
	cases := []reflect.SelectCase{receive(ctx.Done())}
	if pause > 0 {
		cases = append(cases, receive(time.After(pause)))
	}
	for _, c := range channels {
		cases = append(cases, receive(c))
	}
	reflect.Select(cases)
}

func receive[T any](c <-chan T) reflect.SelectCase {
	return reflect.SelectCase{Dir: reflect.SelectRecv, Chan: reflect.ValueOf(c)}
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
