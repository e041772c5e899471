package broker

import (
	"context"
	"fmt"
	"iter"
	"maps"
	"slices"
	"time"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/subject"
	"github.com/erwik/erwik/internal/lib/words"
	"github.com/erwik/erwik/services/broker/journal"
	"github.com/erwik/erwik/storage"
)

// This file names the jobs that flows do not do: to doctor, and to whoever deploys a service.

const (
	dropAlarmTime = time.Hour          // for which doctor asks for action after a drop
	dropNoteTime  = 7 * 24 * time.Hour // for which it mentions one
)

// dropKind says why a flow has lost messages. The values are stored.
type dropKind string

const (
	dropUnkept  dropKind = "unkept"
	dropRefused dropKind = "refused"
	dropExpired dropKind = "expired"
	dropPattern dropKind = "pattern"
	dropCursor  dropKind = "cursor"
)

// drop counts the messages that were lost for one reason, since a pause of dropNoteTime.
type drop struct {
	Count uint64    `json:"count"`
	Last  time.Time `json:"last"`
}

// drop notes lost messages for doctor. The detail goes to the log only, because it may quote a response.
func (f *flow) drop(kind dropKind, count uint64, detail string) {
	f.b.bus.Drop("the flow of " + f.Service + ": " + detail)
	f.progress.noteDrop(kind, count)
}

func (p *progress) noteDrop(kind dropKind, count uint64) {
	p.change(func() {
		if p.stored.Drops == nil {
			p.stored.Drops = map[dropKind]drop{}
		}
		p.stored.Drops[kind] = p.stored.Drops[kind].plus(count)
	})
}

func (p *progress) noteLetter() { p.change(func() { p.stored.Letters = p.stored.Letters.plus(1) }) }

// setLetters counts only the letters that have failed again.
func (p *progress) setLetters(count uint64) {
	p.change(func() { p.stored.Letters = drop{}.plus(count) })
}

func (d drop) plus(count uint64) drop {
	if time.Since(d.Last) < dropNoteTime {
		count += d.Count
	}
	return drop{Count: count, Last: time.Now().UTC()}
}

func flowFinding(level, service, text, do string) api.Finding {
	return api.Finding{Level: level, About: "flow " + service, Text: text, Do: do}
}

func (p *progress) dropFindings() (all []api.Finding) {
	p.mu.Lock()
	defer p.mu.Unlock()
	pattern := ""
	if count := len(p.stored.Cursors); count > 0 {
		pattern = p.stored.Cursors[count-1].On
	}
	for _, kind := range slices.Sorted(maps.Keys(p.stored.Drops)) {
		d, level := p.stored.Drops[kind], api.LevelAct
		age := time.Since(d.Last)
		if age > dropNoteTime {
			continue
		}
		if age > dropAlarmTime {
			level = api.LevelNote
		}
		text, do := kind.explain(words.Count(d.Count, "message"), api.Flow{Service: p.service, On: pattern})
		all = append(all, flowFinding(level, p.service, fmt.Sprintf("%s; last seen %s ago", text, words.Duration(age)), do))
	}
	if d := p.stored.Letters; d.Count > 0 && time.Since(d.Last) < dropNoteTime {
		text := fmt.Sprintf("it gave up %s, the last %s ago; they are kept as dead letters", words.Count(d.Count, "message"), words.Duration(time.Since(d.Last)))
		all = append(all, flowFinding(api.LevelNote, p.service, text, "once the service works, unless you have done so:  erwik topic resend "+p.service))
	}
	return all
}

func (kind dropKind) explain(messages string, f api.Flow) (text, do string) {
	const again = "publish again what is missing"
	switch kind {
	case dropUnkept:
		return fmt.Sprintf("it gave up %s, and nobody kept or received %s", messages, lettersOf(f)),
			"this node's log has the reasons. Make room for a rule (erwik topic ls), and " + again
	case dropExpired:
		return fmt.Sprintf("it lost up to %s to expiry or damage", messages),
			"raise --for or --max-bytes of  erwik topic keep , or let the service work faster, and " + again
	case dropPattern:
		return fmt.Sprintf("it lost up to %s of a pattern that was %d changes of --on ago", messages, maxCursors), again
	case dropCursor:
		return "its cursor was unreadable, so it skipped the messages that waited", "check the disk, and " + again
	default:
		return fmt.Sprintf("it gave up %s, and could publish no dead letter", messages), "this node's log has the reasons; " + again
	}
}

