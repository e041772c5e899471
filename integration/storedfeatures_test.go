package integration

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"testing"
)

// featureSample describes the archive of a mesh that uses the features. Besides the data directories e1 and e2, it has
// e1.backup and features.json. recordFeatures makes one.
type featureSample struct {
	commit, label            string
	dataFormat, backupFormat int
	options                  featureOptions
}

// featureSamples has one for each format of a release. Its last one uses all that the release has.
var featureSamples = []featureSample{
	{"f1db717", "features", 2, 2, featureOptions{}},
	{"924e44bb", "messages", 2, 3, featureOptions{Order: true, BackupMessages: true}},
	{"924e44bb", "logins", 3, 4, featureOptions{Order: true, LoginRules: true}},
	{"924e44bb", "apps", 4, 5, featureOptions{Order: true, BackupMessages: true, LoginRules: true, App: true}},
}

func (s featureSample) name() string { return s.commit + "-" + s.label }

func fullestSample(commit string) (last featureSample) {
	for _, sample := range featureSamples {
		if sample.commit == commit {
			last = sample
		}
	}
	return last
}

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

func checkStoredFeatures(t *testing.T, sample featureSample, dir string) {
	format := contentOf(t, filepath.Join(dir, "e1", "format"))
	noError(t, holds(string(format), fmt.Sprintln("format", sample.dataFormat)))
	w, f := storedNetwork(t), readFeatures(t, dir)
	e1 := w.featureNode(dir, "e1").start().awaitReady()
	f.want(e1) // alone, so that no neighbor fills a gap
	f.goOn(e1, w.featureNode(dir, "e2").start().awaitReady())
}

func checkStoredFeaturesBackup(t *testing.T, sample featureSample, dir string) {
	w, f := storedNetwork(t), readFeatures(t, dir)
	e1 := w.featureNode(t.TempDir(), "e1")
	restored := e1.asOperator("restore", filepath.Join(dir, "e1.backup"), "--json")
	noError(t, holds(restored, fmt.Sprintf(`"format": %d,`, sample.backupFormat)))
	messages := f.Messages
	if !f.Options.BackupMessages {
		f.Messages = nil
	}
	f.want(e1.start().awaitReady())
	f.Messages = messages // e2 has them all
	f.goOn(e1, w.featureNode(dir, "e2").start().awaitReady())
}

func TestStoredFeatures(t *testing.T) {
	t.Parallel()
	for _, sample := range featureSamples {
		t.Run(sample.name(), func(t *testing.T) { checkStoredFeatures(t, sample, unpackStored(t, sample.name())) })
	}
}

func TestStoredFeaturesBackup(t *testing.T) {
	t.Parallel()
	for _, sample := range featureSamples {
		t.Run(sample.name(), func(t *testing.T) { checkStoredFeaturesBackup(t, sample, unpackStored(t, sample.name())) })
	}
}
