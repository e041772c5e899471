package dav

import (
	"fmt"
	"net/http"
	"testing"
	"time"

	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/server"
)

func openStore(t *testing.T) *storage.Store {
	store, err := storage.Open(storage.Config{Dir: t.TempDir()})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { store.Close() })
	return store
}

func wantLimit(t *testing.T, err error) {
	t.Helper()
	if err == nil || server.RouteErrorOf(err).Status != http.StatusInsufficientStorage {
		t.Errorf("got %v, want a refusal with status 507", err)
	}
}

func TestHeldFilesAreBounded(t *testing.T) {
	table, err := openHeld(openStore(t), t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	ann, bob := authz.Identity{User: "ann", Token: "a"}, authz.Identity{User: "bob", Token: "b"}
	hold := func(h heldFile) { table.stored.Rows[h.key()] = h }
	hold(heldFile{By: ann, Path: "._old"})
	for i := range maxHeld - 1 {
		hold(heldFile{By: ann, Path: fmt.Sprint(i, ".tmp")})
	}
	if err := table.makeRoom(ann, "new.tmp"); err != nil {
		t.Fatalf("got %v, want the metadata to make room", err)
	}
	hold(heldFile{By: ann, Path: "new.tmp"})
	wantLimit(t, table.makeRoom(authz.Identity{User: "ann", Token: "another"}, "more.tmp"))
	if err := table.makeRoom(bob, "video.tmp"); err != nil {
		t.Fatalf("got %v, want room for another user", err)
	}
	hold(heldFile{By: bob, Path: "video.tmp", Size: maxHeldBytes})
	wantLimit(t, table.makeRoom(bob, "more.tmp"))
}

func TestLocksAreBoundedAndExpire(t *testing.T) {
	table, err := openLocks(openStore(t))
	if err != nil {
		t.Fatal(err)
	}
	now := time.Now()
	lockOn := func(path string) lock {
		return lock{Token: path, Path: path, By: authz.Identity{User: "ann"}, Expires: now.Add(maxLockTime)}
	}
	for i := range maxLocks {
		table.stored.Rows[fmt.Sprint(i)] = lockOn(fmt.Sprint(i))
	}
	wantLimit(t, table.add(lockOn("more")))
	if _, left, err := table.expire(now.Add(maxLockTime)); err != nil || left != 0 {
		t.Errorf("got %d locks and %v after their time, want none", left, err)
	}
}
