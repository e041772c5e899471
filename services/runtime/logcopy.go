package runtime

import (
	"context"
	"log/slog"
	"sync"
	"time"

	"golang.org/x/time/rate"

	"github.com/erwik/erwik/internal/lib/lru"
)

// The limits of one service in the node's log.
const (
	copiedRate  = 100 // lines a second
	copiedBurst = 1000
)

// logCopy writes the lines of services to the node's log. Nil writes nothing.
type logCopy struct {
	to slog.Handler

	mu      sync.Mutex
	budgets *lru.Cache[string, *lineBudget] // by service
}

type lineBudget struct {
	*rate.Limiter
	dropped int
}

func newLogCopy(to *slog.Logger) *logCopy {
	return &logCopy{to: to.Handler(), budgets: lru.New[string, *lineBudget](maxDeployments, nil)}
}

// write passes the text as a value, which the handler quotes. It ignores the log's level: the operator has asked for it.
func (c *logCopy) write(service, version, instance, text string) {
	if c == nil {
		return
	}
	passes, dropped := c.admit(service)
	if !passes {
		return
	}
	line := slog.NewRecord(time.Now(), slog.LevelInfo, "service output", 0)
	line.Add("service", service, "version", version, "instance", instance, "text", text)
	if dropped > 0 {
		line.Add("suppressed", dropped)
	}
	c.to.Handle(context.Background(), line) // there is no other place to report a failure
}

// admit reports whether a line passes, and how many were dropped since the last one.
func (c *logCopy) admit(service string) (passes bool, dropped int) {
	c.mu.Lock()
	defer c.mu.Unlock()
	budget, found := c.budgets.Get(service)
	if !found {
		budget = &lineBudget{Limiter: rate.NewLimiter(copiedRate, copiedBurst)}
		c.budgets.Put(service, budget, 1)
	}
	if !budget.Allow() {
		budget.dropped++
		return false, 0
	}
	dropped, budget.dropped = budget.dropped, 0
	return true, dropped
}
