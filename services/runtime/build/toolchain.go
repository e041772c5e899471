package build

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/erwik/erwik/services/runtime/driver"
)

// toolchain is how a compiler is run, so that it leaves [Executable] in the source's folder.
type toolchain struct {
	paths  []string // where it is installed
	cached bool     // it may write the cache, because it runs no code of the source
	memory int64    // its limit; 0: none
	env    []string
	steps  [][]string
}

// installed lists the folders for programs below a prefix, which may be a home directory.
func installed(prefix string) (paths []string) {
	for _, name := range []string{"bin", "lib", "lib64", "libexec", "include", "share/wasi-sysroot"} {
		paths = append(paths, filepath.Join(prefix, name))
	}
	return paths
}

// query asks an installed tool about itself, outside the source.
func query(ctx context.Context, tool string, args ...string) (string, error) {
	cmd := exec.CommandContext(ctx, tool, args...)
	cmd.Dir = "/"
	out, err := cmd.Output()
	if errors.Is(err, exec.ErrNotFound) {
		return "", fmt.Errorf("%w: %s is not installed", ErrToolchain, tool)
	} else if err != nil {
		return "", fmt.Errorf("%w: %s: %w", ErrToolchain, tool, err)
	}
	return strings.TrimSpace(string(out)), nil
}

func (b *Build) forC(ctx context.Context) (*toolchain, error) {
	command := []string{"cc"}
	if b.Driver == driver.Wasm {
		command = []string{"clang", "--target=wasm32-wasi"}
	}
	// Linking a library without sources shows whether the linker and libc are there.
	probe := []string{"-x", "c", os.DevNull, "-r", "-lc", "-o", filepath.Join(b.Work, "probe")}
	if _, err := query(ctx, command[0], slices.Concat(command[1:], probe)...); err != nil {
		return nil, fmt.Errorf("%w (Debian has gcc, and for wasm: clang lld wasi-libc libclang-rt-dev-wasm32)", err)
	}
	compiler, err := exec.LookPath(command[0])
	if err == nil {
		compiler, err = filepath.EvalSymlinks(compiler)
	}
	for _, name := range b.Files {
		command = append(command, "./"+name)
	}
	command = append(command, "-O2", "-s", "-lm", "-o", Executable)
	return &toolchain{paths: installed(filepath.Dir(filepath.Dir(compiler))), steps: [][]string{command}}, err
}

func (b *Build) forRust(ctx context.Context) (*toolchain, error) {
	home, err := query(ctx, "rustc", "--print", "sysroot")
	if err != nil {
		return nil, err
	}
	install := []string{filepath.Join(home, "bin", "cargo"), "install", "--path", ".", "--root", b.Work}
	if _, err := os.Stat(install[0]); err != nil {
		return nil, fmt.Errorf("%w: cargo is not installed beside rustc", ErrToolchain)
	}
	if _, err := b.root.Stat(path.Join(b.Dir, "Cargo.lock")); err == nil {
		install = append(install, "--locked")
	}
	if b.Driver == driver.Wasm {
		targets := slices.DeleteFunc([]string{"wasm32-wasip1", "wasm32-wasi"}, func(target string) bool {
			_, err := os.Stat(filepath.Join(home, "lib", "rustlib", target))
			return err != nil
		})
		if len(targets) == 0 {
			return nil, fmt.Errorf("%w: Rust has no WASI target; run: rustup target add wasm32-wasip1", ErrToolchain)
		}
		install = append(install, "--target", targets[0])
	}
	const takeOnly = `set -- "$0"/bin/*; [ $# = 1 ] || { echo "the package must have one binary"; exit 1; }; mv "$1" `
	return &toolchain{
		paths: installed(home), steps: [][]string{install, {"/bin/sh", "-c", takeOnly + Executable, b.Work}},
		env: []string{"RUSTC=" + filepath.Join(home, "bin", "rustc"), "CARGO_TARGET_DIR=" + filepath.Join(b.Work, "target")},
	}, nil
}
