package task

import (
	"cmp"
	"log/slog"
	"slices"
	"sync"
	"time"
)

// Work keeps failing once it has failed so often in a row, and for so long. Shorter trouble, such as a neighbor's
// restart, needs nobody.
const (
	lastingCount = 3
	lastingTime  = time.Minute
)

// Failure describes the failures in a row of some work.
type Failure struct {
	What  string
	Count int
	Since time.Time
	Last  error
}

// Failures knows which work is failing. Its zero value is ready, and it is safe for concurrent use.
type Failures struct {
	mu      sync.Mutex
	current map[*Attempts]Failure
}

// Watch returns a logger like log. All loops and attempts that get it, or one derived from it, report to f. The logger
// is the carrier because all background work has one already, so no feature can forget to report.
func (f *Failures) Watch(log *slog.Logger) *slog.Logger { return slog.New(watched{log.Handler(), f}) }

type watched struct {
	slog.Handler
	failures *Failures
}

func (w watched) WithAttrs(attrs []slog.Attr) slog.Handler {
	return watched{w.Handler.WithAttrs(attrs), w.failures}
}

func (w watched) WithGroup(name string) slog.Handler {
	return watched{w.Handler.WithGroup(name), w.failures}
}

// Lasting returns the work that keeps failing, sorted by name.
func (f *Failures) Lasting() (all []Failure) {
	f.mu.Lock()
	defer f.mu.Unlock()
	for _, failure := range f.current {
		if failure.Count >= lastingCount && time.Since(failure.Since) >= lastingTime {
			all = append(all, failure)
		}
	}
	slices.SortFunc(all, func(a, b Failure) int { return cmp.Compare(a.What, b.What) })
	return all
}

// Attempts takes the results of repeated work. A [Loop] has its own. It is safe for concurrent use.
type Attempts struct {
	what     string
	log      *slog.Logger
	failures *Failures
}

// NewAttempts names some work, as [Loop.What] does. log may be nil.
func NewAttempts(what string, log *slog.Logger) *Attempts {
	a := &Attempts{what, cmp.Or(log, slog.New(slog.DiscardHandler)), new(Failures)}
	if w, ok := a.log.Handler().(watched); ok {
		a.failures = w.failures
	}
	return a
}

// Note takes the result of one attempt, or nil if the work is no longer needed. Of equal failures in a row, it logs
// only the first.
func (a *Attempts) Note(err error) {
	before := a.count(err)
	if err != nil && (before == nil || before.Error() != err.Error()) {
		a.log.Warn(a.what, "err", err)
	}
}

func (a *Attempts) count(err error) (before error) {
	f := a.failures
	f.mu.Lock()
	defer f.mu.Unlock()
	old := f.current[a]
	if err == nil {
		delete(f.current, a)
		return old.Last
	}
	if f.current == nil {
		f.current = map[*Attempts]Failure{}
	}
	f.current[a] = Failure{a.what, old.Count + 1, cmp.Or(old.Since, time.Now()), err}
	return old.Last
}
