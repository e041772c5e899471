package runtime

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/state/blob"
	"github.com/erwik/erwik/services/runtime/build"
	"github.com/erwik/erwik/services/runtime/driver"
)

// sourceReader gives new versions their sources and plans.
type sourceReader struct {
	artifacts *artifactMaker
	script    func(ctx context.Context, page, revision string) (script, found string, err error) // see Config.Script
}

// readSource stores the source of a version as a blob, and sets its revision and plan. The hint, if there is one,
// says what may work if that plan fails. earlier is the current version, or nil.
func (r sourceReader) readSource(ctx context.Context, v, earlier *version, report progress) (hint string, err error) {
	s, dir := &v.Spec, "."
	if image, ok := s.image(); ok {
		if !validImage.MatchString(image) || cmp.Or(s.Driver, driver.Container) != driver.Container || s.Build != "" {
			return "", errors.New("image:NAME needs the name of an image, and the container driver; it takes no --build")
		}
		v.Plan.Driver, v.Image = driver.Container, image
		return "", nil
	}
	if page, revision, ok := s.page(); ok {
		err = r.readPage(ctx, v, page, revision)
	} else if v.Source = blob.ID(s.Upload); v.Source == "" {
		dir, err = r.readRepository(ctx, v, earlier, report)
	}
	if err != nil {
		return "", err
	}
	return r.detect(ctx, v, earlier, dir, report)
}

// keepSource is readSource for a version that differs from an earlier one only in its settings.
func (r sourceReader) keepSource(ctx context.Context, v, earlier *version, report progress) (hint string, err error) {
	s, was := &v.Spec, &earlier.Spec
	if earlier.Source == "" { // an image
		return r.readSource(ctx, v, earlier, report)
	}
	v.Source, v.Revision, v.Path, v.Origin, v.Plan = earlier.Source, earlier.Revision, earlier.Path, earlier.Origin, earlier.Plan
	v.Projects = earlier.Projects
	if len(s.Command) > 0 && len(was.Command) == 0 { // a command ends the detection of builds
		s.Build = cmp.Or(s.Build, earlier.Plan.Build)
	}
	changesKind := s.Protocol != was.Protocol && (earlier.isWorker() || s.Protocol == api.NoProtocol)
	if !changesKind && s.Driver == was.Driver && s.Build == was.Build && slices.Equal(s.Command, was.Command) {
		return "", nil
	}
	return r.detect(ctx, v, earlier, earlier.Plan.Dir, report)
}

// detect sets the plan for a folder of a version's source.
func (r sourceReader) detect(ctx context.Context, v, earlier *version, dir string, report progress) (hint string, err error) {
	s := &v.Spec
	wishes := build.Wishes{Driver: s.Driver, Build: s.Build, Command: len(s.Command) > 0, Volume: s.Volume, Calls: s.expectsCalls(earlier)}
	d, err := r.artifacts.Detect(ctx, v.Source, dir, wishes)
	if err != nil {
		return "", err
	}
	v.Plan = d.Plan
	report.printf("found %s, for the %s driver", d.Found, d.Driver)
	if d.Start != "" {
		report.printf("it starts with: %s", clip(d.Start, maxReason))
	}
	if d.Worker {
		report("it takes no calls, because its Procfile has no line web:")
	}
	for _, part := range d.LeftOut {
		report("left out: " + clip(part, maxLogLine))
	}
	return d.Hint, nil
}

func (r sourceReader) readPage(ctx context.Context, v *version, page, revision string) (err error) {
	script, revision, err := r.script(ctx, page, revision)
	if err != nil {
		return err
	}
	v.Revision, v.Spec.From, v.Spec.Doc = revision, "wiki:"+page, cmp.Or(v.Spec.Doc, page)
	v.Source, err = r.artifacts.PutScript(script)
	return err
}

func (r sourceReader) readRepository(ctx context.Context, v, earlier *version, report progress) (dir string, err error) {
	repository, err := build.ParseRepository(v.Spec.From)
	if err != nil {
		return "", fmt.Errorf("source: %w", err)
	}
	if !repository.Local() {
		v.Spec.Source = cmp.Or(v.Spec.Source, repository.Public())
	}
	report.printf("fetching %s", repository.Public())
	var running blob.ID
	if earlier != nil {
		running = earlier.Source
	}
	v.Source, v.Revision, err = r.artifacts.Fetch(ctx, repository, running, newLineWriter(report))
	return repository.Dir, err
}