// checkFlows counts the jobs that no flow of this node is going to do.
func (b *Broker) checkFlows(ctx context.Context) {
	var all []api.Finding
	for _, f := range b.runningFlows() {
		all = append(all, f.leftFindings(ctx)...)
		all = append(all, f.orphanFindings(ctx)...)
	}
	b.flows.undone.Store(&all)
}

func (b *Broker) flowFindings() (all []api.Finding) {
	for _, p := range b.allProgress() {
		all = append(all, p.dropFindings()...)
	}
	if undone := b.flows.undone.Load(); undone != nil {
		all = append(all, *undone...)
	}
	return all
}

// leftFindings reports the jobs that waited when --on changed, and that it no longer matches.
func (f *flow) leftFindings(ctx context.Context) (all []api.Finding) {
	history := f.progress.cursors()
	patterns := api.Map(history, func(c *flowCursor) string { return c.On })
	for i, c := range history[:len(history)-1] {
		if count := f.countWaiting(ctx, c, patterns[i+1:]); count > 0 {
			all = append(all, flowFinding(api.LevelNote, f.Service,
				fmt.Sprintf("a change of --on has left %s of %s undone", words.Count(count, "job"), c.On),
				fmt.Sprintf("to finish them before they expire:  erwik redeploy %s --on %s", f.Service, words.Quote(c.On))))
		} else if ctx.Err() != nil {
			all = append(all, flowFinding(api.LevelNote, f.Service,
				"there was no time to count the jobs of "+c.On+" that a change of --on may have left undone", "ask again"))
		}
	}
	return all
}

// countWaiting counts the jobs that a cursor left when it ended, except those of some patterns.
func (f *flow) countWaiting(ctx context.Context, c *flowCursor, except []string) (count uint64) {
	if subject.AnyCovers(except, c.On) {
		return 0
	}
	p := f.progress
	for _, own := range overlapping(f.b.kept.Own(), c.On) {
		p.mu.Lock()
		start, end := p.stored.Cursors.start(own, c.On), c.End[own.ID]
		p.mu.Unlock()
		for e := range entries(ctx, own.Read(start), end, c.On) {
			p.mu.Lock()
			if !subject.AnyCovers(except, e.Subject) && p.stored.Cursors.waits(own.ID, e) {
				count++
			}
			p.mu.Unlock()
		}
	}
	return count
}

// entries yields the readable messages of a pattern up to a sequence number, until ctx ends.
func entries(ctx context.Context, r *journal.Reader, end uint64, pattern string) iter.Seq[journal.Entry] {
	return func(yield func(journal.Entry) bool) {
		for r.After < end && ctx.Err() == nil {
			batch, err := r.Next() // the findings about kept messages name damage
			if len(batch) == 0 && err == nil {
				return
			}
			for _, e := range batch {
				if e.Sequence <= end && subject.Covers(pattern, e.Subject) && !yield(e) {
					return
				}
			}
		}
	}
}

// FlowAdvice returns what to tell an admin who deploys a flow, whose On may be empty. before is the On of the
// deployed version, if there is one. The broker need not run.
func FlowAdvice(store *storage.Store, f api.Flow, before string) (lines []string, err error) {
	kept, err := keptPatterns(store)
	if err != nil {
		return nil, err
	}
	isKept := func(pattern string) bool {
		return pattern != "" && slices.ContainsFunc(kept, func(k string) bool { return subject.Overlap(k, pattern) })
	}
	if before == "" && f.On != "" { // it may have been stopped
		if before, err = lastPattern(store, f.Service); err != nil {
			return nil, err
		}
	}
	if isKept(before) && !subject.Covers(f.On, before) {
		lines = append(lines, fmt.Sprintf("warning: waiting jobs of %s stay undone unless --on matches them, now or before they expire", before))
		if f.On != "" {
			lines[0] += "; erwik doctor counts them at each node"
		}
	}
	return lines, nil
}

func lastPattern(store *storage.Store, service string) (string, error) {
	all, err := readProgress(store)
	if p := all[service]; p != nil && len(p.stored.Cursors) > 0 {
		return p.stored.Cursors[len(p.stored.Cursors)-1].On, err
	}
	return "", err
}
