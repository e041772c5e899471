package join

import (
	"encoding/json"
	"errors"
	"log/slog"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/erwik/erwik/storage"
)

// TestTokenWorksOnce: only one node can use a token, but it can do so repeatedly.
func TestTokenWorksOnce(t *testing.T) {
	dir, first, second := t.TempDir(), storage.NodeID{2}, storage.NodeID{3}
	token, err := IssueToken(dir, storage.NodeID{1}, time.Hour, 1, time.Now())
	if err != nil {
		t.Fatal(err)
	}
	admitted := 0
	use := func(node storage.NodeID, result error) error {
		return UseToken(dir, token.Secret, node, func() error { admitted++; return result })
	}
	failed := errors.New("disk full")
	if err := use(second, failed); !errors.Is(err, failed) {
		t.Errorf("an admission that failed: %v", err)
	}
	for range 2 {
		if err := use(first, nil); err != nil {
			t.Errorf("first node: %v", err)
		}
	}
	if err := use(second, nil); !errors.Is(err, ErrUsed) || admitted != 3 {
		t.Errorf("second node: %v, %d admissions", err, admitted)
	}
	log := slog.New(slog.DiscardHandler)
	exporter := []byte("of this connection")
	for node, want := range map[storage.NodeID]error{first: nil, second: ErrUsed} {
		if _, err := MatchToken(dir, "", node, log, isProofOf(Proof(token.Secret, RoleDialer, exporter), exporter)); !errors.Is(err, want) {
			t.Errorf("proof of %v: %v, want %v", node, err, want)
		}
	}
}

func TestTokens(t *testing.T) {
	dir := t.TempDir()
	now := time.Now()
	token, err := IssueToken(dir, storage.NodeID{1}, time.Hour, 1, now)
	if err != nil {
		t.Fatal(err)
	}
	if parsed, err := ParseToken(" " + token.String() + "\n"); err != nil || parsed != token {
		t.Errorf("got %v, %v", parsed, err)
	}
	log := slog.New(slog.DiscardHandler)
	exporter := []byte("of this connection")
	for secret, want := range map[string]error{token.Secret: nil, sharedSecret: nil, "a wrong secret of the length": ErrWrongSecret} {
		if _, err := MatchToken(dir, sharedSecret, storage.NodeID{2}, log, isProofOf(Proof(secret, RoleDialer, exporter), exporter)); !errors.Is(err, want) {
			t.Errorf("%s: got %v, want %v", secret, err, want)
		}
	}
	if _, err := MatchToken(dir, sharedSecret, storage.NodeID{2}, log, isProofOf(Proof(sharedSecret, RoleListener, exporter), exporter)); err == nil {
		t.Error("the listener's proof passes for the dialer's")
	}
	if _, err := MatchToken(dir, sharedSecret, storage.NodeID{2}, log, isProofOf(Proof(sharedSecret, RoleDialer, []byte("of another")), exporter)); err == nil {
		t.Error("a proof of another connection passes")
	}
	for _, bad := range []string{"", "short", "erw1.x.y", "erw1." + storage.NodeID{}.String() + ".short"} {
		if _, err := ParseToken(bad); err == nil {
			t.Errorf("token %q was accepted", bad)
		}
	}
}

// noAccounts is the greeter of a wiki without accounts.
type noAccounts struct{ Greeter }

func (noAccounts) HasAccounts(json.RawMessage) bool { return false }

// TestWhoTakesADialerAsSponsor: the claim to be an old member makes nobody unbannable in an established mesh.
func TestWhoTakesADialerAsSponsor(t *testing.T) {
	alone, meshed := openJoiner(t), openJoiner(t)
	alone.cfg.Greeter, meshed.cfg.Greeter = noAccounts{}, noAccounts{}
	if err := meshed.cfg.Store.Admit(t.Context(), alone.self, "guest"); err != nil {
		t.Fatal(err)
	}
	ago := func(d time.Duration) int64 { return time.Now().Add(-d).Unix() }
	for name, c := range map[string]struct {
		listener *Joiner
		asked    Standing
		since    int64
		want     bool
	}{
		"a lone node":        {alone, Standing{Rejoins: true, Since: ago(time.Hour)}, ago(2 * youngFor), true},
		"an ordinary join":   {alone, Standing{Since: 1}, ago(time.Hour), false},
		"a young mesh":       {meshed, Standing{Rejoins: true, Since: 1}, ago(time.Hour), true},
		"a younger dialer":   {meshed, Standing{Rejoins: true, Since: ago(time.Minute)}, ago(time.Hour), false},
		"an established one": {meshed, Standing{Rejoins: true, Since: 1}, ago(2 * youngFor), false},
	} {
		got := c.listener.takesAsSponsor(storage.NodeID{1}, Message{Standing: c.asked}, Message{Standing: Standing{Since: c.since}})
		if got != c.want {
			t.Errorf("%s: %v, want %v", name, got, c.want)
		}
	}
}

func TestMemberSparesASlowLine(t *testing.T) {
	j := openJoiner(t)
	if got := j.joinPause(1, time.Minute, errRefused); got != rejoinAfter {
		t.Errorf("after a join of a minute, the pause is %s, want %s", got, rejoinAfter)
	}
}

const sharedSecret = "a secret for the tests"

// openJoiner returns the joiner of a new node that has nobody to join.
func openJoiner(t *testing.T) *Joiner {
	t.Helper()
	store, err := storage.Open(storage.Config{Dir: "/data", FS: vfs.NewMem(), Name: "a"})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { store.Close() })
	j := New(t.Context(), Config{Store: store, Logger: slog.New(slog.DiscardHandler)})
	if err := j.Restore(nil); err != nil {
		t.Fatal(err)
	}
	return j
}
