package notify

import (
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/route/routetest"
)

// respond makes receivers answer the events with an ID so; with "", all events.
func (w *world) respond(id string, status int, body string, header ...string) {
	w.locked(func() {
		w.receiver = func(response http.ResponseWriter, r *http.Request) {
			if id != "" && r.Header.Get("Webhook-Id") != id {
				return
			}
			for pair := range slices.Chunk(header, 2) {
				response.Header().Set(pair[0], pair[1])
			}
			response.WriteHeader(status)
			fmt.Fprint(response, body)
		}
	})
}

func (w *world) restart() {
	w.stop()
	w.open(Mail{})
	w.run()
	synctest.Wait()
}

func (w *world) onlyHook() api.Webhook {
	return routetest.Decode[api.List[api.Webhook]](w.t, w.api.Do("GET", "webhooks", "")).Items[0]
}

func TestRefusedEventIsSetAsideAndCanBeSentAgain(t *testing.T) {
	inRunningWorld(t, func(t *testing.T, w *world) {
		id := w.addHook("http://all", "").ID
		w.respond("B", 400, "no\ttext\r\n\x1b]0;x\a\u009b\xff"+strings.Repeat("海", 1000))
		w.edit("A", "B", "C")
		pass(time.Minute)
		w.restart()
		w.wantPosts("all", "A B C")
		w.wantFinding("has refused 1 event: status 400: no text ]0;x \ufffd海")
		aside := routetest.Decode[api.List[api.RefusedEvent]](t, w.api.Do("GET", "webhooks/"+id+"/refused", "")).Items
		if len(aside) != 1 || aside[0].Event.ID != "B" || len(aside[0].Response.Text) > maxResponse {
			t.Errorf("%+v", aside)
		}
		if hook := w.onlyHook(); hook.Refused != 1 || hook.Last.String() != "status 200: OK" {
			t.Errorf("%+v", hook)
		}
		w.respond("", 204, "")
		w.api.Do("POST", "webhooks/"+id+"/resend", "").Want(t, 200, "")
		synctest.Wait()
		w.wantPosts("all", "A B C B")
		w.wantFinding("[]")
	})
}

func TestEventsThatAreSetAsideAreBounded(t *testing.T) {
	inRunningWorld(t, func(t *testing.T, w *world) {
		id := w.addHook("http://all", "").ID
		w.respond("", 422, "")
		w.edit(slices.Repeat([]string{"A"}, maxAside+2)...)
		pass(pollEvery)
		w.wantFinding("has refused 100 events")
		w.wantFinding("2 were dropped")
		w.api.Do("DELETE", "webhooks/"+id, "").Want(t, 204, "")
		pass(pollEvery)
		if stored, err := w.store.ReadState(queueState); err != nil || len(stored) > 0 {
			t.Errorf("after the removal: %d, %v", len(stored), err)
		}
	})
}

func TestVerdicts(t *testing.T) {
	for want, statuses := range map[verdict][]int{
		accepted: {200, 202, 204}, refused: {400, 401, 403, 404, 413, 422}, gone: {410},
		postponed: {301, 407, 408, 425, 429, 500, 503},
	} {
		for _, status := range statuses {
			if verdictOf(status) != want {
				t.Errorf("%d: %d", status, verdictOf(status))
			}
		}
	}
}

func TestGoneEndsAWebhookUntilATestSucceeds(t *testing.T) {
	inRunningWorld(t, func(t *testing.T, w *world) {
		id := w.addHook("http://all", "").ID
		w.respond("", 410, "")
		w.edit("A", "B")
		pass(pollEvery)
		w.restart()
		w.edit("C")
		pass(time.Minute)
		w.wantPosts("all", "A")
		w.wantFinding("gets no more events")
		if hook := w.onlyHook(); !hook.Gone || hook.Refused != 2 || hook.Waiting != 0 {
			t.Errorf("%+v", hook)
		}
		for _, status := range []int{410, 200} {
			w.respond("", status, "so be it")
			got := routetest.Decode[api.Delivery](t, w.api.Do("POST", "webhooks/"+id+"/test", ""))
			if got.Status != status || got.Text != "so be it" || got.Accepted != (status == 200) || w.onlyHook().Gone == got.Accepted {
				t.Errorf("%+v", got)
			}
		}
		w.locked(func() { w.posts = nil })
		w.edit("D")
		pass(pollEvery)
		w.wantPosts("all", "D")
	})
}

func TestRetryAfterIsObeyedAlsoAfterARestart(t *testing.T) {
	inRunningWorld(t, func(t *testing.T, w *world) {
		w.addHook("http://all", "")
		synctest.Wait()
		w.respond("", 429, "", "Retry-After", "60")
		w.edit("A")
		pass(pollEvery)
		w.restart()
		pass(59 * time.Second)
		w.wantPosts("all", "A")
		w.respond("", 503, "", "Retry-After", "Fri, 31 Dec 2100 23:59:59 GMT")
		pass(time.Second)
		w.wantPosts("all", "A A")
		if wait := time.Until(w.sender.outbox.all()[0].NotBefore); wait != maxRetryAfter {
			t.Error(wait)
		}
	})
}

func TestSilentReceiversDelayNoOther(t *testing.T) {
	inRunningWorld(t, func(t *testing.T, w *world) {
		for range maxWebhooks - 1 {
			w.addHook("http://silent", "")
		}
		w.addHook("http://healthy", "")
		w.edit("A")
		pass(pollEvery)
		w.edit("B")
		pass(pollEvery)
		w.wantPosts("healthy", "A B")
	})
}

func TestWebhookForAChatIsHiddenFromOlderReleases(t *testing.T) {
	inRunningWorld(t, func(t *testing.T, w *world) {
		w.api.Do("POST", "webhooks", `{"url": "http://chat", "format": "teams"}`).Want(t, 400, "bad_request")
		w.api.Do("POST", "webhooks", `{"url": "http://chat", "format": "slack"}`).Want(t, 200, "")
		w.edit("A")
		pass(pollEvery)
		w.wantPosts("chat", "A")
		wantParts(t, w.posts[0].body, "`bob` changed `A`")
		if known, err := w.sender.webhooks.All(); err != nil || len(known) > 0 {
			t.Error(known, err)
		}
		w.api.Do("DELETE", "webhooks/"+w.onlyHook().ID, "").Want(t, 204, "")
		if left, err := w.sender.storedHooks(); err != nil || len(left) > 0 {
			t.Error(left, err)
		}
	})
}

func TestRuleWarnsOfWebhooksThatCoverItsFolder(t *testing.T) {
	w := newWorld(t, Mail{})
	w.api.Do("POST", "webhooks", `{"url": "https://all.example/secret", "with_closed": true}`).Want(t, 200, "")
	w.addHook("https://open.example/secret", "")
	w.addHook("https://pay.example/secret", "HR/Pay")
	for folder, count := range map[string]int{"": 1, "HR": 2, "HR/Pay": 2, "HR/Pay/2026": 1, "HR/Payroll": 1, "Boats": 1} {
		got := w.sender.Warnings(folder)
		if len(got) != count || strings.Contains(fmt.Sprint(got), "secret") {
			t.Errorf("%q: %q", folder, got)
		}
	}
}
