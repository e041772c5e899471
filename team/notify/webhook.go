package notify

import (
	"bytes"
	"cmp"
	"context"
	"crypto/hmac"
	"crypto/sha256"
	"encoding/base64"
	"errors"
	"fmt"
	"io"
	"maps"
	"net/http"
	"net/netip"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/internal/state/record"
	"github.com/erwik/erwik/storage"
)

// webhook is stored under its ID.
type webhook struct {
	URL    string    `json:"url"`
	Folder string    `json:"folder,omitempty"`
	Key    []byte    `json:"key"`
	Owner  string    `json:"owner,omitempty"` // the admin who set it; empty for the operator
	Since  time.Time `json:"since"`
	Format string    `json:"format,omitempty"` // empty for api.FormatJSON
	Origin string    `json:"origin,omitempty"` // of the wiki, for the links of nodes that have no --url

	// WithClosed sends all pages in the folder. Any other webhook hears only what the folder's readers may read.
	WithClosed bool `json:"with_closed,omitempty"`
	// SkipClosed also leaves out what the readers of the wiki's top may not read, unless ByFolder is set. New webhooks
	// have both, because release 0.8.0 knows only SkipClosed.
	SkipClosed bool `json:"skip_closed,omitempty"`
	ByFolder   bool `json:"by_folder,omitempty"`
}

func (w webhook) ignores(a api.Activity) bool {
	return a.IsMention() || a.Time.Before(w.Since) || !authz.Contains(w.Folder, a.Page)
}

// host is all that messages show of the URL, because the rest is often a secret.
func (w webhook) host() string {
	target, err := url.Parse(w.URL)
	if err != nil {
		return "an invalid address"
	}
	return target.Host
}

// tableOf returns where a webhook is stored. Stored webhooks lie in three tables, by their fields, and every release
// looks for them there.
func (s *Sender) tableOf(hook webhook) *record.Table[webhook] {
	switch {
	case hook.SkipClosed:
		return s.filtered
	case hook.Format != "":
		return s.chats
	}
	return s.webhooks
}

// hooks returns the webhooks that this node serves, by ID.
func (s *Sender) hooks() (map[string]webhook, error) {
	if s.NoWebhooks {
		return nil, nil
	}
	return s.storedHooks()
}

func (s *Sender) storedHooks() (map[string]webhook, error) {
	plain, plainErr := s.webhooks.All()
	chats, chatErr := s.chats.All()
	filtered, filteredErr := s.filtered.All()
	hooks := map[string]webhook{}
	for _, r := range slices.Concat(plain, chats, filtered) {
		if len(r.Revoked) == 0 { // a webhook never changes, so a banned node has removed it
			hooks[r.Key] = r.Value
		}
	}
	return hooks, errors.Join(plainErr, chatErr, filteredErr)
}

// Renewals lists the webhooks whose addresses and keys banned nodes hold.
func (s *Sender) Renewals(e storage.BanExposure) (all []api.Renewal, err error) {
	hooks, err := s.storedHooks()
	for _, id := range slices.Sorted(maps.Keys(hooks)) {
		if hooks[id].Since.Truncate(time.Second).After(e.Until) {
			continue
		}
		all = append(all, api.Renewal{
			What:    "the webhook to " + hooks[id].host() + "; replace its address or key at the receiver, and add it anew",
			Command: "erwik webhook rm " + id + " --data DIR",
		})
	}
	return all, err
}

// checkAddress refuses link-local addresses, at which clouds hand out the machine's credentials.
func checkAddress(address string) error {
	if to, err := netip.ParseAddrPort(address); err != nil || to.Addr().Unmap().IsLinkLocalUnicast() {
		return fmt.Errorf("%s is a link-local address", address)
	}
	return nil
}

// checkHost is checkAddress for the host of a URL, which only a proxy may dial. Names are left to the proxy.
func checkHost(host string) error {
	ip, err := netip.ParseAddr(host)
	if err == nil && ip.Unmap().IsLinkLocalUnicast() {
		return fmt.Errorf("%s is a link-local address", host)
	}
	return nil
}

// postAll sends the events of a claimed webhook, until one must wait. It notes each result before the next request.
func (s *Sender) postAll(ctx context.Context, to recipient) {
	for ctx.Err() == nil {
		q := s.outbox.get(to)
		if !q.isDue(s.clock()) {
			return
		}
		hooks, err := s.hooks()
		if err != nil {
			s.settle(ctx, to, failed(err))
			return
		}
		hook, exists := hooks[to.Webhook]
		if !exists {
			return
		}
		withheld, err := s.withholds(hook, q.Waiting[0])
		switch {
		case err != nil:
			s.settle(ctx, to, failed(err))
		case withheld:
			s.settle(ctx, to, attempt{verdict: skipped, count: 1})
		default:
			s.settle(ctx, to, s.post(ctx, hook, q.Waiting[0]))
		}
	}
}

// post sends one event.
func (s *Sender) post(ctx context.Context, hook webhook, a api.Activity) attempt {
	if hook.Owner != "" && !s.Wiki.PrincipalOf(hook.Owner).Can(authz.Admin) {
		return failed(errors.New("whoever set it is no longer an admin; remove it, and add it again"))
	}
	request, err := s.request(ctx, hook, a)
	if err != nil {
		return failed(err)
	}
	response, err := s.client.do(request)
	if err != nil {
		return failed(errors.Unwrap(err)) // without the URL, which may hold a secret
	}
	defer response.Body.Close()
	body, _ := io.ReadAll(io.LimitReader(response.Body, 4*maxResponse)) // the status decides, even if this breaks off
	return attempt{
		verdict: hook.verdictOf(response.StatusCode), count: 1, status: response.StatusCode,
		text: cmp.Or(strings.TrimSpace(string(body)), http.StatusText(response.StatusCode)),
		wait: hook.pauseOf(response.Header, s.clock()),
	}
}

// request signs as Standard Webhooks specifies.
func (s *Sender) request(ctx context.Context, hook webhook, a api.Activity) (*http.Request, error) {
	body, err := payload(hook.Format, cmp.Or(s.URL, hook.Origin), a)
	if err != nil {
		return nil, err
	}
	request, err := http.NewRequestWithContext(ctx, http.MethodPost, hook.URL, bytes.NewReader(body))
	if err != nil {
		return nil, err
	}
	now := strconv.FormatInt(time.Now().Unix(), 10)
	mac := hmac.New(sha256.New, hook.Key)
	fmt.Fprintf(mac, "%s.%s.%s", a.ID, now, body)
	request.Header = http.Header{
		"Content-Type":      {"application/json"},
		"Via":               {"1.1 erwik"}, // so that no node takes it for a local caller
		"Webhook-Id":        {a.ID},
		"Webhook-Timestamp": {now},
		"Webhook-Signature": {"v1," + base64.StdEncoding.EncodeToString(mac.Sum(nil))},
	}
	return request, checkHost(request.URL.Hostname())
}
