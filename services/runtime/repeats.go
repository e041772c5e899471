package runtime

import (
	"slices"
	"strings"
	"sync"

	"github.com/erwik/erwik/internal/api"
)

// A process that exits may lack something on its host, so others try it too. This file tells its failure only once.

// refusals has each reason for which hosts have failed once, in the order of their first use.
type refusals []refusal

type refusal struct{ hosts, reason string }

func (all refusals) with(host string, err error) refusals {
	at := slices.IndexFunc(all, func(r refusal) bool { return r.reason == err.Error() })
	if at < 0 {
		return append(all, refusal{hosts: host, reason: err.Error()})
	}
	all[at].hosts += ", " + host
	return all
}

func (all refusals) String() string {
	return strings.Join(api.Map(all, func(r refusal) string { return r.hosts + ": " + r.reason }), "; ")
}

// trialOutput passes on what hosts report, except the lines that another host has reported before.
type trialOutput struct {
	report progress

	mu      sync.Mutex
	firstBy map[string]string // the hosts of the first maxLogLines lines
}

func newTrialOutput(report progress) *trialOutput {
	return &trialOutput{report: report, firstBy: make(map[string]string)}
}

func (o *trialOutput) of(host string) progress {
	note := sync.OnceFunc(func() { o.report.printf("note: lines that %s only repeats are left out", host) })
	return func(line string) {
		if o.isRepeat(host, line) {
			note()
		} else {
			o.report(line)
		}
	}
}

func (o *trialOutput) isRepeat(host, line string) bool {
	o.mu.Lock()
	defer o.mu.Unlock()
	first, seen := o.firstBy[line]
	if !seen && len(o.firstBy) < maxLogLines {
		o.firstBy[line] = host
	}
	return seen && first != host
}
