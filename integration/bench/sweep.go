//go:build linux

package main

import (
	"errors"
	"fmt"
	"net/http"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"
)

const (
	// maxLaterCalls bounds how often a call that seems to miss its target is timed again, and so does enoughCPU.
	maxLaterCalls = 6
	enoughCPU     = 3 * time.Second

	// slowSweep is the time from which the calls of one kind are worth a line of progress.
	slowSweep = 3 * time.Second

	// operatorRole makes the calls that all users are refused.
	operatorRole = "operator"

	// A node is quiet once it has used less than quietShare of a core for quietFor.
	quietFor   = 3 * time.Millisecond
	quietShare = 0.1

	sweepMethod = "Each route, tool of agents and command, taken from the OpenAPI form of the route table, the list of tools and the shell's completion; " +
		"also WebDAV, git, a synced folder and a call of a service. One wiki has 64 copies of the notes, and the other a tenth of those pages; " +
		"every second page has two revisions. `-wiki DIR` takes other Markdown files. Both wikis have the same, older folder of 30 long pages " +
		"with properties, tasks and comments, in which the calls work. An admin, an editor who may not read half of the wiki, " +
		"and an external user with only that folder each make each call; the operator makes those that none of them may. " +
		"A cost is the node's CPU time until it is quiet, with that of a command, and the bytes that the node allocates. " +
		"A later call is repeated up to six times while it misses its target, and the least cost counts; the indexing that changes leave for later is in [work](#work). " +
		"Costs below 2 ms and 1 MB count as these. Targets apply to later calls; the five dearest first calls are shown too. " +
		"Each row shows the call of its kind that grows most. `-calls FILE` writes the costs of all calls, and `-match` chooses some."
)

// sweepBench times every call in two wikis, of which the second is ten times as large.
type sweepBench struct{ *bench }

// cost is what a call has cost.
type cost struct {
	cpu       time.Duration
	allocated int64
	answer    int64 // bytes
}

// timing describes one user's calls in one wiki.
type timing struct{ first, later cost }

// sweepResult has the timings of a call in the small and the large wiki, or the reason why there are none.
type sweepResult struct {
	call         sweepCall
	role         string
	small, large timing
	refusal      string
}

func (b sweepBench) measure() error {
	chosen, err := regexp.Compile(b.match)
	if err != nil {
		return fmt.Errorf("-match: %w", err)
	}
	dir, names, err := b.sweepFiles()
	if err != nil {
		return err
	}
	team, err := longTexts(dir, names)
	if err != nil {
		return err
	}
	small, err := b.newSweepWiki("small", team, dir, aTenthOf(names))
	if err != nil {
		return err
	}
	defer small.stop()
	large, err := b.newSweepWiki("large", team, dir, names)
	if err != nil {
		return err
	}
	defer large.stop()
	calls, err := b.sweepCalls(small)
	if err != nil {
		return err
	}
	var results []sweepResult
	var failures []error
	for _, c := range calls {
		if !chosen.MatchString(c.String()) {
			continue
		}
		begun := time.Now()
		some, err := sweepOne(c, small, large)
		if err != nil {
			failures = append(failures, fmt.Errorf("%s: %w", c, err))
		}
		if took := time.Since(begun); took > slowSweep {
			fmt.Printf("%s took %.0f s\n", c, took.Seconds())
		}
		results = append(results, some...)
	}
	b.addSweep(results)
	return errors.Join(append(failures, b.writeCalls(results))...)
}

// aTenthOf returns five runs of names from all over the list. Neighbors stay together, as they link to each other.
func aTenthOf(names []string) (tenth []string) {
	for fifth := range slices.Chunk(names, (len(names)+4)/5) {
		tenth = append(tenth, fifth[:len(fifth)/10]...)
	}
	return tenth
}

// sweepOne times a call for each user. If all are refused, the operator makes it.
func sweepOne(c sweepCall, small, large *sweepWiki) (results []sweepResult, err error) {
	if c.skip != "" {
		return []sweepResult{{call: c, refusal: c.skip}}, nil
	}
	for _, user := range sweepUsers() {
		r, err := compareSizes(c, small, large, small.tokens[user.name], large.tokens[user.name])
		if err != nil {
			return nil, err
		}
		r.role = user.role
		results = append(results, r)
	}
	if slices.ContainsFunc(results, sweepResult.isTimed) {
		return results, nil
	}
	r, err := compareSizes(c, small, large, small.key, large.key)
	r.role = operatorRole
	return append(results, r), err
}

func (r sweepResult) isTimed() bool { return r.refusal == "" }

// compareSizes times the first call in both wikis, and then later ones until they meet their target.
func compareSizes(c sweepCall, small, large *sweepWiki, smallToken, largeToken string) (sweepResult, error) {
	r := sweepResult{call: c}
	var spent time.Duration
	for calls := 0; calls < 2 || calls <= maxLaterCalls && spent < enoughCPU && !r.isLaterMet(); calls++ {
		inSmall, smallErr := small.costOf(c, smallToken)
		inLarge, largeErr := large.costOf(c, largeToken)
		err := errors.Join(smallErr, largeErr)
		if refused, isRefused := errors.AsType[refusal](err); isRefused {
			r.refusal = string(refused)
			return r, nil
		}
		if err != nil {
			return r, err
		}
		r.small.add(inSmall, calls)
		r.large.add(inLarge, calls)
		spent += inLarge.cpu
	}
	return r, nil
}

// add takes in the cost of a call that follows some earlier ones.
func (t *timing) add(c cost, earlier int) {
	switch earlier {
	case 0:
		t.first = c
	case 1:
		t.later = c
	default:
		t.later = cost{min(t.later.cpu, c.cpu), min(t.later.allocated, c.allocated), c.answer}
	}
}

// costOf prepares and makes a call.
func (w *sweepWiki) costOf(c sweepCall, token string) (cost, error) {
	w.serial++
	if err := w.prepare(c.preparation()); err != nil {
		return cost{}, err
	}
	w.quiet()
	earlier, err := w.allocated()
	if err != nil {
		return cost{}, err
	}
	before, err := w.allocated()
	if err != nil {
		return cost{}, err
	}
	cpuBefore := w.quiet()
	got, err := c.do.run(w, token)
	if err != nil {
		return cost{}, err
	}
	cpu := w.quiet() - cpuBefore + got.cpu
	after, err := w.allocated()
	forMetrics := before - earlier
	return cost{cpu, max(0, after-before-forMetrics), got.bytes}, err
}

// quiet waits until the process has nothing to do, or for maxBusy, and returns its CPU time.
func (p *process) quiet() time.Duration {
	used := p.processor()
	for end := time.Now().Add(maxBusy); time.Now().Before(end); {
		before := used
		time.Sleep(quietFor)
		used = p.processor()
		if (used - before).Seconds() < quietShare*quietFor.Seconds() {
			break
		}
	}
	return used
}

// allocated returns the bytes that the node has allocated since its start.
func (w *sweepWiki) allocated() (int64, error) {
	status, text, err := sendTo(w.address, w.key, http.MethodGet, "/-/metrics", "")
	if err != nil {
		return 0, err
	}
	_, rest, _ := strings.Cut(string(text), "\nerwik_allocated_bytes_total")
	line, _, _ := strings.Cut(rest, "\n")
	bytes, err := strconv.ParseFloat(line[strings.LastIndexByte(line, ' ')+1:], 64)
	if err != nil {
		return 0, fmt.Errorf("the metrics (status %d) do not tell the allocated bytes: %w", status, err)
	}
	return int64(bytes), nil
}
