//go:build linux

package main

import (
	"encoding/json"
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
		"An empty node joins an idle one. The copy ends when their digests are equal. Search is usable when it finds as many " +
		"pages as the sender's, and `main` when it is at the same commit. One round. The first run takes minutes longer: it leaves the " +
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
	var clones []time.Duration
	for i := range b.rounds {
		begin := time.Now()
		if err := run("git", "clone", "-q", "--bare", "http://"+server.address+"/long.git", filepath.Join(b.dir, fmt.Sprint("clone-", i))); err != nil {
			return err
		}
		clones = append(clones, time.Since(begin))
	}
	return b.copyLongHistory(source, median(clones))
}

func (b *bench) copyLongHistory(source *process, cloned time.Duration) error {
	addTime := func(work string, took time.Duration, t target) {
		b.add(row{work, took.Seconds(), "s", "git clone --bare", cloned.Seconds(), t})
	}
	sent, begin := source.processor(), time.Now()
	joined, err := b.node("joined", "--join", source.address)
	if err != nil {
		return err
	}
	defer joined.stop()
	peak := joined.watchMemory()
	err = awaitEvery(source, joined, longRevisions, 5*time.Minute, 50*time.Millisecond)
	copied, received, most := time.Since(begin), joined.processor(), peak()
	if err != nil {
		return err
	}
	addTime("first copy of a long history", copied, atMost(3))
	search, main, err := awaitUsable(source, joined)
	if err != nil {
		return err
	}
	addTime("until search is usable", search.Sub(begin), target{})
	addTime("until `main` is usable", main.Sub(begin), target{})
	joined.rest()
	b.add(row{work: "CPU of the sender", figure: (source.processor() - sent).Seconds(), unit: "s"})
	b.add(row{work: "CPU of the receiver, until the copy ends", figure: received.Seconds(), unit: "s"})
	b.add(row{work: "the same, until it is idle", figure: joined.processor().Seconds(), unit: "s"})
	b.bar("its peak anonymous memory during the copy", float64(most)/(1<<20), 300, "MiB", false)
	return nil
}

// awaitUsable returns when the search and the branch main of a node that has copied were complete.
func awaitUsable(source, joined *process) (search, main time.Time, err error) {
	all, err := source.countFound("wiki")
	if err != nil {
		return search, main, err
	}
	for end := time.Now().Add(maxBusy); time.Now().Before(end); time.Sleep(250 * time.Millisecond) {
		found, searchErr := joined.countFound("wiki")
		theirs, theirErr := source.status()
		ours, ourErr := joined.status()
		if err := errors.Join(searchErr, theirErr, ourErr); err != nil {
			return search, main, err
		}
		if search.IsZero() && found == all {
			search = time.Now()
		}
		if main.IsZero() && ours.Main != "" && ours.Main == theirs.Main {
			main = time.Now()
		}
		if !search.IsZero() && !main.IsZero() {
			return search, main, nil
		}
	}
	return search, main, fmt.Errorf("search or main is not complete %s after the copy", maxBusy)
}

// countFound returns the number of pages that a search finds.
func (p *process) countFound(word string) (int, error) {
	body, err := fetch("http://"+p.address+"/-/api/v1/search?limit=1&q="+word, `"total"`)
	if err != nil {
		return 0, err
	}
	var found struct{ Total int }
	err = json.Unmarshal([]byte(body), &found)
	return found.Total, err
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
