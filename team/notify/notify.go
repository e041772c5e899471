// Package notify sends e-mail and webhooks about the edits and comments that this node has accepted. Each
// recipient has a queue on the node's disk and a sender of its own, so delivery is in order, and no recipient delays
// another. Only a crash or a lost response repeats a message. Rights are checked when it is sent, not when it is queued.
package notify

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"slices"
	"sync"
	"time"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/internal/lib/task"
	"github.com/erwik/erwik/internal/state/record"
	"github.com/erwik/erwik/storage"
)

// docs/reference/limits.md lists these limits.
const (
	maxWebhooks   = 20
	maxQueued     = 1000             // for one recipient
	maxAside      = 100              // refused events of one webhook
	maxBatch      = 50               // activities in one mail
	maxMailing    = 4                // connections to the mail server
	maxResponse   = 300              // bytes that are kept of a response
	sendTimeout   = 15 * time.Second // for a webhook, or to reach the mail server
	stepTimeout   = time.Minute      // for the mail server's response to a command
	maxBackoff    = time.Hour
	maxRetryAfter = 6 * time.Hour
	maxAge        = 72 * time.Hour
	mailPause     = time.Minute // between two mails to one user, so that a burst of edits is one mail
	pollEvery     = time.Second
)

// Wiki is what notifications need of pages and users.
type Wiki interface {
	// OwnChanges returns some of the edits that this node has accepted after a position. At the end, next is after.
	OwnChanges(after uint64) (changes []api.Activity, next uint64, err error)
	// Distribute returns the activities that concern each user, by ID.
	Distribute([]api.Activity) (map[string][]api.Activity, error)
	PrincipalOf(user string) authz.Principal
	// DisplayName returns "" unless there is a user with this ID who has one.
	DisplayName(user string) string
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
	Site       func() string // returns the present name of the wiki
	URL        string        // of the wiki, for mails and links
	NoWebhooks bool
	Rules      func() (authz.Rulebook, error) // all of them
	Logger     *slog.Logger
}

// Sender is safe for concurrent use.
type Sender struct {
	Config
	webhooks *record.Table[webhook]
	chats    *record.Table[webhook]
	filtered *record.Table[webhook]
	client   *webhookClient
	mailer   *mailer // nil without a server
	outbox   *outbox
	wake     task.Signal // a recipient may have become due
	clock    func() time.Time

	collecting sync.Mutex // so that no edit is queued twice

	mu       sync.Mutex
	troubles troubles
}

// Open reads the queues. Nothing is sent before [Sender.Run].
func Open(cfg Config) (*Sender, error) {
	box, err := openOutbox(cfg.Store)
	if err != nil {
		return nil, fmt.Errorf("read unsent notifications: %w", err)
	}
	s := &Sender{Config: cfg, client: newWebhookClient(http.ProxyFromEnvironment), outbox: box, clock: time.Now}
	if cfg.Mail.Server != "" {
		server, err := cfg.Mail.parse()
		if err != nil {
			return nil, err
		}
		server.helloName = helloName(cfg.URL)
		s.mailer = &mailer{server: server, turn: make(chan struct{}, 1)}
	}
	s.webhooks = record.Open[webhook](cfg.Store, hookType)
	s.chats = record.Open[webhook](cfg.Store, chatType)
	s.filtered = record.Open[webhook](cfg.Store, filteredType)
	return s, nil
}

// Close must follow the end of Run.
func (s *Sender) Close() error {
	s.client.close()
	return errors.Join(s.webhooks.Close(), s.chats.Close(), s.filtered.Close())
}

