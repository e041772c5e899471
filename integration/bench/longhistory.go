//go:build linux

package main

import (
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"time"
)

const (
	longPages     = 6500
	longRevisions = 69_000
	longCache     = "long-history-1" // change the number with the generator

	longHistoryMethod = "A generated history: 6,500 pages of 2 to 10 KB, and 69,000 revisions spread evenly over them. " +
		"An empty node joins an idle one. The copy ends when their digests are equal. Search is usable when it finds as many " +
		"pages as the sender's. Then another node joins, and git asks it for `main` at once; that is usable when the node has built " +
		"it up to the sender's commit. While a row misses its target, two more rounds follow, up to five, and each row shows the one with " +
		"its median ratio. The first run takes minutes longer: it leaves the " +
		"repository and the data of the sending node in `erwik-tests/" + longCache + "`, in the user's cache folder."
)

func (b *bench) longHistory() error {
	cache, err := b.cachedLongHistory()
	if err != nil {
		return err
	}
	server, err := b.limitOf("git", cache)
	if err != nil {
		return err
	}
	defer server.stop()
	l := &longBench{bench: b, cache: cache, gitURL: "http://" + server.address + "/long.git"}
	rows, err := medianRows(l.round)
	for _, r := range rows {
		b.add(r)
	}
	return err
}

// longBench lets nodes copy the long history.
type longBench struct {
	*bench
	cache, gitURL string

	// These are of the running round.
	cloned      time.Duration // by git, from git's own server
	releasedCPU time.Duration // of a receiver with the last release, until it is idle
	measured    []row
}

func (l *longBench) round() (_ []row, err error) {
	l.measured = nil
	if err := l.timeClones(); err != nil {
		return nil, err
	}
	if l.releasedCPU, err = l.cpuOfRelease(); err != nil { // in each round, because the machine drifts by more than the margin
		return nil, err
	}
	if err := l.join(l.bench, l.withoutGit); err != nil {
		return l.measured, err
	}
	err = l.join(l.bench, l.withClone)
	return l.measured, err
}

func (l *longBench) timeClones() error {
	var clones []time.Duration
	for range l.rounds {
		begin, clone := time.Now(), filepath.Join(l.dir, "clone")
		if err := run("git", "clone", "-q", "--bare", l.gitURL, clone); err != nil {
			return err
		}
		clones = append(clones, time.Since(begin))
		if err := os.RemoveAll(clone); err != nil {
			return err
		}
	}
	l.cloned = median(clones)
	return nil
}

func (l *longBench) note(r row) { l.measured = append(l.measured, r) }

// joining is a node that has just begun to copy from another.
type joining struct {
	source, joined *process
	begin          time.Time
	sourceCPU      time.Duration // at begin
}

// join measures an empty node of some build. Each gets a new sender, because three nodes would all vote.
func (l *longBench) join(build *bench, measure func(joining) error) error {
	defer os.RemoveAll(filepath.Join(l.dir, "source"))
	defer os.RemoveAll(filepath.Join(l.dir, "joined"))
	if err := run("cp", "-a", filepath.Join(l.cache, "source"), l.dir); err != nil {
		return err
	}
	source, err := l.node("source")
	if err != nil {
		return err
	}
	defer source.stop()
	source.rest()
	j := joining{source: source, begin: time.Now(), sourceCPU: source.processor()}
	if j.joined, err = build.node("joined", "--join", source.address); err != nil {
		return err
	}
	defer j.joined.stop()
	return measure(j)
}

// cpuOfRelease returns the CPU time of an empty node of the last release, until it is idle.
func (l *longBench) cpuOfRelease() (used time.Duration, err error) {
	release, err := l.released()
	if err != nil {
		return 0, err
	}
	err = l.join(release, func(j joining) (err error) {
		used, err = j.cpuUntilIdle()
		return err
	})
	return used, err
}

func (l *longBench) noteTime(work string, j joining, t target) {
	l.note(row{work, time.Since(j.begin).Seconds(), "s", "git clone --bare", l.cloned.Seconds(), t})
}

func (l *longBench) withoutGit(j joining) error {
	peak := j.joined.watchMemory()
	err := j.awaitCopy()
	received, most := j.joined.processor(), peak()
	if err != nil {
		return err
	}
	l.noteTime("first copy of a long history", j, atMost(3))
	if err := j.awaitSearch(); err != nil {
		return err
	}
	l.noteTime("until search is usable", j, atMost(5).inPlaceOf("≤ 4"))
	if err := j.joined.finish(); err != nil {
		return err
	}
	l.note(row{work: "CPU of the sender", figure: (j.source.processor() - j.sourceCPU).Seconds(), unit: "s"})
	l.note(row{work: "CPU of the receiver, until the copy ends", figure: received.Seconds(), unit: "s"})
	used := j.joined.processor().Seconds()
	l.note(guardedCost("the same, until it is idle, where nobody uses git", used, l.releasedCPU.Seconds(), "s"))
	l.note(row{work: "its peak anonymous memory during the copy", figure: float64(most) / (1 << 20), unit: "MiB", target: atMost(300)})
	return nil
}

func (l *longBench) withClone(j joining) error {
	want, err := j.source.status()
	if err != nil {
		return err
	}
	// In protocol 0, the first request of a clone is answered only once main is built.
	out, err := exec.Command("git", "-c", "protocol.version=0", "ls-remote", "http://"+j.joined.address+"/wiki.git", "main").CombinedOutput()
	if tip, _, _ := strings.Cut(string(out), "\t"); err != nil || tip != want.Main {
		return fmt.Errorf("the new node has main at %q, want %s: %v", out, want.Main, err)
	}
	l.noteTime("until `main` is usable, if a clone waits for it", j, atMost(7.5).inPlaceOf("≤ 7"))
	if err := j.awaitSearch(); err != nil {
		return err
	}
	if err := j.joined.finish(); err != nil {
		return err
	}
	l.note(row{work: "CPU of that receiver, until it is idle", figure: j.joined.processor().Seconds(), unit: "s"})
	return nil
}

func (j joining) awaitCopy() error {
	return awaitEvery(j.source, j.joined, longRevisions, 5*time.Minute, 50*time.Millisecond)
}

// awaitSearch waits until the new node finds as many pages as the sender.
func (j joining) awaitSearch() error {
	all, err := j.source.countFound("wiki")
	if err != nil {
		return err
	}
	for end := time.Now().Add(maxBusy); time.Now().Before(end); time.Sleep(250 * time.Millisecond) {
		if found, err := j.joined.countFound("wiki"); err != nil || found == all {
			return err
		}
	}
	return fmt.Errorf("search is not complete %s after the copy", maxBusy)
}

// cpuUntilIdle returns the CPU time of the new node after all of its work.
func (j joining) cpuUntilIdle() (time.Duration, error) {
	if err := j.awaitCopy(); err != nil {
		return 0, err
	}
	err := errors.Join(j.awaitSearch(), j.joined.finish())
	return j.joined.processor(), err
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
