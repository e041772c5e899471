// Package notify sends e-mail and webhooks about the edits and comments that this node has accepted. Each
// recipient has a queue on the node's disk, so delivery is in order and at least once, also across restarts.
// Rights are checked when a message is sent, not when it is queued.
package notify

import (
	"cmp"
	"context"
	"fmt"
	"log/slog"
	"net/http"
	"slices"
	"sync"
	"time"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/task"
	"github.com/erwik/erwik/internal/route"
	"github.com/erwik/erwik/internal/state/record"
	"github.com/erwik/erwik/storage"
)

// docs/LIMITS.md lists these limits.
const (
	maxWebhooks = 20
	maxQueued   = 1000 // for one recipient
	maxBatch    = 50   // activities in one mail, or webhooks before the next recipient's turn
	sendTimeout = 15 * time.Second
	maxBackoff  = time.Hour
	maxAge      = 72 * time.Hour
	mailPause   = time.Minute // between two mails to one user, so that a burst of edits is one mail
	pollEvery   = time.Second
)

// Wiki is what notifications need of pages and users.
type Wiki interface {
	// OwnChanges returns some of the edits that this node has accepted after a position. At the end, next is after.
	OwnChanges(after uint64) (changes []api.Activity, next uint64, err error)
	// Distribute returns the activities that concern each user, by ID.
	Distribute([]api.Activity) (map[string][]api.Activity, error)
	PrincipalOf(user string) route.Principal
	// EmailOf returns "" if the user has no address.
	EmailOf(user string) string
	// PagesOf returns the present names of the page of an activity, even if it is deleted there.
	PagesOf(api.Activity) ([]string, error)
	ParseFolder(name string) (string, error)
}

// Config configures a [Sender].
type Config struct {
	Store      *storage.Store
	Wiki       Wiki
	Mail       Mail
	Site, URL  string // of the wiki, for mails
	NoWebhooks bool
	Logger     *slog.Logger
}

// Sender is safe for concurrent use.
type Sender struct {
	Config
	webhooks *record.Table[webhook]
	client   *http.Client
	outbox   *outbox

	mu       sync.Mutex
	troubles troubles
}

// Open reads the queues. Nothing is sent before [Sender.Run].
func Open(cfg Config) (*Sender, error) {
	box, err := openOutbox(cfg.Store)
	if err != nil {
		return nil, fmt.Errorf("read unsent notifications: %w", err)
	}
	return &Sender{Config: cfg, webhooks: record.Open[webhook](cfg.Store, "webhook"), client: newWebhookClient(), outbox: box}, nil
}

// Close must follow the end of Run.
func (s *Sender) Close() error {
	s.client.CloseIdleConnections()
	return s.webhooks.Close()
}

// Run sends until ctx ends. Without mail and webhooks, it only waits for the first webhook.
func (s *Sender) Run(ctx context.Context) {
	loop := task.Loop{What: "queue notifications", Logger: s.Logger, Every: pollEvery, Wake: task.On(s.webhooks.Changed)}
	loop.Run(ctx, func(ctx context.Context) error {
		hooks, err := s.hooks()
		if err == nil && len(hooks) == 0 && s.Mail.Server == "" && len(s.outbox.all()) == 0 {
			return task.ErrIdle
		}
		collectErr := s.collect(ctx)
		deliverErr := s.deliver(ctx, time.Now())
		err = cmp.Or(err, collectErr, deliverErr)
		s.noteFailure(err)
		return err
	})
}

// collect queues the edits since the last call.
func (s *Sender) collect(ctx context.Context) error {
	for position := s.outbox.position(); ctx.Err() == nil; {
		changes, next, err := s.Wiki.OwnChanges(position)
		if err != nil || next == position {
			return err
		}
		if err := s.enqueue(changes, next); err != nil {
			return err
		}
		position = next
	}
	return nil
}

// Add queues a comment.
func (s *Sender) Add(a api.Activity) {
	if err := s.enqueue([]api.Activity{a}, 0); err != nil {
		s.Logger.Warn("queue notifications", "err", err)
	}
}

func (s *Sender) enqueue(activities []api.Activity, position uint64) error {
	hooks, err := s.hooks()
	if err != nil {
		return err
	}
	added := map[recipient][]api.Activity{}
	for id, hook := range hooks {
		added[recipient{Webhook: id}] = slices.DeleteFunc(slices.Clone(activities), hook.ignores)
	}
	if s.Mail.Server != "" && len(activities) > 0 {
		byUser, err := s.Wiki.Distribute(activities)
		if err != nil {
			return err
		}
		for user, concerning := range byUser {
			added[recipient{User: user}] = concerning
		}
	}
	return s.outbox.add(added, position)
}

// deliver gives each recipient that is due one turn.
func (s *Sender) deliver(ctx context.Context, now time.Time) error {
	for _, q := range s.outbox.all() {
		if now.Before(q.Due) || ctx.Err() != nil {
			continue
		}
		send := s.postAll
		if q.User != "" {
			send = s.mail
		}
		sent, failure := send(ctx, q.recipient, q.Waiting[:min(len(q.Waiting), maxBatch)])
		if failure != nil && q.Failures == 0 && ctx.Err() == nil {
			s.Logger.Warn("send a notification; it is tried again", "to", s.describe(q.recipient), "err", failure)
		}
		dropped, err := s.outbox.finish(q.recipient, sent, failure, now)
		if err != nil {
			return err
		}
		if dropped > 0 {
			s.noteDropped(dropped)
			s.Logger.Error("notifications dropped: too many or too old", "to", s.describe(q.recipient), "count", dropped)
		}
	}
	return nil
}

func (s *Sender) describe(to recipient) string {
	if to.User != "" {
		return "the user " + s.Wiki.PrincipalOf(to.User).Name
	}
	return "the webhook " + to.Webhook
}
