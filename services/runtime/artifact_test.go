package runtime

import (
	"errors"
	"io"
	"path/filepath"
	"testing"

	"github.com/erwik/erwik/internal/state/blob"
	"github.com/erwik/erwik/services/runtime/build"
	"github.com/erwik/erwik/services/runtime/driver"
)

func TestScriptBecomesAnArtifact(t *testing.T) {
	dir := t.TempDir()
	blobs, err := blob.Open(blob.Config{
		Dir: filepath.Join(dir, "blobs"), Mesh: noPeers{}, Pins: func() ([]blob.Pin, error) { return nil, nil },
		Free:       func() int64 { return 1 << 40 },
		PinChanges: func(blob.PinChanges) error { return nil },
	})
	if err != nil {
		t.Fatal(err)
	}
	full := false
	maker := newArtifactMaker(blobs, scratchSpace{DataDir: dir, CacheDir: dir, DiskFull: func() bool { return full }})
	source, err := maker.PutScript(`function handle(request) { return "hello" }`)
	if err != nil {
		t.Fatal(err)
	}
	found, err := maker.Detect(t.Context(), source, ".", build.Wishes{})
	if err != nil || found.Driver != driver.JS {
		t.Fatalf("%+v, %v", found, err)
	}
	job := artifactJob{Source: source, Plan: found.Plan, Log: io.Discard, Accepted: func() {}}
	id, _, err := maker.Build(t.Context(), job)
	if err != nil || !maker.Has(t.Context(), id) {
		t.Errorf("artifact %q, %v", id, err)
	}
	full = true
	if _, _, err := maker.Build(t.Context(), job); !errors.Is(err, ErrDiskFull) {
		t.Errorf("on a full disk: %v", err)
	}
}
