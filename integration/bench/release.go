//go:build linux

package main

import (
	"fmt"
	"os"
	"path/filepath"
	"runtime"
)

// lastRelease is the one with which guards compare, and rows that have no peer and no limit.
const (
	lastRelease       = "0.8.0"
	lastReleaseCommit = "3922c293"
)

// released returns a bench whose nodes run the last release, in the same folder. The first call on a machine
// builds it from the history of this repository, where the compatibility tests keep it too.
func (b *bench) released() (*bench, error) {
	cache, err := os.UserCacheDir()
	if err != nil {
		return nil, err
	}
	binary := filepath.Join(cache, "erwik-tests", "releases", lastReleaseCommit+"-"+runtime.Version())
	if _, err := os.Stat(binary); err != nil {
		if err := buildRelease(binary, lastReleaseCommit); err != nil {
			return nil, fmt.Errorf("build %s: %w", lastRelease, err)
		}
	}
	return &bench{erwik: binary, dir: b.dir, rounds: b.rounds, length: b.length, corpus: b.corpus, generatorCore: -1}, nil
}

// releasedNode is node for the last release.
func (b *bench) releasedNode(name string) (*process, error) {
	release, err := b.released()
	if err != nil {
		return nil, err
	}
	return release.node(name)
}

// releasedNodeWith is nodeWith for the last release.
func (b *bench) releasedNodeWith(name, folder string) (*process, error) {
	release, err := b.released()
	if err != nil {
		return nil, err
	}
	return release.nodeWith(name, folder)
}

func buildRelease(binary, commit string) error {
	if err := os.MkdirAll(filepath.Dir(binary), 0o755); err != nil {
		return err
	}
	tree, err := os.MkdirTemp(filepath.Dir(binary), "new-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(tree)
	archive, built := filepath.Join(tree, "source.tar"), filepath.Join(tree, "built")
	for _, command := range [][]string{
		{"git", "archive", "-o", archive, commit},
		{"tar", "-C", tree, "-xf", archive},
		{"go", "build", "-C", tree, "-buildvcs=false", "-ldflags", "-X main.version=" + commit, "-o", built, "./cmd/erwik"},
	} {
		if err := run(command[0], command[1:]...); err != nil {
			return err
		}
	}
	return os.Rename(built, binary)
}
