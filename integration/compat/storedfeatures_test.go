//go:build network || compat

package compat

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"github.com/erwik/erwik/integration/internal/harness"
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
	{"85bb5bed", "mounts", 5, 6, featureOptions{App: true, Mount: true}},
	{"85bb5bed", "erasures", 6, 7, featureOptions{Erasures: true}},
	{"85bb5bed", "together", 7, 8, featureOptions{
		Order: true, BackupMessages: true, LoginRules: true, App: true, Mount: true, Erasures: true, Together: true,
	}},
	{"f3909b2e", "choices", 8, 9, featureOptions{
		Order: true, BackupMessages: true, LoginRules: true, App: true, Mount: true, Erasures: true, Together: true,
		Spared: true, NewerServices: true,
	}},
	{"df45e76c", "large", 9, 10, featureOptions{
		Order: true, BackupMessages: true, LoginRules: true, App: true, Mount: true, Erasures: true, Together: true,
		Spared: true, NewerServices: true, LargeFile: true, Layout: true,
	}},
	{"3922c293", "bans", 10, 11, featureOptions{
		Order: true, BackupMessages: true, LoginRules: true, App: true, Mount: true, Erasures: true, Together: true,
		Spared: true, NewerServices: true, LargeFile: true, Layout: true, MarkedBan: true, ExternalUser: true,
	}},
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
	harness.NoError(t, err)
	harness.NoError(t, json.Unmarshal(text, &f))
	if len(f.Messages) == 0 || len(f.Keys) == 0 || len(f.Readers) == 0 {
		t.Fatalf("features.json lacks something: %s", text)
	}
	return &f
}

// goOn works with all features at each node in turn, and ends with a content doctor.
func (f *features) goOn(nodes ...*harness.Node) {
	harness.AwaitRoutes(nodes...)
	f.want(nodes...)
	for _, n := range nodes {
		f.use(n)
		f.want(nodes...)
	}
	for _, n := range nodes {
		n.AwaitOperator("doctor")
	}
}

func checkStoredFeatures(t *testing.T, sample featureSample, dir string) {
	format := harness.ContentOf(t, filepath.Join(dir, "e1", "format"))
	harness.NoError(t, harness.Holds(string(format), fmt.Sprintln("format", sample.dataFormat)))
	w, f := storedNetwork(t), readFeatures(t, dir)
	e1 := featureNode(w, dir, "e1").Start().AwaitReady()
	f.want(e1) // alone, so that no neighbor fills a gap
	f.goOn(e1, featureNode(w, dir, "e2").Start().AwaitReady())
}

func checkStoredFeaturesBackup(t *testing.T, sample featureSample, dir string) {
	w, f := storedNetwork(t), readFeatures(t, dir)
	e1 := featureNode(w, t.TempDir(), "e1")
	restored := e1.AsOperator("restore", filepath.Join(dir, "e1.backup"), "--json")
	harness.NoError(t, harness.Holds(restored, fmt.Sprintf(`"format": %d,`, sample.backupFormat)))
	messages := f.Messages
	if !f.Options.BackupMessages {
		f.Messages = nil
	}
	f.want(e1.Start().AwaitReady())
	f.Messages = messages // e2 has them all
	f.goOn(e1, featureNode(w, dir, "e2").Start().AwaitReady())
}
