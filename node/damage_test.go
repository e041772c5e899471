package node

import (
	"errors"
	"net/http"
	"os"
	"path/filepath"
	"testing"

	"github.com/erwik/erwik/storage"
)

// TestStartRepairsDamageThatAPartMeets damages a table where the store does not read when it opens, but the
// features do.
func TestStartRepairsDamageThatAPartMeets(t *testing.T) {
	t.Parallel()
	intact := t.TempDir()
	for _, name := range []string{"first", "second", "third"} { // each start turns the earlier saves into a table
		t.Run("save the "+name, func(t *testing.T) {
			c := startAsOperator(t, Config{Name: "e1", Data: intact, NATS: "127.0.0.1:0"})
			c.create(name, "text of the "+name)
			if response := c.send("PUT", "/-/api/v1/retention/"+name, "{}"); response.Code/100 != 2 {
				t.Fatal(response.Body)
			}
		})
	}
	table, damaged := hiddenDamage(t, intact)
	for name, cfg := range map[string]Config{"with a broker": {NATS: "127.0.0.1:0"}, "without one": {}} {
		t.Run(name, func(t *testing.T) {
			cfg.Name, cfg.Data = "e1", copyWith(t, intact, table, damaged)
			cfg.Damaged = func(what string) { t.Errorf("the owner is asked for another repair: %s", what) }
			c := startAsOperator(t, cfg)
			c.want(http.StatusOK, "GET", "/-/api/v1/doctor", "", "damaged and repaired at the last start")
			c.want(http.StatusOK, "GET", "/third.md", "", "text of the third")
			c.create("After", "after")
		})
	}
}

// hiddenDamage returns the oldest table with a flipped bit that the store finds only when it reads a commit.
func hiddenDamage(t *testing.T, intact string) (table string, damaged []byte) {
	t.Helper()
	tables, err := filepath.Glob(filepath.Join(intact, "pebble", "*.sst"))
	if len(tables) == 0 {
		t.Fatalf("no table: %v", err)
	}
	table = filepath.Join("pebble", filepath.Base(tables[0]))
	if damaged, err = os.ReadFile(tables[0]); err != nil {
		t.Fatal(err)
	}
	for at := len(damaged) - 1; at >= 0; at -= 48 { // the filter lies near the end
		damaged[at] ^= 1
		store, err := storage.Open(storage.Config{Dir: copyWith(t, intact, table, damaged)})
		if err != nil {
			t.Fatal(err)
		}
		_, readErr := store.Heads("first.md")
		if err := store.Close(); err != nil {
			t.Fatal(err)
		}
		if errors.Is(readErr, storage.ErrCorrupt) {
			return table, damaged
		}
		damaged[at] ^= 1
	}
	t.Fatal("the store finds all damage when it opens")
	return "", nil
}

// copyWith returns a copy of a data directory in which one file has another content.
func copyWith(t *testing.T, dir, file string, content []byte) string {
	t.Helper()
	copied := t.TempDir()
	if err := os.CopyFS(copied, os.DirFS(dir)); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(filepath.Join(copied, file), content, 0o600); err != nil {
		t.Fatal(err)
	}
	return copied
}
