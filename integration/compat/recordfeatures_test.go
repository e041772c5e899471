//go:build compat

package compat

import (
	"encoding/json"
	"os"
	"path/filepath"
	"testing"

	"github.com/erwik/erwik/integration/internal/harness"
)

// featureMesh starts a release on each host, with the features in use.
func featureMesh(w *harness.Network, dir string, r release, options featureOptions, hosts ...string) ([]*harness.Node, *features) {
	var all []*harness.Node
	for _, host := range hosts {
		n := featureNode(w, dir, host)
		n.Binary = r.binary
		var join []string
		if len(all) > 0 {
			join = []string{"--join", w.IP(hosts[0]) + ":8000", "--token", joinToken(all[0])}
		}
		all = append(all, n.Start(join...).AwaitReady())
	}
	for _, n := range all {
		n.AwaitNodes(len(all))
	}
	harness.AwaitRoutes(all...)
	f := beginFeatures(options, all...)
	for _, n := range all {
		f.use(n)
		f.want(all...)
	}
	return all, f
}

// checkRollingFeatures upgrades three nodes one by one as the manual says, and rolls them back one by one. After each
// step, the restarted node and the next one write to every feature, and all nodes must show all that was ever written.
func checkRollingFeatures(t *testing.T, old release) {
	w := harness.NewNetwork(t, "e1", "e2", "e3")
	all, f := featureMesh(w, t.TempDir(), old, fullestSample(old.commit).options, w.Hosts...)
	for _, binary := range []string{"", old.binary} {
		for i, n := range all {
			t.Logf("%s restarts as %q", n.Name, binary)
			restartAs(n, binary)
			harness.AwaitRoutes(all...)
			n.AwaitOperator("doctor")
			f.want(n)
			for _, writer := range []*harness.Node{n, all[(i+1)%len(all)]} {
				f.use(writer)
				f.want(all...)
			}
			wantNoAlarms(t, all...)
		}
	}
	harness.AwaitEqual(t, all...)
}

// recordFeatures lets its release write a sample.
func recordFeatures(t *testing.T, sample featureSample) (dir string) {
	dir = t.TempDir()
	all, f := featureMesh(storedNetwork(t), dir, buildRelease(t, sample.commit), sample.options, "e1", "e2")
	harness.AwaitEqual(t, all...)
	backup := []string{"backup", filepath.Join(dir, "e1.backup")}
	if sample.options.BackupMessages {
		backup = append(backup, "--messages")
	}
	all[0].AsOperator(backup...)
	for _, n := range all {
		n.Stop()
	}
	text, err := json.MarshalIndent(f, "", " ")
	harness.NoError(t, err)
	harness.NoError(t, os.WriteFile(filepath.Join(dir, "features.json"), text, 0o644))
	return dir
}

// checkFreshFeatures is checkFreshData for a mesh that uses all features.
func checkFreshFeatures(t *testing.T, sample featureSample) {
	dir := recordFeatures(t, sample)
	keepStored(t, dir, sample.name())
	checkStoredFeatures(t, sample, dir)
}
