package notify

import (
	"fmt"
	"time"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/words"
	"github.com/erwik/erwik/storage"
)

// This file answers for the queues, to doctor and to backups.

const (
	// stuckAfter is how long a recipient may fail before the operator must act.
	stuckAfter = time.Hour
	// dropMemory is how long dropped notifications are reported.
	dropMemory = 24 * time.Hour
)

const mendMail = "correct --smtp, --smtp-password-file or --mail-from, and restart; if the fault was the server's, " +
	"`erwik mail test ADDRESS` resumes it. The node also tries again, at most once an hour"

// troubles is what has gone wrong apart from single recipients.
type troubles struct {
	failure   error // of the last attempt to queue
	dropped   int   // within dropMemory of one another
	droppedAt time.Time
}

func (s *Sender) noteFailure(err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.troubles.failure = err
}

func (s *Sender) noteDropped(count int) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if time.Since(s.troubles.droppedAt) > dropMemory {
		s.troubles.dropped = 0
	}
	s.troubles.dropped, s.troubles.droppedAt = s.troubles.dropped+count, time.Now()
}

// Findings reports recipients that cannot be reached or get closed pages, and notifications that were lost.
func (s *Sender) Findings() (all []api.Finding) {
	add := func(level, text, do string) {
		all = append(all, api.Finding{Level: level, About: "notifications", Text: text, Do: do})
	}
	s.mu.Lock()
	t := s.troubles
	s.mu.Unlock()
	if t.failure != nil {
		add(api.LevelAct, fmt.Sprint("they cannot be queued: ", t.failure), "free some space, or check the disk")
	}
	var p pause
	if s.mailer != nil {
		p = s.mailer.paused()
	}
	if !p.retry.IsZero() {
		add(api.LevelAct, fmt.Sprint("all mail is paused: ", p.cause.delivery(p.retry)), mendMail)
	}
	var blocked []queue
	for _, q := range s.outbox.all() {
		switch {
		case q.User != "" && !p.retry.IsZero():
		case q.isBlocked():
			blocked = append(blocked, q)
		default:
			s.examine(q, add)
		}
	}
	if len(blocked) > 0 {
		users := api.Map(blocked, func(q queue) string { return s.describe(q.recipient) })
		add(api.LevelAct, fmt.Sprintf("mail to %s is refused, and kept: %s", words.List(users), blocked[0].Last), mendMail)
	}
	if time.Since(t.droppedAt) < dropMemory {
		add(api.LevelNote, fmt.Sprintf("%d were dropped as too many or too old, the last %s ago", t.dropped, words.Duration(time.Since(t.droppedAt))),
			"the log names their recipients")
	}
	return all
}

// examine reports the troubles of one recipient.
func (s *Sender) examine(q queue, add func(level, text, do string)) {
	if q.Gone {
		add(api.LevelAct, fmt.Sprintf("%s gets no more events: its receiver has responded with %d", s.describe(q.recipient), q.Last.Status),
			fmt.Sprintf("erwik webhook rm %s; or, if the receiver is back: erwik webhook resend %[1]s", q.Webhook))
		return
	}
	if q.Failures > 0 && len(q.Waiting) > 0 {
		level := api.LevelNote
		if time.Since(q.Waiting[0].Time) > stuckAfter || len(q.Waiting) >= maxQueued {
			level = api.LevelAct
		}
		add(level, fmt.Sprintf("%d wait for %s: %s", len(q.Waiting), s.describe(q.recipient), q.Last),
			"check the receiver; they are tried for three days")
	}
	if len(q.Aside) > 0 {
		last := q.Aside[len(q.Aside)-1].Response
		if time.Since(last.Time) < maxAge {
			text := fmt.Sprintf("%s has refused %s: %s", s.describe(q.recipient), words.Count(len(q.Aside), "event"), last)
			add(api.LevelNote, text, fmt.Sprintf("erwik webhook refused %s; then: erwik webhook resend %[1]s", q.Webhook))
		}
	}
	if time.Since(q.Bounce.Time) < dropMemory {
		add(api.LevelNote, fmt.Sprintf("a mail to %s was refused, and is dropped: %s", s.describe(q.recipient), q.Bounce),
			"check the user's address with `erwik mail test ADDRESS`; their inbox still has the items")
	}
}

// Supplement says how many unsent notifications a backup holds. No sender need be open.
func Supplement(to *storage.Supplement, store *storage.Store) error {
	box, err := openOutbox(store)
	if err != nil {
		return err
	}
	unsent := storage.BackupItem{Kind: "unsent notification"}
	for _, q := range box.all() {
		unsent.Count += len(q.Waiting)
	}
	if unsent.Count > 0 {
		to.Holds = append(to.Holds, unsent)
	}
	return nil
}
