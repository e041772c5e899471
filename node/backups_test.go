package node

import (
	"testing"
	"time"

	"github.com/erwik/erwik/internal/lib/timing"
	"github.com/erwik/erwik/operate/backup"
	"github.com/erwik/erwik/storage"
)

func TestBackupsFollowTheFirstRuleAndImport(t *testing.T) {
	inBubble(t, func(t *testing.T) {
		m := &splitMesh{t: t}
		c := startAsOperator(t, Config{Backups: backup.Plan{Dir: t.TempDir(), Every: 24 * time.Hour, Keep: 7}})
		m.nodes = []caller{c}
		wantBackups := func(after string, want int) {
			t.Helper()
			timing.Pause(30 * time.Second)
			if got := len(c.node.backups.Status().All); got != want {
				t.Fatalf("after %s: got %d backups, want %d", after, got, want)
			}
		}
		importPage := func(path string) {
			draft := storage.Draft{Kind: storage.KindPage, Path: path, Author: storage.Ident{Name: "ann"}, Import: storage.Hash{1}.String()}
			if _, err := c.node.store.Save(t.Context(), draft); err != nil {
				t.Fatal(err)
			}
		}
		c.create("Home", "text")
		wantBackups("a save", 1)
		c.restrict("Staff", "users", "users")
		timing.Pause(time.Second)
		c = m.restart(0, false)
		wantBackups("the first rule and a restart", 2)
		importPage("One.md")
		importPage("Two.md")
		wantBackups("the first import", 3)
		timing.Pause(11 * time.Minute)
		importPage("Three.md")
		wantBackups("a later import", 3)
	})
}
