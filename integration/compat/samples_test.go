//go:build network

package compat

import (
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/erwik/erwik/integration/internal/harness"
	"github.com/erwik/erwik/internal/lib/timing"
)

func TestStoredData(t *testing.T) {
	t.Parallel()
	for _, name := range []string{"6f13a3f", "6f13a3f-opened-by-b2de6ee", "b2de6ee", "f1db717"} {
		t.Run(name, func(t *testing.T) { checkStoredMesh(t, unpackStored(t, name)) })
	}
}

func TestStoredBackup(t *testing.T) {
	t.Parallel()
	for _, name := range []string{"b2de6ee", "f1db717"} {
		t.Run(name, func(t *testing.T) { checkStoredBackup(t, unpackStored(t, name)) })
	}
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

func TestStoredSideFiles(t *testing.T) {
	t.Parallel()
	for _, release := range []string{"85bb5bed", "f3909b2e", "df45e76c"} {
		t.Run(release, func(t *testing.T) { checkSideFiles(t, unpackStored(t, release+"-side")) })
	}
}

func TestStoredLosses(t *testing.T) {
	t.Parallel()
	for _, release := range []string{"f3909b2e", "df45e76c"} {
		t.Run(release, func(t *testing.T) { checkLosses(t, unpackStored(t, release+"-losses")) })
	}
}

// TestSurface: the binary still has every command, flag, variable, route, JSON field and metric of
// the list. It may have more; `make compat` demands that the list is complete for the last release.
func TestSurface(t *testing.T) {
	t.Parallel()
	w, dir := storedNetwork(t), unpackStored(t, "b2de6ee")
	n := storedNode(w, dir, "e1").Start().AwaitReady()
	storedNode(w, dir, "e2").Start().AwaitReady()
	n.StartEcho("e1")
	n.AwaitNodes(2)
	n.AwaitCall("echo", "e1")

	admins := map[*harness.Node]string{}
	for _, release := range []string{"924e44bb", "85bb5bed", "f3909b2e", "df45e76c"} { // their apps show different fields
		w, dir := storedNetwork(t), unpackStored(t, fullestSample(release).name())
		f := readFeatures(t, dir)
		e1 := featureNode(w, dir, "e1").Start().AwaitReady()
		e2 := featureNode(w, dir, "e2").Start().AwaitReady()
		f.want(e1, e2)
		admins[e1], admins[e2] = f.Admin, f.Admin
	}

	listed, found := readSurface(t), enumerate(n, "../..")
	found.addWrites(n)
	timing.Eventually(t, "everything in "+surfaceFile, func() error { // lists fill as links and indexes come up
		found.addReads(n)
		for host, token := range admins { // one of each pair runs the service
			found.addFeatureReads(host, token)
		}
		if gone := listed.without(found); len(gone) > 0 {
			return fmt.Errorf("gone:\n%s", strings.Join(gone, "\n"))
		}
		return nil
	})
	if *update {
		if err := os.WriteFile(surfaceFile, []byte(strings.Join(found.without(nil), "\n")+"\n"), 0o644); err != nil {
			t.Fatal(err)
		}
	}
}
