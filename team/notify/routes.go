package notify

import (
	"cmp"
	"crypto/rand"
	"encoding/base64"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/internal/lib/i18n"
	"github.com/erwik/erwik/internal/route"
	"github.com/erwik/erwik/internal/state/record"
	"github.com/erwik/erwik/storage/format"
)

// The types of the records of webhooks.
const hookType, chatType, filteredType = "webhook", "chat-webhook", "filtered-webhook"

// RecordPrefixes begin the paths of the records of webhooks, whose notes are for the audit log.
func RecordPrefixes() []string {
	return []string{format.RecordFolder(hookType), format.RecordFolder(chatType), format.RecordFolder(filteredType)}
}

// Routes returns the administration of webhooks and mail.
func (s *Sender) Routes() []route.Route {
	forAdmins := func(method, path, summary string, handler route.Handler) route.Route {
		return route.Route{Method: method, Path: route.V1 + path, Permission: authz.Admin, Summary: summary, Handler: handler}
	}
	return []route.Route{
		forAdmins("GET", "webhooks", "Lists the webhooks.", route.Returns(s.listHooks)),
		forAdmins("POST", "webhooks", "Adds a webhook.", route.JSON(s.addHook)),
		forAdmins("DELETE", "webhooks/{id}", "Removes a webhook.", route.NoContent(s.removeHook)),
		forAdmins("POST", "webhooks/{id}/test", "Sends a test event from this node.", route.Returns(s.testHook)),
		forAdmins("GET", "webhooks/{id}/refused", "Lists the events that this node has set aside.", route.Returns(s.listRefused)),
		forAdmins("POST", "webhooks/{id}/resend", "Queues the events that this node has set aside.", route.Returns(s.resend)),
		forAdmins("POST", "mail/test", "Sends a test mail from this node.", route.JSON(s.testMail)),
	}
}

func (s *Sender) describeHook(id string, hook webhook) api.Webhook {
	q := s.outbox.get(recipient{Webhook: id})
	return api.Webhook{
		ID: id, URL: hook.URL, Folder: cmp.Or(hook.Folder, "/"), Format: cmp.Or(hook.Format, api.FormatJSON),
		SkipClosed: !hook.WithClosed, WithClosed: hook.WithClosed,
		Waiting: len(q.Waiting), Refused: len(q.Aside), Gone: q.Gone, Last: q.Last,
	}
}

func (s *Sender) listHooks(route.Call) (api.List[api.Webhook], error) {
	hooks, err := s.hooks()
	var shown []api.Webhook
	for _, id := range slices.Sorted(maps.Keys(hooks)) {
		shown = append(shown, s.describeHook(id, hooks[id]))
	}
	return api.ListOf(shown, ""), err
}

func (s *Sender) addHook(c route.Call, request api.WebhookRequest) (api.Webhook, error) {
	if request.SkipClosed && request.WithClosed {
		return api.Webhook{}, api.BadRequest("with_closed", "it contradicts skip_closed")
	}
	hook := webhook{
		URL: request.URL, Folder: strings.Trim(request.Folder, "/"), Key: []byte(rand.Text()),
		WithClosed: request.WithClosed, SkipClosed: !request.WithClosed, ByFolder: !request.WithClosed,
		Owner: c.Principal().User, Since: time.Now().Truncate(time.Second), Origin: cmp.Or(s.URL, c.Origin()),
	}
	if request.Format != api.FormatJSON {
		hook.Format = request.Format
	}
	err := s.checkNew(hook)
	if err == nil && hook.Folder != "" {
		hook.Folder, err = s.Wiki.ParseFolder(hook.Folder)
	}
	if err != nil {
		return api.Webhook{}, err
	}
	rules, err := s.Rules()
	if err != nil {
		return api.Webhook{}, err
	}
	shown := s.describeHook(strings.ToLower(rand.Text()[:10]), hook)
	shown.Warnings = closedWarnings(rules, hook)
	if route.IsLoopback(hook.Origin) && !route.IsLoopback(hook.URL) {
		c.Warn("the links in its messages begin with " + hook.Origin + ", and so work only on this machine. For others, start the nodes with --url")
	}
	shown.Secret = "whsec_" + base64.StdEncoding.EncodeToString(hook.Key)
	return shown, s.tableOf(hook).PutNoted(c.Context(), shown.ID, hook, hookNote(c, hookAdded, shown.ID, hook))
}

