package runtime

import (
	"errors"
	"io"
	"path/filepath"
	"testing"
	"testing/synctest"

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
	job := artifactJob{Source: source, Plan: found.Plan, Log: io.Discard, Begun: func() {}}
	id, _, err := maker.Build(t.Context(), job)
	if err != nil || !maker.Has(t.Context(), id) {
		t.Errorf("artifact %q, %v", id, err)
	}
	full = true
	if _, _, err := maker.Build(t.Context(), job); !errors.Is(err, ErrDiskFull) {
		t.Errorf("on a full disk: %v", err)
	}
}

func TestBuildIsAnnouncedWhenItHasItsTurn(t *testing.T) {
	inMesh(t, Offer{}, func(t *testing.T, m *mesh) {
		source, err := m.artifacts.PutScript("")
		must(t, err)
		v := &version{Source: source, Spec: webSpec(), Plan: build.Plan{Driver: driver.JS, Build: "make", Dir: "absent"}}
		lines := make(chan string, 2)
		m.artifacts.building <- struct{}{}
		go m.build(t.Context(), v, newLineWriter(func(line string) { lines <- line })) // it fails for lack of its folder
		synctest.Wait()
		wantText(t, <-lines, "waiting for another build on self")
		if len(lines) > 0 {
			t.Fatalf("got %q, want no line before its turn", <-lines)
		}
		<-m.artifacts.building
		wantText(t, <-lines, "building on self with: make")
		synctest.Wait()
	})
}
