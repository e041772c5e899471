package build

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"go/version"
	"io"
	"io/fs"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"golang.org/x/mod/modfile"

	"github.com/erwik/erwik/services/runtime/driver"
	"github.com/erwik/erwik/services/runtime/pipe"
)

// withCgo runs a go build, which follows the package as its arguments. It turns cgo on only if a package outside the
// standard library has C code, because the program then needs the C library of its hosts. Some can do without.
const withCgo = `
needs=$(CGO_ENABLED=1 "$1" list -e -deps -buildvcs=false -modcacherw -f '{{if and .CgoFiles (not .Standard)}}{{.ImportPath}}{{end}}' "$0")
if [ -z "$needs" ]; then
	exec "$@"
elif command -v cc >/dev/null; then
	echo "erwik: building with cgo, for" $needs
	CGO_ENABLED=1 CC=cc "$@" && exit
	echo "erwik: warning: the build with cgo has failed, so it is tried without"
else
	echo "erwik: warning: this host has no cc (in Debian: gcc and libc6-dev), so it builds without the C code of" $needs
fi
exec "$@"`

func (b *Build) forGo(ctx context.Context) (*toolchain, error) {
	text, err := query(ctx, "go", "env", "-json", "GOROOT", "GOVERSION", "GOPROXY", "GOSUMDB", "GONOSUMDB")
	if err != nil {
		return nil, err
	}
	var settings map[string]string
	if err := json.Unmarshal([]byte(text), &settings); err != nil {
		return nil, fmt.Errorf("%w: go env: %w", ErrToolchain, err)
	}
	t := &toolchain{paths: []string{settings["GOROOT"]}, cached: true, env: []string{
		"CGO_ENABLED=0", "GOTOOLCHAIN=local", "GOWORK=off",
		"GOCACHE=" + filepath.Join(b.Cache, "go-build"), "GOPATH=" + filepath.Join(b.Cache, "go"),
	}}
	for name, value := range settings {
		t.env = append(t.env, name+"="+value)
	}
	t.steps = [][]string{{
		filepath.Join(settings["GOROOT"], "bin", "go"), "build", "-buildmode=exe", "-trimpath", "-buildvcs=false", "-modcacherw",
		"-ldflags=-s", "-o", Executable, "./" + b.Main,
	}}
	importPath, err := b.importPath(settings["GOVERSION"])
	if err != nil || b.Driver != driver.Wasm {
		t.steps[0] = append([]string{"/bin/sh", "-c", withCgo, "./" + b.Main}, t.steps[0]...)
		return t, err
	}
	t.env = append(t.env, "GOOS=wasip1", "GOARCH=wasm")
	overlay, err := b.overlay(settings["GOROOT"])
	t.steps[0] = slices.Insert(t.steps[0], 2, "-overlay="+overlay)
	return t, errors.Join(err, b.addPipe(importPath))
}

// importPath returns that of the main package. It makes a module of a source that is none.
func (b *Build) importPath(goVersion string) (string, error) {
	for dir, below := path.Join(b.Dir, b.Main), ""; ; dir, below = path.Dir(dir), path.Join(path.Base(dir), below) {
		text, err := b.readStart(path.Join(dir, "go.mod"))
		if !errors.Is(err, fs.ErrNotExist) {
			return path.Join(modfile.ModulePath(text), below), err
		}
		if dir == "." {
			text = fmt.Appendf(nil, "module service\n\ngo %s\n", strings.TrimPrefix(version.Lang(goVersion), "go"))
			return path.Join("service", below), b.root.WriteFile("go.mod", text, 0o644)
		}
	}
}

// readStart reads enough of a file for its module line or its imports.
func (b *Build) readStart(name string) ([]byte, error) {
	file, err := b.root.Open(name)
	if err != nil {
		return nil, err
	}
	defer file.Close()
	return io.ReadAll(io.LimitReader(file, 64<<10))
}

// ownVersion begins a file that does not share the language version of the module to which it is added.
const ownVersion = "//go:build go1.21\n\n"

// addPipe links the time zones into a program, and package pipe unless the program is written for CGI.
func (b *Build) addPipe(importPath string) error {
	dir := path.Join(b.Dir, b.Main)
	if err := b.root.WriteFile(path.Join(dir, "erwikzones.go"), []byte("package main\n\nimport _ \"time/tzdata\"\n"), 0o644); err != nil {
		return err
	}
	for _, name := range b.Files {
		if text, err := b.readStart(path.Join(dir, name)); err != nil || bytes.Contains(text, []byte(`"net/http/cgi"`)) {
			return err
		}
	}
	err := b.root.Mkdir(path.Join(dir, "erwikpipe"), 0o755)
	for name, text := range map[string]string{
		"erwikpipe/mux.go":  ownVersion + pipe.Mux,
		"erwikpipe/shim.go": ownVersion + pipe.Shim,
		"erwikpipe.go":      fmt.Sprintf("package main\n\nimport _ %q\n", importPath+"/erwikpipe"),
	} {
		err = errors.Join(err, b.root.WriteFile(path.Join(dir, name), []byte(text), 0o644))
	}
	return err
}
