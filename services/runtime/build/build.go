// Package build fetches sources from git, and turns them into artifacts for the drivers. Compilers and build
// commands run under Landlock: they read only the system's programs, and write only their own folder and a cache.
// Without it, nothing is built.
package build

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"runtime"
	"slices"
	"time"

	"github.com/erwik/erwik/services/runtime/bundle"
	"github.com/erwik/erwik/services/runtime/child"
	"github.com/erwik/erwik/services/runtime/driver"
)

const (
	// Timeout bounds a build.
	Timeout = 10 * time.Minute
	// maxFile bounds each file that a build or fetch writes, and maxCache the cache between builds, in bytes.
	maxFile  = 512 << 20
	maxCache = 2 << 30
	// Executable is the name of a compiled program for the process driver.
	Executable = "erwik-service"
)

// ErrToolchain means that this node cannot do a build, though another may.
var ErrToolchain = errors.New("missing toolchain")

// Build is one build. All paths are absolute.
type Build struct {
	Plan
	Source io.Reader // a bundle
	Work   string    // an empty folder, which the caller removes in the end
	Cache  string
	Hidden string // stays unreadable even if it lies among the system's programs
	Log    io.Writer
	Memory int64 // bounds the plan's command

	root *os.Root // of the unpacked source
}

// Result describes an artifact.
type Result struct {
	Platform string `json:"platform,omitempty"` // empty if it runs anywhere
	Image    string `json:"image,omitempty"`
}

// Platform names this machine's system and architecture.
const Platform = runtime.GOOS + "/" + runtime.GOARCH

// Run builds, and passes the artifact to keep.
func (b *Build) Run(ctx context.Context, keep func(io.Reader) error) (result Result, err error) {
	ctx, cancel := context.WithTimeoutCause(ctx, Timeout, fmt.Errorf("the build took longer than %s", Timeout))
	defer cancel()
	if err := bundle.Unpack(b.Source, b.path(".")); err != nil {
		return result, err
	}
	if b.root, err = os.OpenRoot(b.path(".")); err != nil {
		return result, err
	}
	defer b.root.Close()
	dir, err := b.root.OpenRoot(path.Clean(b.Dir))
	if err != nil {
		return result, err
	}
	defer dir.Close()
	if b.Build != "" {
		if err := b.confined(ctx, b.forScript); err != nil {
			return result, err
		}
	}
	switch b.Language {
	case verbatim:
	case dockerfile:
		result.Image, err = b.image(ctx)
	default:
		err = b.compile(ctx)
	}
	if err != nil {
		return result, err
	}
	if b.Works() && (b.Driver == driver.Process || b.Driver == driver.Container) {
		result.Platform = Platform
	}
	if b.Driver == driver.Static {
		if dir, err = b.siteRoot(dir); err != nil {
			return result, err
		}
		defer dir.Close()
	}
	artifact, err := b.openArtifact(dir)
	if err != nil {
		return result, err
	}
	defer artifact.Close()
	return result, keep(artifact)
}

func (b *Build) path(name string) string { return filepath.Join(b.Work, "source", name) }

func (b *Build) openArtifact(dir *os.Root) (io.ReadCloser, error) {
	name := Executable
	switch {
	case b.Driver == driver.Process && b.Build != "":
		return bundle.WholeReader(dir.FS()), nil
	case b.Driver == driver.Process || b.Driver == driver.Static:
		return bundle.Reader(dir.FS(), "."), nil
	case b.Language == dockerfile:
		return os.Open(b.imagePath())
	case b.Language == verbatim && len(b.Files) == 1:
		name = b.Files[0]
	}
	if info, err := dir.Stat(name); err == nil && !info.Mode().IsRegular() {
		return nil, fmt.Errorf("%s is not a regular file", name)
	}
	return dir.Open(name)
}

func (b *Build) compile(ctx context.Context) error {
	prepare := map[string]func(context.Context) (*toolchain, error){golang: b.forGo, c: b.forC, rust: b.forRust}[b.Language]
	if prepare == nil {
		return fmt.Errorf("%w: this release does not compile %s", ErrToolchain, b.Language)
	}
	return b.confined(ctx, prepare)
}

// confined runs a toolchain under Landlock.
func (b *Build) confined(ctx context.Context, prepare func(context.Context) (*toolchain, error)) error {
	if !child.CanConfine() {
		return fmt.Errorf("%w: building needs Landlock, in Linux 5.19 or later", ErrToolchain)
	}
	tools, err := prepare(ctx)
	if err != nil {
		return err
	}
	temp := filepath.Join(b.Work, "tmp")
	if err := errors.Join(trim(b.Cache), os.MkdirAll(b.Cache, 0o700), os.MkdirAll(temp, 0o700)); err != nil {
		return err
	}
	env := slices.Concat(networkEnv(), tools.env, []string{"HOME=" + temp, "TMPDIR=" + temp})
	confine := &child.Confinement{Read: readable(tools.paths, b.Hidden), Write: []string{b.Work}, Ports: ports(env)}
	if tools.cached {
		confine.Write = append(confine.Write, b.Cache)
	}
	return b.runWithin(ctx, child.Job{Commands: &child.Commands{
		Dir: b.path(b.Dir), Env: env, Steps: tools.steps, FileSize: maxFile, Confine: confine,
	}}, tools.memory)
}

// trim empties a cache that has outgrown its limit.
func trim(cache string) error {
	var size int64
	filepath.Walk(cache, func(_ string, info fs.FileInfo, err error) error {
		if err == nil {
			size += info.Size()
		}
		return nil
	})
	if size > maxCache {
		return os.RemoveAll(cache)
	}
	return nil
}
