package integration

import (
	"encoding/json"
	"os"
	"path/filepath"
	"testing"
)

// storedFeatures names the archive of a mesh that uses all features. Besides the data directories e1 and e2, it has
// e1.backup and features.json. recordFeatures makes one.
const storedFeatures = "f1db717-features"

func readFeatures(t *testing.T, dir string) *features {
	t.Helper()
	var f features
	text, err := os.ReadFile(filepath.Join(dir, "features.json"))
	noError(t, err)
	noError(t, json.Unmarshal(text, &f))
	if len(f.Messages) == 0 || len(f.Keys) == 0 || len(f.Readers) == 0 {
		t.Fatalf("features.json lacks something: %s", text)
	}
	return &f
}

// goOn works with all features at each node in turn, and ends with a content doctor.
func (f *features) goOn(nodes ...*node) {
	awaitRoutes(nodes...)
	f.want(nodes...)
	for _, n := range nodes {
		f.use(n)
		f.want(nodes...)
	}
	for _, n := range nodes {
		n.awaitOperator("doctor")
	}
}

func checkStoredFeatures(t *testing.T, dir string) {
	w, f := storedNetwork(t), readFeatures(t, dir)
	e1 := w.featureNode(dir, "e1").start().awaitReady()
	f.want(e1) // alone, so that no neighbor fills a gap
	f.goOn(e1, w.featureNode(dir, "e2").start().awaitReady())
}

func checkStoredFeaturesBackup(t *testing.T, dir string) {
	w, f := storedNetwork(t), readFeatures(t, dir)
	e1 := w.featureNode(t.TempDir(), "e1")
	e1.asOperator("restore", filepath.Join(dir, "e1.backup"))
	messages := f.Messages
	f.Messages = nil // the backup has none
	f.want(e1.start().awaitReady())
	f.Messages = messages // e2 has them all
	f.goOn(e1, w.featureNode(dir, "e2").start().awaitReady())
}

func TestStoredFeatures(t *testing.T) {
	t.Parallel()
	checkStoredFeatures(t, unpackStored(t, storedFeatures))
}

func TestStoredFeaturesBackup(t *testing.T) {
	t.Parallel()
	checkStoredFeaturesBackup(t, unpackStored(t, storedFeatures))
}
