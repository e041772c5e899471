package runtime

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"testing/fstest"

	"github.com/erwik/erwik/internal/compute/runtime/build"
	"github.com/erwik/erwik/internal/compute/runtime/bundle"
	"github.com/erwik/erwik/internal/compute/runtime/driver"
	"github.com/erwik/erwik/internal/state/blob"
)

// readSource stores the source of a version as a blob, and sets its revision and plan. The hint, if there is one,
// says what may work if that plan fails.
func (r *Runtime) readSource(ctx context.Context, v *version, report progress) (hint string, err error) {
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
		dir, err = r.readRepository(ctx, v, report)
	}
	if err != nil {
		return "", err
	}
	return r.detect(ctx, v, dir, report)
}

// keepSource is readSource for a version that differs from an earlier one only in its settings.
func (r *Runtime) keepSource(ctx context.Context, v, earlier *version, report progress) (hint string, err error) {
	s, was := &v.Spec, &earlier.Spec
	if earlier.Source == "" { // an image
		return r.readSource(ctx, v, report)
	}
	v.Source, v.Revision, v.Path, v.Origin, v.Plan = earlier.Source, earlier.Revision, earlier.Path, earlier.Origin, earlier.Plan
	v.Projects = earlier.Projects
	if len(s.Command) > 0 && len(was.Command) == 0 { // a command ends the detection of builds
		s.Build = cmp.Or(s.Build, earlier.Plan.Build)
	}
	if s.Driver == was.Driver && s.Build == was.Build && slices.Equal(s.Command, was.Command) {
		return "", nil
	}
	return r.detect(ctx, v, earlier.Plan.Dir, report)
}

// detect sets the plan for a folder of a version's source.
func (r *Runtime) detect(ctx context.Context, v *version, dir string, report progress) (hint string, err error) {
	s := &v.Spec
	file, err := r.cfg.Blobs.Get(ctx, v.Source)
	if err != nil {
		return "", err
	}
	defer file.Close()
	d, err := build.Detect(file, dir, build.Wishes{Driver: s.Driver, Build: s.Build, Command: len(s.Command) > 0})
	if err != nil {
		return "", err
	}
	v.Plan = d.Plan
	report.printf("found %s, for the %s driver", d.Found, d.Driver)
	if d.Start != "" {
		report.printf("it starts with: %s", clip(d.Start, maxReason))
	}
	return d.Hint, nil
}

func (r *Runtime) readPage(ctx context.Context, v *version, page, revision string) (err error) {
	script, revision, err := r.cfg.Script(ctx, page, revision)
	if err != nil {
		return err
	}
	packed := bundle.Reader(fstest.MapFS{"index.js": {Data: []byte(script)}}, ".")
	defer packed.Close()
	v.Revision, v.Spec.From, v.Spec.Doc = revision, "wiki:"+page, cmp.Or(v.Spec.Doc, page)
	v.Source, err = r.cfg.Blobs.Put(packed)
	return err
}

func (r *Runtime) readRepository(ctx context.Context, v *version, report progress) (dir string, err error) {
	repository, err := build.ParseRepository(v.Spec.From)
	if err != nil {
		return "", fmt.Errorf("source: %w", err)
	}
	if !repository.Local() {
		v.Spec.Source = cmp.Or(v.Spec.Source, repository.Public())
	}
	report.printf("fetching %s", repository.Public())
	return repository.Dir, r.inFolder(func(work string) error {
		revision, path, err := repository.Fetch(ctx, work, newLineWriter(report))
		if err != nil {
			return err
		}
		file, err := os.Open(path)
		if err != nil {
			return err
		}
		defer file.Close()
		v.Revision = revision
		v.Source, err = r.cfg.Blobs.Put(file)
		return err
	})
}
