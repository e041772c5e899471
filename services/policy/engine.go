package policy

import (
	"bytes"
	"encoding/json"
	"fmt"
	"log/slog"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/lru"
)

const (
	maxDecisions = 2048
	retryAfter   = time.Minute
)

// engine runs the functions of one policy, and remembers their results.
type engine struct {
	proposal
	evaluate  Evaluator
	log       *slog.Logger
	decisions *lru.Cache[string, *decision] // by question
	running   sync.Mutex                    // one new question at a time

	mu       sync.Mutex
	failures map[string]failure // by function
}

type question struct {
	function  string
	arguments []byte
	check     func(result []byte) error
}

func (q question) key() string { return q.function + string(q.arguments) }

// decision has no result if the script lacks the function.
type decision struct {
	api.Decision
	replay func() bool // whether a second run agrees
}

type failure struct {
	question
	err error
	at  time.Time
}

func newEngine(p proposal, evaluate Evaluator, log *slog.Logger) *engine {
	return &engine{
		proposal: p, evaluate: evaluate, log: log,
		decisions: lru.New[string, *decision](maxDecisions, nil), failures: map[string]failure{},
	}
}

// ask returns the result of a function, or a nil decision if the built-in policy applies.
func ask[T any](e *engine, function string, parse func([]byte) (T, error), arguments ...any) (result T, d *decision) {
	if e.Script == "" {
		return result, nil
	}
	d = e.decide(question{function, encode(arguments), func(text []byte) error {
		_, err := parse(text)
		return err
	}})
	if d == nil || len(d.Result) == 0 {
		return result, nil
	}
	result, _ = parse(d.Result) // it was checked
	return result, d
}

func encode[T any](value T) []byte {
	text, _ := json.Marshal(value) // cannot fail for the types of package api
	return text
}

func (e *engine) decide(q question) *decision {
	if d, settled := e.recall(q); settled {
		return d
	}
	e.running.Lock()
	defer e.running.Unlock()
	if d, settled := e.recall(q); settled {
		return d
	}
	return e.run(q)
}

// recall settles all questions to a failing function, so that nobody waits for it twice.
func (e *engine) recall(q question) (d *decision, settled bool) {
	e.mu.Lock()
	defer e.mu.Unlock()
	if _, failing := e.failures[q.function]; failing {
		return nil, true
	}
	return e.decisions.Get(q.key())
}

func (e *engine) run(q question) *decision {
	result, err := e.evaluate(e.Script, q.function, q.arguments)
	if err == nil && len(result) > 0 {
		err = q.check(result)
	}
	log := e.log.With("revision", e.Revision, "function", q.function, "arguments", string(q.arguments))
	e.mu.Lock()
	defer e.mu.Unlock()
	if err != nil {
		log.Error("the policy failed, so the built-in one applies", "err", err)
		e.failures[q.function] = failure{q, err, time.Now()}
		return nil
	}
	log.Info("policy decision", "result", string(result))
	d := &decision{
		api.Decision{Time: time.Now().UTC(), Revision: e.Revision, Function: q.function, Arguments: q.arguments, Result: result},
		sync.OnceValue(func() bool {
			again, err := e.evaluate(e.Script, q.function, q.arguments)
			return err == nil && bytes.Equal(again, result)
		}),
	}
	delete(e.failures, q.function)
	e.decisions.Put(q.key(), d, 1)
	return d
}

func (e *engine) failing() []failure {
	e.mu.Lock()
	defer e.mu.Unlock()
	return api.Map(slices.Sorted(maps.Keys(e.failures)), func(function string) failure { return e.failures[function] })
}

// retry repeats failed questions, because an overloaded machine can exceed the time limit too.
func (e *engine) retry() {
	for _, f := range e.failing() {
		if time.Since(f.at) >= retryAfter {
			e.run(f.question)
		}
	}
}

// alarms describes the failures. Their causes may quote the script.
func (e *engine) alarms(withCause bool) []string {
	return api.Map(e.failing(), func(f failure) string {
		text := fmt.Sprintf("%s of the policy %.10s fails, so the built-in one applies", f.function, e.Revision)
		if withCause {
			text += fmt.Sprintf(": %.300q", f.err)
		}
		return text
	})
}
