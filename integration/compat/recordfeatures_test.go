//go:build compat

package compat

import (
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
		switch {
		case len(all) == 0:
			n.Start().AwaitReady()
		case len(all) == 1 && options.MarkedBan:
			joinAndBanSponsor(w, all[0], n)
		default:
			joinThrough(w, all[0], n)
		}
		all = append(all, n)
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

// joinAndBanSponsor lets n join through e4, and ban it. The founder has a save of e4 that the ban hides.
func joinAndBanSponsor(w *harness.Network, founder, n *harness.Node) {
	sponsor := storedNode(w, w.T.TempDir(), "e4")
	sponsor.Binary = n.Binary
	joinThrough(w, founder, sponsor)
	joinThrough(w, sponsor, n)
	sponsor.MustPut("Honest", "before the theft\n")
	harness.AwaitEqual(w.T, founder, sponsor, n)
	n.AwaitNodes(3)
	n.Stop()

	sponsor.MustPut("Loot", "after the theft\n")
	harness.AwaitEqual(w.T, founder, sponsor)
	sponsor.Stop()
	founder.Stop()

	restartAs(n, n.Binary)
	n.AsOperator("network", "ban", "e4", "--yes")
	format := harness.ContentOf(w.T, filepath.Join(n.Dir, "format"))
	harness.NoError(w.T, harness.Holds(string(format), "format 10\n")) // an unmarked ban would not raise it
	restartAs(founder, founder.Binary)
	harness.AwaitEqual(w.T, founder, n)
}

// checkRollingFeatures upgrades three nodes one by one as the manual says, and rolls them back one by one. After each
// step, the restarted node and the next one write to every feature, and all nodes must show all that was ever written.
func checkRollingFeatures(t *testing.T, old release) {
	all, f := featureMesh(storedNetwork(t), t.TempDir(), old, fullestSample(old.commit).options, "e1", "e2", "e3")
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
	writeNotes(t, dir, "features.json", f)
	return dir
}

// checkFreshFeatures is checkFreshData for a mesh that uses all features.
func checkFreshFeatures(t *testing.T, sample featureSample) {
	dir := recordFeatures(t, sample)
	keepStored(t, dir, sample.name())
	checkStoredFeatures(t, sample, dir)
}

// checkFeaturesBegunByNewNode: the binary under test founds a wiki, and uses each feature without a record that
// activates it. The old release must show all of it, as a neighbor and after a rollback of the founder.
func checkFeaturesBegunByNewNode(t *testing.T, old release) {
	w, dir := storedNetwork(t), t.TempDir()
	founder := featureNode(w, dir, "e1").Start().AwaitReady()
	neighbor := featureNode(w, dir, "e2")
	neighbor.Binary = old.binary
	joinThrough(w, founder, neighbor)
	harness.AwaitRoutes(founder, neighbor)
	options := fullestSample(old.commit).options
	options.MarkedBan = false // featureMesh makes it
	f := beginFeatures(options, founder, neighbor)
	f.use(founder)
	f.want(founder, neighbor)

	restartAs(founder, old.binary)
	harness.AwaitRoutes(founder, neighbor)
	f.want(founder, neighbor)
	wantNoAlarms(t, founder, neighbor)
}
