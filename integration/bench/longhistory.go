package main

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"time"
)

const (
	longPages     = 6500
	longRevisions = 69_000
	longCache     = "long-history-1" // change the number with the generator

	longHistoryMethod = "A generated history: 6,500 pages of 2 to 10 KB, and 69,000 revisions spread evenly over them. " +
		"An empty node joins an idle one, until their digests are equal. One round. The first run takes minutes longer: it leaves the " +
		"repository and the data of the sending node in `erwik-tests/" + longCache + "`, in the user's cache folder."
)

func (b *bench) longHistory() error {
	cache, err := b.cachedLongHistory()
	if err != nil {
		return err
	}
	if err := run("cp", "-a", filepath.Join(cache, "source"), b.dir); err != nil {
		return err
	}
	source, err := b.node("source")
	if err != nil {
		return err
	}
	defer source.stop()
	source.rest()
	server, err := b.limitOf("git", cache)
	if err != nil {
		return err
	}
	defer server.stop()
	begin := time.Now()
	if err := run("git", "clone", "-q", "http://"+server.address+"/long.git", filepath.Join(b.dir, "clone")); err != nil {
		return err
	}
	cloned := time.Since(begin)
	begin = time.Now()
	joined, err := b.node("joined", "--join", source.address)
	if err != nil {
		return err
	}
	defer joined.stop()
	if err := await(source, joined, longRevisions, 5*time.Minute); err != nil {
		return err
	}
	b.add(row{"first copy of a long history", time.Since(begin).Seconds(), "s", "git clone", cloned.Seconds(), atMost(2)})
	return nil
}

// cachedLongHistory returns a folder with the repository long.git, and with source, the data of a node that has imported it.
func (b *bench) cachedLongHistory() (string, error) {
	dir, err := os.UserCacheDir()
	if err != nil {
		return "", err
	}
	dir = filepath.Join(dir, "erwik-tests", longCache)
	complete, repository := filepath.Join(dir, "complete"), filepath.Join(dir, "long.git")
	if _, err := os.Stat(complete); err == nil {
		return dir, nil
	}
	fmt.Println("generating and importing the long history, once, in", dir)
	if err := errors.Join(os.RemoveAll(dir), makeLongHistory(repository)); err != nil {
		return "", err
	}
	source, err := (&bench{erwik: b.erwik, dir: dir}).nodeWith("source", repository)
	if err != nil {
		return "", err
	}
	source.stop()
	return dir, writeFile(complete, "")
}

// makeLongHistory creates a bare repository, packed with deltas like one on a server.
func makeLongHistory(repository string) error {
	if err := run("git", "init", "-q", "--bare", "-b", "main", repository); err != nil {
		return err
	}
	load := exec.Command("git", "-C", repository, "-c", "pack.compression=0", "fast-import", "--quiet", "--depth=0")
	load.Stderr = os.Stderr
	stream, err := load.StdinPipe()
	if err != nil {
		return err
	}
	if err := load.Start(); err != nil {
		return err
	}
	if err := errors.Join(writeLongHistory(stream, longPages, longRevisions), stream.Close(), load.Wait()); err != nil {
		return fmt.Errorf("git fast-import: %w", err)
	}
	return run("git", "-C", repository, "repack", "-q", "-a", "-d", "-F", "--window=4")
}
