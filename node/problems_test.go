package node

import (
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/erwik/erwik/internal/lib/timing"
)

func TestDeadNeighborIsOneProblem(t *testing.T) {
	inBubble(t, func(t *testing.T) {
		m := newSplitMesh(t, 2)
		office := m.nodes[0]
		office.want(200, "GET", "/-/metrics", "", `erwik_problems{part="neighbors"} 0`, `erwik_problems{part="folders"} 0`)
		m.nodes[1].stop()
		awaitDiagnosis(t, office.node, "dead for", true)
		office.want(200, "GET", "/-/metrics", "", `erwik_problems{part="neighbors"} 1`)
		office.lacks("doctor", "alarm dead")
	})
}

func TestChunkThatCannotBeStoredIsAProblem(t *testing.T) {
	inBubble(t, func(t *testing.T) {
		m := newSplitMesh(t, 2)
		office := m.nodes[0]
		must := func(err error) {
			t.Helper()
			if err != nil {
				t.Fatal(err)
			}
		}
		chunks, away := filepath.Join(office.node.cfg.Data, "chunks"), filepath.Join(t.TempDir(), "chunks")
		must(os.MkdirAll(chunks, 0o700))
		must(os.Rename(chunks, away))
		must(os.WriteFile(chunks, nil, 0o600))
		m.nodes[1].want(201, "PUT", "/-/files/poster.txt", "a poster")
		timing.Pause(2 * time.Minute)
		office.want(200, "GET", "doctor", "", "store fetched chunks", "times in a row", "not a directory")
		office.want(200, "GET", "/-/metrics", "", `erwik_problems{part="background"} 1`)

		must(os.Remove(chunks))
		must(os.Rename(away, chunks))
		awaitDiagnosis(t, office.node, "times in a row", false)
	})
}

func TestAttachedBackupIsAProblemWithoutDoctor(t *testing.T) {
	inBubble(t, func(t *testing.T) {
		office := newSplitMesh(t, 1).nodes[0]
		office.want(201, "PUT", "/-/files/wiki.backup", backupOf(office))
		timing.Pause(time.Hour + time.Minute)
		office.want(200, "GET", "/-/metrics", "", `erwik_problems{part="secrets"} 1`)
	})
}
