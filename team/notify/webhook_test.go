package notify

import (
	"crypto/hmac"
	"crypto/sha256"
	"encoding/base64"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/internal/route/routetest"
)

func TestWebhookGetsItsFolderFromItsStartOn(t *testing.T) {
	inRunningWorld(t, func(t *testing.T, w *world) {
		w.edit("HR/Old")
		pass(time.Minute)
		if w.polls > 0 {
			t.Errorf("%d polls without mail and webhooks", w.polls)
		}
		w.addHook("http://all", "")
		w.addHook("http://hr", "/HR/")
		w.edit("HR", "HRM", "HR/Pay") // the comment comes before the next poll
		w.sender.Add(api.Activity{Kind: api.CommentAdded, ID: "comment", Page: "HR/Pay", Time: time.Now()})
		pass(time.Minute)
		w.wantPosts("all", "HR HRM HR/Pay comment")
		w.wantPosts("hr", "HR HR/Pay comment")
	})
}

func TestWebhookIsSignedWithASecretThatIsShownOnce(t *testing.T) {
	inRunningWorld(t, func(t *testing.T, w *world) {
		hook := w.addHook("http://all", "")
		w.edit("A")
		pass(pollEvery)
		w.wantPosts("all", "A")
		p := w.posts[0]
		key, _ := base64.StdEncoding.DecodeString(strings.TrimPrefix(hook.Secret, "whsec_"))
		mac := hmac.New(sha256.New, key)
		fmt.Fprintf(mac, "A.%d.%s", p.at.Unix(), p.body)
		if p.Header.Get("Webhook-Signature") != "v1,"+base64.StdEncoding.EncodeToString(mac.Sum(nil)) {
			t.Error(p.Header)
		}
		list := routetest.Decode[api.List[api.Webhook]](t, w.api.Do("GET", "webhooks", ""))
		if len(list.Items) != 1 || list.Items[0].ID != hook.ID || list.Items[0].Secret != "" || list.Items[0].Folder != "/" {
			t.Errorf("%+v", list)
		}
	})
}

func TestFailingWebhookBacksOffAndKeepsItsOrder(t *testing.T) {
	inRunningWorld(t, func(t *testing.T, w *world) {
		w.addHook("http://down", "")
		w.addHook("http://up", "")
		synctest.Wait()
		w.locked(func() { w.down = "down" })
		w.edit("A", "B")
		pass(16 * time.Second) // attempts at 1, 2, 4, 8 and 16 s
		w.wantPosts("down", "A A A A A")
		w.wantPosts("up", "A B")
		w.wantFinding("2 wait for the webhook")
		w.locked(func() { w.down = "" })
		pass(15 * time.Second)
		w.wantPosts("down", "A A A A A")
		pass(time.Second)
		w.wantPosts("down", "A A A A A A B")
		w.wantFinding("[]")
	})
}

func TestStopDuringADeliveryLosesNothing(t *testing.T) {
	inRunningWorld(t, func(t *testing.T, w *world) {
		w.locked(func() { w.stalls = true })
		w.addHook("http://all", "")
		w.sender.Add(change("A"))
		w.sender.Add(change("B"))
		pass(pollEvery)
		w.wantPosts("all", "A")
		w.stop()
		w.locked(func() { w.stalls = false })
		w.open(Mail{})
		w.run()
		synctest.Wait()
		w.wantPosts("all", "A A B")
	})
}

func TestSilentReceiverTimesOut(t *testing.T) {
	inRunningWorld(t, func(t *testing.T, w *world) {
		w.locked(func() { w.stalls = true })
		w.addHook("http://all/secret", "")
		w.edit("A")
		pass(pollEvery + sendTimeout)
		w.wantFinding("1 wait for the webhook")
		if got := fmt.Sprint(w.sender.Findings()); strings.Contains(got, "secret") {
			t.Errorf("the URL is shown: %s", got)
		}
	})
}

