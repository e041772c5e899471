package node

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"testing"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/storage/format"
)

// pagesOfEvents starts a receiver of webhooks.
func pagesOfEvents(t *testing.T) (address string, pages <-chan string) {
	received := make(chan string, 100)
	receiver := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		var event api.WebhookEvent
		if json.NewDecoder(r.Body).Decode(&event) == nil {
			received <- event.Page
		}
	}))
	t.Cleanup(receiver.Close)
	return receiver.URL, received
}

func TestWebhookOfClosedFoldersIsNamed(t *testing.T) {
	t.Parallel()
	address, pages := pagesOfEvents(t)
	o := newOffice(t, Config{})
	o.operator.restrict("Team/Pay", "hana", "hana")
	request := fmt.Sprintf(`{"url": %q, "folder": "Team", "with_closed": true}`, address)
	hook := decoded[api.Webhook](t, o.root.want(200, "POST", "webhooks", request, "closed folders", ": Team/Pay"))
	o.hana.create("Team/Pay/May", "text")
	if got := receive(t, pages); got != "Team/Pay/May" {
		t.Errorf("the webhook got %s", got)
	}
	o.root.sendDialog(409, "Team/Board", "users=none", hook.ID)
	o.hana.create("HR/Case", "text")
	o.hana.want(409, "POST", "/HR", "action=move&to=Team/HR", hook.ID)
	o.hana.want(201, "POST", "move", `{"from": "HR", "to": "Team/HR"}`, hook.ID)
}

func TestWebhookSkipsClosedFolders(t *testing.T) {
	t.Parallel()
	address, pages := pagesOfEvents(t)
	o := newOffice(t, Config{})
	hook := decoded[api.Webhook](t, o.root.want(200, "POST", "webhooks", fmt.Sprintf(`{"url": %q}`, address)))
	o.operator.restrict("Later", "hana", "hana")
	o.hana.create("HR/Case", "text")
	o.hana.comment("HR/Case", "text", "")
	o.hana.create("Later/Plan", "text")
	o.hana.create("Open", "text")
	if got := receive(t, pages); got != "Open" || len(hook.Warnings) > 0 {
		t.Errorf("the webhook got %s first, with the warnings %q", got, hook.Warnings)
	}
	o.operator.lacks("doctor", hook.ID)
	o.root.want(200, "GET", "access/audit", "", "added the webhook "+hook.ID)
	for _, older := range []string{"webhook", "chat-webhook"} {
		err := o.root.node.store.RecordCommits(format.RecordFolder(older), func(r storage.Revision, _ []byte) error {
			return fmt.Errorf("release 0.8.0 would not filter %s", r.Path)
		})
		if err != nil {
			t.Error(err)
		}
	}
}

func TestWebhookHearsWhatTheReadersOfItsFolderMay(t *testing.T) {
	t.Parallel()
	address, pages := pagesOfEvents(t)
	o := newOffice(t, Config{})
	o.operator.restrict("HR/Board", "admins", "admins")
	o.root.want(400, "POST", "webhooks", fmt.Sprintf(`{"url": %q, "skip_closed": true, "with_closed": true}`, address))
	o.root.want(200, "POST", "webhooks", fmt.Sprintf(`{"url": %q, "folder": "HR"}`, address))
	o.root.create("HR/Board/Pay", "text")
	o.root.create("HR/Case", "text")
	if got := receive(t, pages); got != "HR/Case" {
		t.Errorf("the webhook got %s first, want HR/Case", got)
	}
}
