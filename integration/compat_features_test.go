//go:build compat

package integration

import (
	"encoding/json"
	"os"
	"path/filepath"
	"testing"
)

// featureMesh starts a release on each host, with the features in use.
func featureMesh(w *network, dir string, r release, options featureOptions, hosts ...string) ([]*node, *features) {
	var all []*node
	for _, host := range hosts {
		n := w.featureNode(dir, host)
		n.binary = r.binary
		var join []string
		if len(all) > 0 {
			join = []string{"--join", w.ip(hosts[0]) + ":8000", "--token", all[0].joinToken()}
		}
		all = append(all, n.start(join...).awaitReady())
	}
	for _, n := range all {
		n.awaitNodes(len(all))
	}
	awaitRoutes(all...)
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
	w := newNetwork(t, "e1", "e2", "e3")
	all, f := featureMesh(w, t.TempDir(), old, fullestSample(old.commit).options, w.hosts...)
	for _, binary := range []string{"", old.binary} {
		for i, n := range all {
			t.Logf("%s restarts as %q", n.name, binary)
			n.restartAs(binary)
			awaitRoutes(all...)
			n.awaitOperator("doctor")
			f.want(n)
			for _, writer := range []*node{n, all[(i+1)%len(all)]} {
				f.use(writer)
				f.want(all...)
			}
			wantNoAlarms(t, all...)
		}
	}
	awaitEqual(t, all...)
}

// recordFeatures lets its release write a sample.
func recordFeatures(t *testing.T, sample featureSample) (dir string) {
	dir = t.TempDir()
	all, f := featureMesh(storedNetwork(t), dir, buildRelease(t, sample.commit), sample.options, "e1", "e2")
	awaitEqual(t, all...)
	backup := []string{"backup", filepath.Join(dir, "e1.backup")}
	if sample.options.BackupMessages {
		backup = append(backup, "--messages")
	}
	all[0].asOperator(backup...)
	for _, n := range all {
		n.stop()
	}
	text, err := json.MarshalIndent(f, "", " ")
	noError(t, err)
	noError(t, os.WriteFile(filepath.Join(dir, "features.json"), text, 0o644))
	return dir
}

// checkFreshFeatures is checkFreshData for a mesh that uses all features.
func checkFreshFeatures(t *testing.T, sample featureSample) {
	dir := recordFeatures(t, sample)
	keepStored(t, dir, sample.name())
	checkStoredFeatures(t, sample, dir)
}
