package node

import (
	"bytes"
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/erwik/erwik/cluster"
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/node/doctor"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/server"
)

func claimedEntries(n *Node) (all []string) {
	for _, p := range n.parts() {
		for _, s := range p.stores {
			all = append(all, s.entries...)
		}
	}
	return all
}

// wantAllClaimed runs after every node of these tests, so a new file in the data directory needs a part.
func wantAllClaimed(t testing.TB, n *Node) {
	entries, err := os.ReadDir(n.cfg.Data)
	if err != nil {
		t.Error(err)
	}
	for _, entry := range entries {
		if !slices.Contains(claimedEntries(n), entry.Name()) {
			t.Errorf("no part claims %s in the data directory", entry.Name())
		}
	}
}

// wantStatesClaimed is wantAllClaimed for the values in the database, of a node that is still open.
func wantStatesClaimed(t testing.TB, n *Node) {
	var claimed []string
	for _, p := range n.parts() {
		for _, s := range p.stores {
			claimed = append(claimed, s.states...)
		}
	}
	states, _ := n.store.ReadState("") // the test may have closed or damaged it
	for _, state := range states {
		if !slices.ContainsFunc(claimed, func(prefix string) bool { return strings.HasPrefix(state.Name, prefix) }) {
			t.Errorf("no part claims %s in the database", state.Name)
		}
	}
}

// TestEveryPartForgets: a part that stores anything must say what an erasure means to it. TestErasedEverywhere in
// package integration checks the answers against the disk.
func TestEveryPartForgets(t *testing.T) {
	parts := new(Node).parts()
	for _, p := range parts {
		stores := len(p.stores) > 0 || p.backup != nil
		if stores && (p.forget == nil) == (p.noContent == "") {
			t.Errorf("the part %s needs either forget or noContent", p.name)
		}
	}
	if parts[0].name != "store" {
		t.Error("the store must be the first part, so that it forgets last")
	}
}

// TestEveryPartAnswersForLeaving: safe-to-remove must not overlook what a new part stores.
func TestEveryPartAnswersForLeaving(t *testing.T) {
	for _, p := range new(Node).parts() {
		for _, s := range p.stores {
			if s.why == "" || s.why == askedByPart && p.leaving == nil {
				t.Errorf("the part %s: got neither a reason nor leaving for %v%v, want one", p.name, s.entries, s.states)
			}
		}
	}
}

func TestOnlyFailedPartsForgetAgain(t *testing.T) {
	var asked []string
	failing := "folders"
	parts := api.Map([]string{"store", "folders", "import"}, func(name string) part {
		return part{name: name, forget: func(context.Context) error {
			if asked = append(asked, name); name == failing {
				return os.ErrNotExist
			}
			return nil
		}}
	})
	done, erased := forgotten{}, new(storage.ErasedSet)
	want := func(names string) {
		t.Helper()
		asked = nil
		err := done.ask(t.Context(), parts, erased)
		if strings.Join(asked, " ") != names || (err != nil) != (failing != "") {
			t.Errorf("asked %v, want %s: %v", asked, names, err)
		}
	}
	want("import folders store")
	want("folders")
	failing = ""
	want("folders store")
	erased = new(storage.ErasedSet)
	want("import folders store")
}

func TestManualListsAllEntries(t *testing.T) {
	var table string
	for _, page := range []string{"operate/storage.md", "internals/formats.md"} {
		text, err := os.ReadFile("../docs/" + page)
		if err != nil {
			t.Fatal(err)
		}
		_, section, _ := strings.Cut(string(text), "## The data directory")
		section, _, _ = strings.Cut(section, "\n##")
		table += section
	}
	for _, entry := range claimedEntries(&Node{}) {
		if !strings.Contains(table, "`"+entry+"` |") && !strings.Contains(table, "| `"+entry+"/`") && !strings.Contains(table, "| `"+entry+"`") {
			t.Errorf("neither storage.md nor formats.md describes %s", entry)
		}
	}
}

func TestWrongClockIsSeenFromBothSides(t *testing.T) {
	inBubble(t, func(t *testing.T) {
		secret := cluster.NewSecret()
		right := startAsOperator(t, Config{Name: "right", Secret: secret})
		late := start(t, Config{Name: "late", Secret: secret, Join: []string{right.node.Addr().String()}, clockError: -24 * time.Hour})
		awaitDiagnosis(t, right.node, "act clock the clock of late is 24h0m0s behind", true)
		awaitDiagnosis(t, late, "act clock the clock of right is 24h0m0s ahead", true)
		right.want(200, "GET", "/-/metrics", "", `erwik_problems{part="clock"} 1`, `erwik_problems{part="blobs"} 0`)

		cfg := late.cfg
		if err := late.Close(); err != nil {
			t.Fatal(err)
		}
		cfg.clockError = 0
		start(t, cfg)
		awaitDiagnosis(t, right.node, "node late reachable", true)
		awaitDiagnosis(t, right.node, "the clock of", false)
	})
}

