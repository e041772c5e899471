//go:build network

package compat

import "testing"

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
	for _, release := range []string{"85bb5bed", "f3909b2e", "df45e76c", "3922c293"} {
		t.Run(release, func(t *testing.T) { checkSideFiles(t, release, unpackStored(t, release+"-side")) })
	}
}

func TestStoredLosses(t *testing.T) {
	t.Parallel()
	for _, release := range []string{"f3909b2e", "df45e76c", "3922c293"} {
		t.Run(release, func(t *testing.T) { checkLosses(t, unpackStored(t, release+"-losses")) })
	}
}

func TestStoredEdits(t *testing.T) {
	t.Parallel()
	checkEdits(t, unpackStored(t, "924e44bb-edits"))
}

func TestStoredRestoredWiki(t *testing.T) {
	t.Parallel()
	checkRestoredWiki(t, unpackStored(t, "924e44bb-restored"))
}

func TestStoredWatches(t *testing.T) {
	t.Parallel()
	checkWatches(t, unpackStored(t, "f1db717-watches"))
}

func TestStoredOfflineSaves(t *testing.T) {
	t.Parallel()
	checkOfflineSaves(t, unpackStored(t, "df45e76c-offline"))
}
