package notify

import (
	"slices"
	"strings"
	"time"
	"unicode"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/clip"
	"github.com/erwik/erwik/internal/lib/task"
)

// recipient has either field.
type recipient struct {
	User    string `json:"user,omitempty"`
	Webhook string `json:"webhook,omitempty"`
}

func (r recipient) key() string { return r.User + r.Webhook }

// queue is what this node knows about one recipient.
type queue struct {
	recipient
	Waiting []api.Activity `json:"waiting"`
	// Offered counts the activities of a mail that the server may have taken. Each further attempt sends just these.
	Offered   int                `json:"offered,omitempty"`
	Last      api.Delivery       `json:"last,omitzero"`
	NotBefore time.Time          `json:"not_before,omitzero"` // as the receiver has asked
	Gone      bool               `json:"gone,omitempty"`      // the receiver wants no more
	Aside     []api.RefusedEvent `json:"aside,omitempty"`
	// Moves has the waiting renames of a user, by the IDs of their activities.
	Moves map[string]move `json:"moves,omitempty"`
	// A restart forgets the rest, and so tries again at once.
	Due      time.Time    `json:"-"`
	Claimed  int          `json:"-"` // how many activities a sender may be putting into a mail
	Failures int          `json:"-"`
	Overflow int          `json:"-"` // activities that found no room
	Bounce   api.Delivery `json:"-"` // the refusal of a mail, unless a later one was accepted
}

// verdict says what follows from an attempt.
type verdict int

const (
	postponed verdict = iota // it is tried again
	accepted
	skipped // nothing was to be sent
	refused // it would fail again
	gone    // so would all others
)

// attempt is the result of sending the first activities of a queue.
type attempt struct {
	verdict verdict
	count   int // of activities
	status  int // of HTTP or SMTP; 0 without a response
	text    string
	wait    time.Duration // the least pause before the next attempt
}

func failed(err error) attempt { return attempt{verdict: postponed, text: err.Error()} }

func (a attempt) delivery(now time.Time) api.Delivery {
	return api.Delivery{Time: now, Accepted: a.verdict == accepted, Status: a.status, Text: line(a.text, maxResponse)}
}

func (q *queue) isDue(now time.Time) bool {
	return len(q.Waiting) > 0 && !q.Gone && !now.Before(q.Due) && !now.Before(q.NotBefore)
}

// isBlocked reports whether a mail waits although the server's refusal was a permanent one.
func (q *queue) isBlocked() bool {
	return q.User != "" && q.Failures > 0 && len(q.Waiting) > 0 && q.Last.Status >= 500 && q.Last.Status != statusNoRoom
}

// push appends as many activities as have room, and returns their number.
func (q *queue) push(activities []api.Activity) int {
	q.Waiting = slices.Concat(q.Waiting, activities)
	if q.User != "" {
		q.foldMoves()
	}
	surplus := max(0, len(q.Waiting)-maxQueued)
	q.Waiting = q.Waiting[:len(q.Waiting)-surplus]
	return len(activities) - surplus
}

// settle applies an attempt, and counts the activities that were dropped as too many or too old.
func (q *queue) settle(a attempt, now time.Time) (dropped int) {
	dropped, q.Overflow, q.Claimed = q.Overflow, 0, 0
	if a.verdict != skipped {
		q.Last = a.delivery(now)
	}
	if a.verdict == postponed {
		return dropped + q.postpone(a.wait, now)
	}
	if a.verdict == gone {
		q.Gone, a.count = true, len(q.Waiting)
	}
	if q.Webhook != "" && (a.verdict == refused || a.verdict == gone) {
		dropped += q.setAside(q.Waiting[:a.count])
	}
	q.Waiting = slices.Clone(q.Waiting[a.count:])
	q.Offered, q.Failures, q.NotBefore = 0, 0, time.Time{}
	q.Moves = q.waitingMoves()
	if q.User != "" {
		q.Due = now.Add(mailPause)
	}
	if q.User != "" && a.verdict == refused {
		q.Bounce = q.Last
	} else if a.verdict == accepted {
		q.Bounce = api.Delivery{}
	}
	return dropped
}

func (q *queue) postpone(wait time.Duration, now time.Time) (expired int) {
	q.Failures++
	q.Due = now.Add(task.Backoff{First: time.Second, Max: maxBackoff}.After(q.Failures))
	switch {
	case wait == 0:
	case q.User != "": // a restart, which may bring other settings, ends this pause
		q.Due = now.Add(wait)
	default:
		q.NotBefore = now.Add(min(wait, maxRetryAfter))
	}
	isOld := func(a api.Activity) bool { return now.Sub(a.Time) > maxAge }
	before := len(q.Waiting)
	q.Offered = len(slices.DeleteFunc(slices.Clone(q.Waiting[:q.Offered]), isOld))
	q.Waiting = slices.DeleteFunc(slices.Clone(q.Waiting), isOld)
	return before - len(q.Waiting)
}

// setAside keeps the newest refused events, and counts those that had to make room.
func (q *queue) setAside(activities []api.Activity) (dropped int) {
	aside := slices.Clone(q.Aside)
	for _, a := range activities {
		aside = append(aside, api.RefusedEvent{Event: a, Response: q.Last})
	}
	dropped = max(0, len(aside)-maxAside)
	q.Aside = slices.Clone(aside[dropped:])
	return dropped
}

// reopen ends all pauses of a webhook.
func (q *queue) reopen() {
	q.Gone, q.Failures = false, 0
	q.Due, q.NotBefore = time.Time{}, time.Time{}
}

// line makes foreign text one line of at most so many bytes, which can steer neither a terminal nor the direction
// of the text around it.
func line(text string, limit int) string {
	text = strings.Map(func(r rune) rune {
		if unicode.IsControl(r) || unicode.Is(unicode.Bidi_Control, r) {
			return ' '
		}
		return r
	}, text)
	text = strings.Join(strings.Fields(text), " ")
	if len(text) <= limit {
		return text
	}
	const more = "…"
	return clip.To(text, limit-len(more)) + more
}
