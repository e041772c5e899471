package node

import (
	"net/http"
	"testing"

	"github.com/erwik/erwik/storage"
)

// absentPeer makes a node wait for its first join for ever.
func absentPeer(cfg Config) Config {
	cfg.Name, cfg.Join, cfg.Secret = "e1", []string{"127.0.0.1:1"}, "a secret that is long enough"
	return cfg
}

// TestWaitingNodeStoresNothingOfVisitors walks the route table as a visitor.
func TestWaitingNodeStoresNothingOfVisitors(t *testing.T) {
	t.Parallel()
	n := start(t, absentPeer(Config{NATS: "127.0.0.1:0"}))
	visitor := caller{t, n, nil}
	for _, p := range probes(visitor, storage.Hash{1}.String()) {
		if p.method == "GET" {
			continue
		}
		w := visitor.send(p.method, p.path, p.body)
		if n.store.LastArrival() != 0 {
			t.Fatalf("%v has stored a commit: %d %s", p, w.Code, w.Body)
		}
	}
	for _, p := range []probe{
		{"PUT", "pages/New", `{"text": "x"}`},
		{"POST", "/New", "text=x&action=save"},
		{"PUT", "/-/files/new.txt", "x"},
		{"POST", "import/items", `{}`},
		{"POST", "comments/New", `{"text": "x"}`},
		{"PUT", "kv/bucket/key", "x"},
		{"GET", "/wiki.git/info/refs?service=git-receive-pack", ""},
		{"POST", "/wiki.git/git-receive-pack", "0000"},
	} {
		if w := visitor.send(p.method, p.path, p.body); w.Code != http.StatusServiceUnavailable {
			t.Errorf("%v: %d %.200s", p, w.Code, w.Body)
		}
	}
	visitor.want(200, "GET", "/", "")
	visitor.want(200, "GET", "status", "", `"ready":false`)

	n.bearer(t, n.operatorKey).create("First", "now the node has a page")
	visitor.create("Second", "so it takes edits")
}

func TestEditorOfWaitingNodeSaysWhyItCannotSave(t *testing.T) {
	inBubble(t, func(t *testing.T) {
		visitor := caller{t, start(t, absentPeer(Config{})), nil}
		visitor.want(200, "GET", "/New?edit", "", "takes no edits before it has joined", "#a-node-cannot-join")
		visitor.lacks("/New?edit", `name="token"`)
	})
}

func TestWaitingNodeTakesTheEditToken(t *testing.T) {
	inBubble(t, func(t *testing.T) {
		start(t, absentPeer(Config{EditToken: "shared"})).bearer(t, "shared").create("New", "x")
	})
}

func TestWaitingNodeCreatesNoAccount(t *testing.T) {
	inBubble(t, func(t *testing.T) {
		n := start(t, absentPeer(Config{Proxies: []string{"127.0.0.1"}, Accounts: Accounts{AuthHeader: "X-User", Role: "editor"}}))
		caller{t, n, http.Header{"X-User": {"ann"}}}.want(503, "PUT", "pages/New", `{"text": "x"}`, "joining")
		if n.store.LastArrival() != 0 {
			t.Error("the node has stored a commit")
		}
	})
}