// The formats of [hookNote].
const (
	hookAdded   = "added the webhook %s for %.200s to %.200s"
	hookRemoved = "removed the webhook %s for %.200s to %.200s"
)

// hookNote is the entry of the audit log.
func hookNote(c route.Call, format, id string, hook webhook) record.Note {
	action := i18n.Format(format, id, cmp.Or(hook.Folder, "/"), hook.host())
	return record.Note{Author: c.Principal().Actor(), Message: action}
}

func (s *Sender) checkNew(hook webhook) error {
	hooks, err := s.hooks()
	if err != nil {
		return err
	}
	target, err := url.Parse(hook.URL)
	switch {
	case s.NoWebhooks:
		return api.Refuse(http.StatusForbidden, "forbidden", "use the Atom feed", "this node sends no webhooks")
	case err != nil || target.Host == "" || target.Scheme != "http" && target.Scheme != "https" || len(hook.URL) > 2000:
		return api.BadRequest("url", "want http:// or https://, a host, and at most 2,000 bytes")
	case len(hooks) >= maxWebhooks:
		return api.BadRequest("url", "there are %d webhooks, which is the limit", maxWebhooks)
	case hook.Format != "" && hook.Format != api.FormatSlack && hook.Format != api.FormatDiscord:
		return api.BadRequest("format", "want json, slack (also for Mattermost) or discord")
	}
	return nil
}

// findHook returns the webhook that a path names.
func (s *Sender) findHook(c route.Call) (recipient, webhook, error) {
	hooks, err := s.hooks()
	hook, exists := hooks[c.Var("id")]
	if err == nil && !exists {
		err = api.Refuse(http.StatusNotFound, "not_found", "see: erwik webhook ls", "there is no such webhook")
	}
	return recipient{Webhook: c.Var("id")}, hook, err
}

func (s *Sender) removeHook(c route.Call) error {
	to, hook, err := s.findHook(c)
	if err != nil {
		return err
	}
	return s.tableOf(hook).DeleteNoted(c.Context(), to.Webhook, hookNote(c, hookRemoved, to.Webhook, hook))
}

// testHook passes the queue by. If the receiver accepts the test, whatever waits follows at once.
func (s *Sender) testHook(c route.Call) (api.Delivery, error) {
	to, hook, err := s.findHook(c)
	if err != nil {
		return api.Delivery{}, err
	}
	event := api.Activity{
		Kind: api.WebhookTest, ID: strings.ToLower(rand.Text()), Page: hook.Folder, Author: c.Principal().Name,
		Time: s.clock().UTC().Truncate(time.Second), Text: "This is a test of the wiki's webhook.",
	}
	delivery := s.post(c.Context(), hook, event).delivery(s.clock())
	s.outbox.update(to, func(q *queue) {
		q.Last = delivery
		if delivery.Accepted {
			q.reopen()
		}
	})
	s.wake.Notify()
	return delivery, nil
}

func (s *Sender) listRefused(c route.Call) (api.List[api.RefusedEvent], error) {
	to, _, err := s.findHook(c)
	return api.ListOf(s.withoutErased(s.outbox.get(to).Aside), ""), err
}

// resend moves the refused events to the end of the queue, as far as it has room.
func (s *Sender) resend(c route.Call) (api.Webhook, error) {
	to, hook, err := s.findHook(c)
	if err != nil {
		return api.Webhook{}, err
	}
	s.outbox.update(to, func(q *queue) {
		moved := q.push(api.Map(q.Aside, func(r api.RefusedEvent) api.Activity { return r.Event }))
		q.Aside = q.Aside[moved:]
		q.reopen()
	})
	shown := s.describeHook(to.Webhook, hook)
	s.wake.Notify()
	return shown, nil
}
