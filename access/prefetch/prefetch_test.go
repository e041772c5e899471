package prefetch

import (
	"context"
	"log/slog"
	"net"
	"testing"

	. "github.com/erwik/erwik/access/accesstest"
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/storage"
)

// neighbor leads every stream to one replica.
type neighbor struct {
	Mesh
	*Replica
}

func (n neighbor) OpenStream(context.Context, storage.NodeID, string) (net.Conn, error) {
	ours, theirs := net.Pipe()
	go Fetcher{Store: n.Store, Logger: slog.New(slog.DiscardHandler)}.Serve(storage.NodeID{}, theirs)
	return ours, nil
}

func prefetch(to, from *Replica) {
	fetcher := Fetcher{Store: to.Store, Directory: to.Directory, Mesh: neighbor{Replica: from}}
	Got(fetcher.ask(to.T.Context(), from.Store.Node(), vector{}))
}

func TestPendingRecordsOnlyTakeRights(t *testing.T) {
	a, b, c := ThreeReplicas(t)
	tokens := map[string]api.Token{}
	for _, name := range []string{"kim", "lou", "max", "ned"} {
		a.Add(name, api.RoleEditor)
		tokens[name] = a.Token(name)
	}
	a.Group("deck", "kim max ned", "")
	a.Restrict("Deck", "@deck")
	Heal(a, b, c)
	a.Group("deck", "lou", "kim")
	a.Set("max", api.UserRequest{Role: api.RoleReader})
	a.Must(a.Accounts.RemoveUser(t.Context(), ByOperator, "ned"))
	a.Add("new", api.RoleAdmin)
	tokens["new"] = a.Token("new")

	held := b.Store.LastArrival()
	prefetch(b, a)
	for name, token := range tokens {
		if p := b.Bearer(token); p.CanWrite("Deck") || p.CanRead("Deck") != (name == "max") {
			t.Errorf("before the commits, %s is %+v", name, p)
		}
	}
	if b.Store.LastArrival() != held {
		t.Error("something was stored")
	}
	a.Set("max", api.UserRequest{Role: api.RoleEditor})
	Heal(a, b, c)
	for _, name := range []string{"lou", "max", "new"} {
		if !b.Bearer(tokens[name]).CanWrite("Deck") {
			t.Errorf("after the commits, %s cannot write", name)
		}
	}
}

// TestOldCopyTakesNoRight: saves copy their rule into the log, so a missing commit can hold a replaced version.
func TestOldCopyTakesNoRight(t *testing.T) {
	a, b, c := ThreeReplicas(t)
	b.Restrict("Deck", "admins")
	Heal(a, b, c)
	a.Save("Deck/Plan")
	b.Restrict("Deck", "everyone")
	prefetch(b, a)
	if !b.Visitor().CanRead("Deck") {
		t.Error("the replaced rule holds again")
	}
}

func TestLostCommitIsForgotten(t *testing.T) {
	a, b, c := ThreeReplicas(t)
	a.Restrict("Deck", "everyone")
	Heal(a, b, c)
	a.Restrict("Deck", "admins")
	prefetch(b, a)
	wasClosed := !b.Visitor().CanRead("Deck")
	b.Directory.ForgetPending()
	if isOpen := b.Visitor().CanRead("Deck"); !wasClosed || !isOpen {
		t.Errorf("closed at first: %t; open afterwards: %t", wasClosed, isOpen)
	}
}