func TestQueueIsBoundedInLengthAndAge(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, Mail{})
		w.sender.client.regular.Transport, w.down = w, "down"
		w.addHook("http://down", "")
		w.edit(slices.Repeat([]string{"A"}, maxQueued+2)...)
		for _, c := range []struct {
			age  time.Duration
			want string
		}{{0, "2 were dropped"}, {maxAge, "1000 wait"}, {maxAge + maxBackoff, "1002 were dropped"}} {
			w.turn(time.Now().Add(c.age))
			w.wantFinding(c.want)
		}
	})
}

func TestWebhookNeedsItsAdminAndEndsWithItsRemoval(t *testing.T) {
	inRunningWorld(t, func(t *testing.T, w *world) {
		hook := w.addHook("http://all", "")
		w.locked(func() { w.ann.Grants = w.ann.Grants.Without(authz.Admin) })
		w.edit("A")
		pass(pollEvery)
		w.wantFinding("no longer an admin")
		w.api.Do("DELETE", "webhooks/"+hook.ID, "").Want(t, 204, "")
		w.api.Do("DELETE", "webhooks/"+hook.ID, "").Want(t, 404, "not_found")
		pass(time.Minute)
		w.wantPosts("all", "")
		w.wantFinding("[]")
	})
}

func TestFailedReadIsReportedAndRepeated(t *testing.T) {
	inRunningWorld(t, func(t *testing.T, w *world) {
		w.locked(func() { w.failure = errors.New("bad disk") })
		w.addHook("http://all", "")
		w.edit("A")
		pass(pollEvery)
		w.wantFinding("they cannot be queued: bad disk")
		w.locked(func() { w.failure = nil })
		pass(pollEvery)
		w.wantPosts("all", "A")
		w.wantFinding("[]")
	})
}

func TestAddingAWebhookIsRefused(t *testing.T) {
	w := newWorld(t, Mail{})
	add := func(url string) routetest.Response {
		return w.api.Do("POST", "webhooks", fmt.Sprintf(`{"url":%q}`, url))
	}
	longest := "http://a/" + strings.Repeat("x", 1991)
	for _, url := range []string{"", "a.example", "ftp://a", "http://", "http://a b", longest + "x"} {
		add(url).Want(t, 400, "bad_request")
	}
	for range maxWebhooks {
		add(longest).Want(t, 200, "")
	}
	add("http://a").Want(t, 400, "bad_request")
	w.sender.NoWebhooks = true
	add("http://a").Want(t, 403, "forbidden")
	w.sender.NoWebhooks = false
	w.api.SetCaller(routetest.Editor("bob"))
	add("http://a").Want(t, 403, "forbidden")
	w.api.Do("GET", "webhooks", "").Want(t, 403, "forbidden")
	w.api.Do("DELETE", "webhooks/x", "").Want(t, 403, "forbidden")
}

// The addresses are only compared, never dialed.
func TestLinkLocalAddressesAreRefused(t *testing.T) {
	for address, allowed := range map[string]bool{
		"127.0.0.1:80": true, "192.0.2.1:443": true, "[2001:db8::1]:443": true,
		"169.254.7.7:80": false, "[::ffff:169.254.7.7]:80": false, "[fe80::1%eth0]:80": false, "name:80": false,
	} {
		if err := checkAddress(address); (err == nil) != allowed {
			t.Errorf("%s: %v", address, err)
		}
	}
	for host, allowed := range map[string]bool{"name": true, "192.0.2.1": true, "169.254.7.7": false, "fe80::1": false} {
		if err := checkHost(host); (err == nil) != allowed {
			t.Errorf("%s: %v", host, err)
		}
	}
}

func TestRedirectIsNotFollowed(t *testing.T) {
	receiver := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/" {
			http.Redirect(w, r, "/elsewhere", http.StatusTemporaryRedirect)
		}
	}))
	defer receiver.Close()
	got := newWorld(t, Mail{}).sender.post(t.Context(), webhook{URL: receiver.URL}, change("A"))
	if got.status != 307 || got.verdict != postponed {
		t.Errorf("%+v", got)
	}
}
