// Package task owns background work: a group of goroutines that end together, a loop that repeats a step,
// pauses that grow after failures, and signals that wake a loop. Everything ends with its context.
package task

import (
	"context"
	"sync"
)

// Group runs goroutines until it is closed. It is safe for concurrent use. Make one with [NewGroup].
type Group struct {
	ctx     context.Context
	cancel  context.CancelCauseFunc
	mu      sync.Mutex // orders Go and Stop
	running sync.WaitGroup
}

// NewGroup returns a group whose context ends with parent. The caller must close it.
func NewGroup(parent context.Context) *Group {
	ctx, cancel := context.WithCancelCause(parent)
	return &Group{ctx: ctx, cancel: cancel}
}

// Context ends when the group stops.
func (g *Group) Context() context.Context { return g.ctx }

// Go runs work in a goroutine, unless the group's context has ended. The work must return soon after that.
func (g *Group) Go(work func(context.Context)) (started bool) {
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.ctx.Err() != nil {
		return false
	}
	g.running.Go(func() { work(g.ctx) })
	return true
}

// Stop ends the context with a cause, and waits for all goroutines. None of them may call it.
func (g *Group) Stop(cause error) {
	g.mu.Lock()
	g.cancel(cause)
	g.mu.Unlock()
	g.running.Wait()
}

// Close is Stop with the cause [context.Canceled]. It cannot fail.
func (g *Group) Close() error {
	g.Stop(nil)
	return nil
}
