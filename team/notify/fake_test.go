package notify

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/internal/route/routetest"
	"github.com/erwik/erwik/storage"
)

// world is the wiki and the receivers of webhooks around a sender. In it, ann watches everything.
type world struct {
	t      *testing.T
	store  *storage.Store
	sender *Sender
	api    *routetest.Server
	stop   func()

	mu       sync.Mutex
	ann      authz.Principal
	renamed  map[string]string
	edits    []api.Activity // the position of each is its number, from 1
	failure  error          // of OwnChanges
	polls    int
	down     string           // the host that responds with 500
	stalls   bool             // all hosts; "silent" always does
	receiver http.HandlerFunc // replaces the response 200
	others   []string         // who watch like ann
	posts    []post
}

type post struct {
	*http.Request
	body string
	at   time.Time
}

func newWorld(t *testing.T, m Mail) *world {
	store, err := storage.Open(storage.Config{Dir: "data", FS: vfs.NewMem()})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { store.Close() })
	w := &world{t: t, store: store, ann: routetest.Operator()}
	w.ann.Identity = authz.Identity{User: "ann", Name: "ann"}
	w.open(m)
	return w
}

func (w *world) open(m Mail) {
	cfg := Config{Store: w.store, Wiki: w, Mail: m, Site: func() string { return "Club" }, URL: "https://club.example"}
	cfg.Rules = func() (authz.Rulebook, error) { return noRules{}, nil }
	cfg.Logger = slog.New(slog.DiscardHandler)
	sender, err := Open(cfg)
	if err != nil {
		w.t.Fatal(err)
	}
	sender.client = newWebhookClient(http.ProxyURL(nil)) // whatever the environment says
	if w.sender != nil {
		sender.outbox.reached = w.sender.outbox.reached // beyond the store, which has none of the edits
	}
	w.t.Cleanup(func() { sender.Close() })
	w.sender, w.api = sender, routetest.New(w.t, sender.Routes(), w.ann)
}

// run starts the sender, without a network.
func (w *world) run() {
	ctx, cancel := context.WithCancel(w.t.Context())
	var running sync.WaitGroup
	sender := w.sender
	sender.client.regular.Transport = w
	running.Go(func() { sender.Run(ctx) })
	w.stop = func() {
		cancel()
		running.Wait()
	}
	w.t.Cleanup(w.stop)
}

func inRunningWorld(t *testing.T, test func(*testing.T, *world)) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, Mail{})
		w.run()
		test(t, w)
	})
}

// turn does the work of one step of Run, at a time.
func (w *world) turn(now time.Time) {
	w.t.Helper()
	w.sender.clock = func() time.Time { return now }
	if err := w.sender.collect(w.t.Context()); err != nil {
		w.t.Fatal(err)
	}
	for _, to := range w.sender.outbox.claim(now) {
		w.sender.serve(w.t.Context(), to)
	}
}

func pass(d time.Duration) {
	time.Sleep(d)
	synctest.Wait()
}

// locked changes or reads the world while the sender runs.
func (w *world) locked(do func()) {
	w.mu.Lock()
	defer w.mu.Unlock()
	do()
}

func change(page string) api.Activity {
	return api.Activity{Kind: api.PageChanged, ID: page, Page: page, Author: "bob", Time: time.Now()}
}

func (w *world) edit(pages ...string) {
	w.locked(func() { w.edits = append(w.edits, api.Map(pages, change)...) })
}

func (w *world) addHook(url, folder string) api.Webhook {
	w.t.Helper()
	request := fmt.Sprintf(`{"url":%q,"folder":%q}`, url, folder)
	return routetest.Decode[api.Webhook](w.t, w.api.Do("POST", "webhooks", request))
}

// wantPosts checks the IDs that a host was sent, whether it took them or not.
func (w *world) wantPosts(host, want string) {
	w.t.Helper()
	w.mu.Lock()
	defer w.mu.Unlock()
	var ids []string
	for _, p := range w.posts {
		if p.URL.Host == host {
			ids = append(ids, p.Header.Get("Webhook-Id"))
		}
	}
	if got := strings.Join(ids, " "); got != want {
		w.t.Fatalf("%s got %.200q, want %.200q", host, got, want)
	}
}

func (w *world) wantFinding(text string) {
	w.t.Helper()
	if got := fmt.Sprint(w.sender.Findings()); !strings.Contains(got, text) {
		w.t.Errorf("got %s, want %s", got, text)
	}
}

func (w *world) RoundTrip(r *http.Request) (*http.Response, error) {
	body, _ := io.ReadAll(r.Body)
	w.mu.Lock()
	w.posts = append(w.posts, post{r, string(body), time.Now()})
	down, stalls, receiver := w.down, w.stalls, w.receiver
	w.mu.Unlock()
	if stalls || r.URL.Host == "silent" {
		<-r.Context().Done()
		return nil, errors.New("no response")
	}
	response := httptest.NewRecorder()
	if r.URL.Host == down {
		response.WriteHeader(http.StatusInternalServerError)
	} else if receiver != nil {
		receiver(response, r)
	}
	return response.Result(), nil
}

func (w *world) OwnChanges(after uint64) ([]api.Activity, uint64, error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.polls++
	return w.edits[after:], uint64(len(w.edits)), w.failure
}

func (w *world) Distribute(all []api.Activity) (map[string][]api.Activity, error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	byUser := map[string][]api.Activity{"ann": all}
	for _, user := range w.others {
		byUser[user] = all
	}
	return byUser, nil
}

func (w *world) PrincipalOf(string) authz.Principal {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.ann
}

func (w *world) EmailOf(user string) string { return user + "@club.example" }

func (w *world) ParseFolder(name string) (string, error) { return name, nil }

func (w *world) PagesOf(a api.Activity) ([]string, error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	return []string{cmp.Or(w.renamed[a.Page], a.Page)}, nil
}

func (*world) DisplayName(user string) string { return map[string]string{"zoe": "Zoë Müller"}[user] }

// noRules is the rulebook of an open wiki. The tests of whole nodes have closed folders.
type noRules struct{ authz.Rulebook }

func (noRules) Compare(_, _ string) authz.ReaderChange { return authz.ReaderChange{} }

func (noRules) Readers(string) []string { return nil }

func (noRules) Folders() []string { return nil }
