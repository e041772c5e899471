package notify

import (
	"bytes"
	"cmp"
	"context"
	"crypto/hmac"
	"crypto/rand"
	"crypto/sha256"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"net"
	"net/http"
	"net/netip"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"time"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/route"
)

// webhook is stored under its ID.
type webhook struct {
	URL    string    `json:"url"`
	Folder string    `json:"folder,omitempty"`
	Key    []byte    `json:"key"`
	Owner  string    `json:"owner,omitempty"` // the admin who set it; empty for the operator
	Since  time.Time `json:"since"`
}

func (w webhook) ignores(a api.Activity) bool {
	return a.Time.Before(w.Since) || !slices.Contains(slices.Collect(route.Folders(a.Page)), w.Folder)
}

func (w webhook) describe(id string) api.Webhook {
	return api.Webhook{ID: id, URL: w.URL, Folder: cmp.Or(w.Folder, "/")}
}

func (s *Sender) hooks() (map[string]webhook, error) {
	if s.NoWebhooks {
		return nil, nil
	}
	all, err := s.webhooks.All()
	hooks := make(map[string]webhook, len(all))
	for _, r := range all {
		if len(r.Revoked) == 0 { // a webhook never changes, so a banned node has removed it
			hooks[r.Key] = r.Value
		}
	}
	return hooks, err
}

func newWebhookClient() *http.Client {
	dialer := &net.Dialer{Control: func(_, address string, _ syscall.RawConn) error { return checkAddress(address) }}
	return &http.Client{
		Timeout: sendTimeout, Transport: &http.Transport{DialContext: dialer.DialContext, IdleConnTimeout: time.Minute},
		CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
	}
}

// checkAddress refuses link-local addresses, at which clouds hand out the machine's credentials.
func checkAddress(address string) error {
	if to, err := netip.ParseAddrPort(address); err != nil || to.Addr().Unmap().IsLinkLocalUnicast() {
		return fmt.Errorf("%s is a link-local address", address)
	}
	return nil
}

// postAll sends one request for each activity, until one fails.
func (s *Sender) postAll(ctx context.Context, to recipient, activities []api.Activity) (done int, err error) {
	for i, a := range activities {
		hooks, err := s.hooks()
		switch hook, exists := hooks[to.Webhook]; {
		case err != nil:
		case !exists:
			return len(activities), nil
		case hook.Owner != "" && !s.Wiki.PrincipalOf(hook.Owner).Can(route.Admin):
			err = errors.New("whoever set it is no longer an admin; remove it, and add it again")
		default:
			err = s.post(ctx, hook, a)
		}
		if err != nil {
			return i, err
		}
	}
	return len(activities), nil
}

// post signs as Standard Webhooks specifies.
func (s *Sender) post(ctx context.Context, hook webhook, a api.Activity) error {
	body, err := json.Marshal(a)
	if err != nil {
		return err
	}
	request, err := http.NewRequestWithContext(ctx, http.MethodPost, hook.URL, bytes.NewReader(body))
	if err != nil {
		return err
	}
	now, mac := strconv.FormatInt(time.Now().Unix(), 10), hmac.New(sha256.New, hook.Key)
	fmt.Fprintf(mac, "%s.%s.%s", a.ID, now, body)
	request.Header = http.Header{
		"Content-Type": {"application/json"}, "Via": {"1.1 erwik"}, // so that no node takes it for a local caller
		"Webhook-Id": {a.ID}, "Webhook-Timestamp": {now}, "Webhook-Signature": {"v1," + base64.StdEncoding.EncodeToString(mac.Sum(nil))},
	}
	response, err := s.client.Do(request)
	if err != nil {
		return errors.Unwrap(err) // without the URL, which may hold a secret
	}
	defer response.Body.Close()
	if response.StatusCode/100 != 2 {
		return fmt.Errorf("status %d", response.StatusCode)
	}
	return nil
}

// Routes returns the administration of webhooks.
func (s *Sender) Routes() []route.Route {
	const path = route.V1 + "webhooks"
	return []route.Route{
		{Method: "GET", Path: path, Permission: route.Admin, Summary: "Lists the webhooks.", Handler: route.Returns(s.listHooks)},
		{Method: "POST", Path: path, Permission: route.Admin, Summary: "Adds a webhook.", Handler: route.JSON(s.addHook)},
		{Method: "DELETE", Path: path + "/{id}", Permission: route.Admin, Summary: "Removes a webhook.", Handler: route.NoContent(s.removeHook)},
	}
}

func (s *Sender) listHooks(route.Call) (api.List[api.Webhook], error) {
	hooks, err := s.hooks()
	return api.ListOf(api.Map(slices.Sorted(maps.Keys(hooks)), func(id string) api.Webhook { return hooks[id].describe(id) }), ""), err
}

func (s *Sender) addHook(c route.Call, request api.WebhookRequest) (api.Webhook, error) {
	hook := webhook{request.URL, strings.Trim(request.Folder, "/"), []byte(rand.Text()), c.Principal().User, time.Now().Truncate(time.Second)}
	hooks, err := s.hooks()
	switch target, urlErr := url.Parse(request.URL); {
	case err != nil:
	case s.NoWebhooks:
		err = &route.Error{Status: http.StatusForbidden, Code: "forbidden", Detail: "this node sends no webhooks", Next: "use the Atom feed"}
	case urlErr != nil || target.Host == "" || target.Scheme != "http" && target.Scheme != "https" || len(request.URL) > 2000:
		err = route.BadRequest("url", "want http:// or https://, a host, and at most 2,000 bytes")
	case len(hooks) >= maxWebhooks:
		err = route.BadRequest("url", "there are %d webhooks, which is the limit", maxWebhooks)
	case hook.Folder != "":
		hook.Folder, err = s.Wiki.ParseFolder(hook.Folder)
	}
	if err != nil {
		return api.Webhook{}, err
	}
	shown := hook.describe(strings.ToLower(rand.Text()[:10]))
	shown.Secret = "whsec_" + base64.StdEncoding.EncodeToString(hook.Key)
	return shown, s.webhooks.Put(c.Context(), shown.ID, hook)
}

func (s *Sender) removeHook(c route.Call) error {
	if r, err := s.webhooks.Get(c.Var("id")); err != nil || r.Deleted {
		return cmp.Or[error](err, &route.Error{Status: http.StatusNotFound, Code: "not_found", Detail: "there is no such webhook", Next: "see: erwik webhook ls"})
	}
	return s.webhooks.Delete(c.Context(), c.Var("id"))
}
