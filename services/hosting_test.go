package services

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strings"
	"testing"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/storage"
)

// namedGuest responds with its name in the header Guest.
type namedGuest string

func (g namedGuest) RoundTrip(*http.Request) (*http.Response, error) {
	return &http.Response{StatusCode: 200, Header: http.Header{"Guest": {string(g)}}, Body: http.NoBody}, nil
}

func (n *testNode) deploy(t *testing.T, id string) {
	h := Hosting{n.Services}
	h.Reserve(map[string]api.Reservation{"echo": {Stateful: true}}, nil)
	if err := h.Host(api.Instance{Service: "echo", ID: id, Address: "127.0.0.1:1"}, namedGuest(id)); err != nil {
		t.Fatal(err)
	}
}

func TestDeployedNameIsReserved(t *testing.T) {
	t.Parallel()
	n := newMesh().node(t, "e1")
	address := n.program("early", "", func(http.ResponseWriter, *http.Request) {}).Listener.Addr().String()
	n.SetList("Page", "echo "+address)
	n.await("early=passing")
	n.deploy(t, "guest")
	n.await("guest=passing")
	body := fmt.Appendf(nil, `{"address": %q, "app_name": "echo"}`, address)
	_, err := n.Register(admin(), "127.0.0.1", "echo", "late", body)
	for _, err := range []error{err, n.Announce(body)} {
		if refusal, ok := errors.AsType[*Refusal](err); !ok || refusal.Code != "deployed" {
			t.Errorf("another instance: %v", err)
		}
	}
}

func TestTransactionsStayWhenInstancesAreAdded(t *testing.T) {
	t.Parallel()
	m := newMesh()
	e1, e2 := m.node(t, "e1"), m.node(t, "e2")
	guestOf := func(n *testNode, transaction int) string {
		return n.get("POST", "/", fmt.Sprint("Erwik-Transaction: ", transaction)).Header.Get("Guest")
	}
	e1.deploy(t, "first")
	for i := range 40 {
		guestOf(e1, i)
	}
	e2.deploy(t, "second")
	e1.await("first=passing", "second=passing")
	used := make(map[string]bool)
	for i := range 80 {
		got := guestOf(e2, i)
		if used[got] = true; i < 40 && got != "first" || got != guestOf(e1, i) {
			t.Errorf("transaction %d has moved to or from %q", i, got)
		}
	}
	if !used["second"] {
		t.Error("no new transaction has reached the new instance")
	}
	if got := e1.get("GET", "/", "Erwik-Instance-Id: third").StatusCode; got != http.StatusServiceUnavailable {
		t.Errorf("a call to an instance that does not exist: %d", got)
	}
}

// The registry lists an instance for a moment after its node is lost. A call then gets the same answer as later ones.
func TestCallToALostHostSaysWhyTheServiceIsDown(t *testing.T) {
	t.Parallel()
	m := newMesh()
	e1, e2 := m.node(t, "e1"), m.node(t, "e2")
	Hosting{e1.Services}.Reserve(map[string]api.Reservation{"echo": {}}, func(context.Context, string) (storage.NodeID, string, error) {
		return storage.NodeID{}, "", errors.New("its volume is on e2")
	})
	e2.deploy(t, "guest")
	e1.await("guest=passing")
	e2.failDials.Store(100)
	for _, method := range []string{"GET", "POST"} {
		response := e1.get(method, "/")
		text, err := io.ReadAll(response.Body)
		if err != nil || response.StatusCode != http.StatusServiceUnavailable || !strings.Contains(string(text), "its volume is on e2") {
			t.Errorf("%s: %d %s, %v", method, response.StatusCode, text, err)
		}
	}
}

func (namedGuest) IsFull() bool { return false }