// restored starts a node from a backup of another, which it stops.
func restored(t *testing.T, from caller, backup string, options RestoreOptions) caller {
	cfg := from.node.cfg
	cfg.Data = filepath.Join(t.TempDir(), "data")
	if err := from.node.Close(); err != nil {
		t.Fatal(err)
	}
	if _, err := Restore(t.Context(), cfg.Data, strings.NewReader(backup), options); err != nil {
		t.Fatal(err)
	}
	return startAsOperator(t, cfg)
}

func TestCopyKeepsRecentCharges(t *testing.T) {
	t.Parallel()
	operator := startAsOperator(t, Config{})
	operator.want(204, "POST", "credit/enable", "")
	operator.addUser("ann", api.RoleReader)
	operator.want(200, "POST", "credit/grants", `{"account": "ann", "amount": 9}`)
	ann := operator.node.bearer(t, decoded[api.Token](t, operator.want(200, "POST", "users/ann/tokens", `{"spend": 5}`)).Secret)
	operator.offer("paid", "a", `"price": 2`, tellCaller)
	ann.want(200, "GET", "/-/call/paid/", "")
	operator.await("credit/balance?account=ann", `"balance":7`)
	var backup bytes.Buffer
	if err := operator.node.writeBackup(t.Context(), &backup, server.BackupOptions{}); err != nil {
		t.Fatal(err)
	}
	restored(t, operator, backup.String(), RestoreOptions{AsNew: true}).want(200, "GET", "credit/balance?account=ann", "", `"balance":7`)
}

func TestRestoreEndsTokensOnAllNodes(t *testing.T) {
	inBubble(t, func(t *testing.T) {
		secret := cluster.NewSecret()
		operator := startAsOperator(t, Config{Secret: secret})
		other := startAsOperator(t, Config{Name: "e2", Secret: secret, Join: []string{operator.node.Addr().String()}})
		early := operator.addUser("ann", api.RoleAdmin)
		other.await("users", `"ann"`)
		var backup bytes.Buffer
		if err := operator.node.writeBackup(t.Context(), &backup, server.BackupOptions{}); err != nil {
			t.Fatal(err)
		}
		if about, err := storage.CheckBackup(bytes.NewReader(backup.Bytes())); err != nil || !MayHaveUsers(about) {
			t.Errorf("%+v, %v", about, err)
		}
		late := other.addUser("bob", api.RoleAdmin)

		operator = restored(t, operator, backup.String(), RestoreOptions{EndLogins: true})
		early.node = operator.node
		early.want(401, "GET", "users", "")
		other.await("access/audit", "ended all logins and tokens")
		late.want(401, "GET", "users", "")
		fresh := other.addUser("cem", api.RoleAdmin)
		fresh.node = operator.node
		fresh.await("users", `"bob"`)
	})
}

func TestEmptiedBucketMakesRoom(t *testing.T) {
	t.Parallel()
	operator := startAsOperator(t, Config{})
	for i := range 64 {
		operator.want(200, "PUT", fmt.Sprintf("kv/b%d/key", i), "value")
	}
	operator.want(507, "PUT", "kv/more/key", "value", "64 buckets with keys")
	operator.want(200, "PUT", "kv/b0/second", "value")
	operator.want(204, "DELETE", "kv/b1/key", "")
	operator.want(200, "PUT", "kv/more/key", "value")
	operator.want(507, "PUT", "kv/b1/key", "value")
}

// TestSnapshotIsClaimed has enough pages for a snapshot of the catalog, which the nodes of other tests do not write.
func TestSnapshotIsClaimed(t *testing.T) {
	t.Parallel()
	operator := startAsOperator(t, Config{})
	for i := range 200 {
		operator.want(201, "PUT", fmt.Sprint("pages/P", i), `{"text": "a"}`)
	}
	operator.want(201, "POST", "move", `{"from": "P0", "to": "Moved"}`) // it waits for the catalog
	if err := operator.node.Close(); err != nil {
		t.Fatal(err)
	}
	if _, err := os.Stat(filepath.Join(operator.node.cfg.Data, catalogName, "snapshot")); err != nil {
		t.Error(err)
	}
	wantAllClaimed(t, operator.node)
}

func TestEveryPartWithFindingsHasHelp(t *testing.T) {
	for _, p := range new(Node).parts() {
		if p.findings != nil && !doctor.HasHelp(p.name) {
			t.Errorf("doctor knows no section of the manual for the part %s", p.name)
		}
	}
}
