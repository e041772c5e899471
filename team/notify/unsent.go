package notify

import (
	"context"
	"fmt"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/words"
)

// OnlyHere lists the events and mail that are not delivered yet. No other node would send them. wait is the advice for
// those that need only time.
func (s *Sender) OnlyHere(ctx context.Context, wait string) (lines []api.OnlyHere, err error) {
	hooks, err := s.hooks()
	if err != nil || len(hooks) == 0 && s.mailer == nil {
		return nil, err
	}
	if err := s.collect(ctx); err != nil { // the newest edits are in no queue yet
		return nil, err
	}
	var mails []queue
	for _, q := range s.outbox.all() {
		if _, exists := hooks[q.Webhook]; exists {
			lines = append(lines, s.unsentEvents(q, wait)...)
		}
		if q.User != "" && s.mailer != nil && len(q.Waiting) > 0 {
			mails = append(mails, q)
		}
	}
	if len(mails) > 0 {
		lines = append(lines, s.unsentMail(mails, wait))
	}
	return lines, nil
}

func (s *Sender) unsentEvents(q queue, wait string) (lines []api.OnlyHere) {
	add := func(count int, text, do string, passes bool) {
		lines = append(lines, api.OnlyHere{
			Kind: api.OnlyHereNotifications, Count: uint64(count), Names: []string{q.Webhook}, Text: text,
			Do: do + "  To go without them:  erwik webhook rm " + q.Webhook, Passes: passes,
		})
	}
	if count := len(q.Waiting); count > 0 {
		add(count, words.Count(count, "event")+" for "+s.describe(q.recipient)+lastFailure(q), wait, true)
	}
	if count := len(q.Aside); count > 0 && s.clock().Sub(q.Aside[count-1].Response.Time) < maxAge { // as long as doctor names them
		text := fmt.Sprintf("%s that %s has refused", words.Count(count, "event"), s.describe(q.recipient))
		add(count, text, "mend the receiver, and then:  erwik webhook resend "+q.Webhook, false)
	}
	return lines
}

func (s *Sender) unsentMail(queues []queue, wait string) api.OnlyHere {
	line := api.OnlyHere{Kind: api.OnlyHereNotifications, Do: wait + "  To go without it, restart without a mail server", Passes: true}
	var users []string
	for _, q := range queues {
		line.Count += uint64(len(q.Waiting))
		users = append(users, s.Wiki.PrincipalOf(q.User).Name)
	}
	line.Names = api.SomeNames(users)
	line.Text = "mail to " + words.List(users) + lastFailure(queues[0])
	return line
}

// lastFailure returns the end of a sentence about a queue whose last attempt has failed, or "".
func lastFailure(q queue) string {
	if q.Failures == 0 {
		return ""
	}
	return fmt.Sprint("; the last attempt: ", q.Last)
}