// Run sends until ctx ends. Without mail and webhooks, it only waits for the first webhook.
func (s *Sender) Run(ctx context.Context) {
	senders := task.NewGroup(ctx)
	defer senders.Close()
	wake := task.On(s.webhooks.Changed, s.chats.Changed, s.filtered.Changed, s.wake.Changed)
	loop := task.Loop{What: "queue notifications", Logger: s.Logger, Every: pollEvery, Wake: wake}
	loop.Run(ctx, func(ctx context.Context) error {
		hooks, err := s.forgetRemovedHooks()
		if err == nil && hooks == 0 && s.mailer == nil && s.outbox.isIdle() {
			s.noteFailure(nil)
			return task.ErrIdle
		}
		saveErr := s.outbox.save()
		collectErr := s.collect(ctx)
		for _, to := range s.outbox.claim(s.clock()) {
			senders.Go(func(ctx context.Context) { s.serve(ctx, to) })
		}
		err = cmp.Or(err, saveErr, collectErr)
		s.noteFailure(err)
		return err
	})
}

// forgetRemovedHooks drops the queues of webhooks that are no more, and counts the others.
func (s *Sender) forgetRemovedHooks() (left int, err error) {
	queues := s.outbox.all() // first, so that none belongs to a webhook that is newer than the list
	hooks, err := s.hooks()
	if err != nil {
		return 0, err
	}
	for _, q := range queues {
		if _, exists := hooks[q.Webhook]; q.Webhook != "" && !exists {
			err = errors.Join(err, s.outbox.forget(q.recipient))
		}
	}
	return len(hooks), err
}

// collect queues the edits since the last call.
func (s *Sender) collect(ctx context.Context) error {
	for ctx.Err() == nil {
		found, err := s.collectSome()
		if err != nil || !found {
			return err
		}
	}
	return nil
}

// collectSome queues the next edits, and reports whether there were any commits.
func (s *Sender) collectSome() (found bool, err error) {
	s.collecting.Lock()
	defer s.collecting.Unlock()
	position := s.outbox.position()
	changes, next, err := s.Wiki.OwnChanges(position)
	if err != nil || next == position {
		return false, err
	}
	return true, s.enqueue(changes, next)
}

// Add queues a comment or a mention. It follows the edits before it, unless very many of those wait.
func (s *Sender) Add(a api.Activity) {
	hooks, _ := s.hooks() // enqueue reports the error
	if len(hooks) > 0 || s.mailer != nil {
		_, _ = s.collectSome() // Run tries again, and reports the error
	}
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
		added[recipient{Webhook: id}] = slices.DeleteFunc(slices.Clone(activities), func(a api.Activity) bool {
			withheld, err := s.withholds(hook, a) // sending asks again, and reports the error
			return hook.ignores(a) || withheld && err == nil
		})
	}
	if s.mailer != nil && len(activities) > 0 {
		byUser, err := s.Wiki.Distribute(activities)
		if err != nil {
			return err
		}
		for user, concerning := range byUser {
			added[recipient{User: user}] = s.withoutHiddenMoves(user, slices.DeleteFunc(slices.Clone(concerning), s.isErased))
		}
	}
	return s.outbox.add(added, position)
}

// serve gives a claimed recipient its turn.
func (s *Sender) serve(ctx context.Context, to recipient) {
	if to.User != "" {
		s.mail(ctx, to)
	} else {
		s.postAll(ctx, to)
	}
	s.outbox.release(to)
	s.wake.Notify()
}

// settle notes the result of an attempt on the disk and in the log.
func (s *Sender) settle(ctx context.Context, to recipient, result attempt) {
	if result.verdict == postponed && ctx.Err() != nil {
		return // the node stops, which is no failure of the receiver
	}
	var after queue
	var dropped int
	s.outbox.update(to, func(q *queue) {
		dropped = q.settle(result, s.clock())
		after = *q
	})
	switch {
	case result.verdict == postponed && after.Failures == 1:
		s.Logger.Warn("send a notification; it is tried again", "to", s.describe(to), "err", after.Last.String())
	case result.verdict == refused || result.verdict == gone:
		s.Logger.Warn("a notification was refused for good", "to", s.describe(to), "err", after.Last.String())
	}
	if dropped > 0 {
		s.noteDropped(dropped)
		s.Logger.Error("notifications dropped: too many or too old", "to", s.describe(to), "count", dropped)
	}
}

func (s *Sender) describe(to recipient) string {
	if to.User != "" {
		return "the user " + s.Wiki.PrincipalOf(to.User).Name
	}
	return "the webhook " + to.Webhook
}
