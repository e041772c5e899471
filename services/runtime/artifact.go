// This file turns the source of a service into its artifact, and keeps both as blobs.
//
// It knows nothing of deployments or hosts. It runs one build at a time, in a temporary folder; package build has
// the rules for each language.

package runtime

import (
	"context"
	"io"
	"os"
	"sync"
	"testing/fstest"
	"time"

	"github.com/erwik/erwik/internal/state/blob"
	"github.com/erwik/erwik/services/runtime/build"
	"github.com/erwik/erwik/services/runtime/bundle"
	"github.com/erwik/erwik/services/runtime/stray"
)

// replicateTime bounds the wait for the second copy of a blob.
const replicateTime = time.Minute

// artifactMaker stores sources as blobs, and builds them. Its methods are safe for concurrent use.
type artifactMaker struct {
	blobs    *blob.Store
	scratch  scratchSpace
	building chan struct{} // one build at a time
}

// newArtifactMaker returns a maker that works in a scratch space.
func newArtifactMaker(blobs *blob.Store, space scratchSpace) *artifactMaker {
	return &artifactMaker{blobs: blobs, scratch: space, building: make(chan struct{}, 1)}
}

// PutScript stores a source that has only the file index.js.
func (m *artifactMaker) PutScript(script string) (source blob.ID, err error) {
	packed := bundle.Reader(fstest.MapFS{"index.js": {Data: []byte(script)}}, ".")
	defer packed.Close()
	return m.blobs.Put(packed)
}

// Fetch stores a commit of a repository as a source. log gets the output of git. running is the source of the current
// version, or empty.
func (m *artifactMaker) Fetch(ctx context.Context, repository build.Repository, running blob.ID, log io.Writer) (source blob.ID, revision string, err error) {
	leftOut := sync.OnceValue(func() []string { return m.submodulesLeftOut(ctx, running) })
	wasLeftOut := func(submodule string) bool { return stray.Covered(leftOut(), submodule) }
	err = m.scratch.InFolder(func(work string) error {
		fetched, path, err := repository.Fetch(ctx, work, log, wasLeftOut)
		if err != nil {
			return err
		}
		file, err := os.Open(path)
		if err != nil {
			return err
		}
		defer file.Close()
		revision = fetched
		source, err = m.blobs.Put(file)
		return err
	})
	return source, revision, err
}

// submodulesLeftOut returns those that a source is known to lack.
func (m *artifactMaker) submodulesLeftOut(ctx context.Context, source blob.ID) []string {
	if source == "" {
		return nil
	}
	file, err := m.blobs.Get(ctx, source)
	if err != nil {
		return nil
	}
	defer file.Close()
	folders, err := bundle.EmptyFolders(file)
	if err != nil {
		return nil
	}
	return folders
}

// Detect finds out how to build and start a folder of a source.
func (m *artifactMaker) Detect(ctx context.Context, source blob.ID, dir string, wishes build.Wishes) (build.Detection, error) {
	file, err := m.blobs.Get(ctx, source)
	if err != nil {
		return build.Detection{}, err
	}
	defer file.Close()
	return build.Detect(file, dir, wishes)
}

// artifactJob describes a build.
type artifactJob struct {
	Source blob.ID
	Plan   build.Plan
	Memory int64 // of the service, in bytes; a build gets at least build.LeastMemory
	Log    io.Writer
	// Queued is called if the job has to wait for another, and Begun when it has its turn.
	Queued, Begun func()
}

// Build runs a job, and stores its artifact. Jobs that run a compiler or a command wait for one another.
func (m *artifactMaker) Build(ctx context.Context, job artifactJob) (artifact blob.ID, result build.Result, err error) {
	source, err := m.blobs.Get(ctx, job.Source)
	if err != nil {
		return "", result, err
	}
	defer source.Close()
	if job.Plan.Works() {
		if err := m.awaitTurn(ctx, job); err != nil {
			return "", result, err
		}
		defer func() { <-m.building }()
	}
	job.Begun()
	store := func(content io.Reader) (err error) {
		artifact, err = m.blobs.Put(content)
		return err
	}
	err = m.scratch.InFolder(func(work string) (err error) {
		b := build.Build{
			Plan: job.Plan, Source: source, Work: work, Cache: m.scratch.BuildCache(), Hidden: m.scratch.DataDir,
			Log: job.Log, Memory: max(build.LeastMemory, job.Memory),
		}
		result, err = b.Run(ctx, store)
		return err
	})
	return artifact, result, err
}

// awaitTurn takes the place of the one build.
func (m *artifactMaker) awaitTurn(ctx context.Context, job artifactJob) error {
	select {
	case m.building <- struct{}{}:
		return nil
	default:
		job.Queued()
	}
	select {
	case m.building <- struct{}{}:
		return nil
	case <-ctx.Done():
		return context.Cause(ctx)
	}
}

// Has reports whether a source or an artifact is here. It fetches a missing one from other nodes.
func (m *artifactMaker) Has(ctx context.Context, id blob.ID) bool {
	file, err := m.blobs.Get(ctx, id)
	return err == nil && file.Close() == nil
}

// Replicate gives a source or an artifact its second copy, if there is a first one. After an error, as behind a
// slow link, the blob store finishes that later.
func (m *artifactMaker) Replicate(ctx context.Context, id blob.ID) error {
	ctx, cancel := context.WithTimeout(ctx, replicateTime)
	defer cancel()
	if !m.Has(ctx, id) {
		return nil
	}
	return m.blobs.Replicate(ctx, id)
}
