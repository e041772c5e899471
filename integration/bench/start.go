//go:build linux

package main

import (
	"errors"
	"fmt"
	"io/fs"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"time"
)

const (
	startCopies = 100 // of the notes
	// A reader asks for startViews other pages during a start, one in startViewEvery.
	startViews     = 30
	startViewEvery = 100 * time.Millisecond

	startMethod = "Release " + lastRelease + " imports a hundred copies of the notes, 22,600 pages, and restarts. Then this build takes over " +
		"a copy of its data directory, and both restart in turns. CPU is the median, because some starts compact the store. " +
		"It counts from the start of the process until it is idle. From the moment it " +
		"listens, a reader asks for 30 different pages, ten a second."
)

// started is what one start has cost.
type started struct{ cpu, slowestView time.Duration }

func (b *bench) start() error {
	folder := filepath.Join(b.dir, "input")
	if err := b.writeNotes(folder, startCopies); err != nil {
		return err
	}
	paths, err := somePages(folder, startViews)
	if err != nil {
		return err
	}
	release, err := b.released()
	if err != nil {
		return err
	}
	node, err := release.nodeWith("start", folder)
	if err != nil {
		return err
	}
	node.stop()
	// This start finishes what the import has left, which may pause for longer than rest waits.
	if _, err := release.startAndView("start", paths); err != nil {
		return err
	}
	if err := run("cp", "-a", filepath.Join(b.dir, "start"), filepath.Join(b.dir, "upgraded")); err != nil {
		return err
	}
	upgrade, err := b.startAndView("upgraded", paths)
	if err != nil {
		return err
	}
	// And this one finishes the new search index.
	if _, err := b.startAndView("upgraded", paths); err != nil {
		return err
	}
	now := &side[started]{name: "erwik", measure: func() (started, error) { return b.startAndView("upgraded", paths) }}
	before := &side[started]{name: lastRelease, measure: func() (started, error) { return release.startAndView("start", paths) }}
	var restart started
	var cpu row
	err = repeatUntilClear(2*b.rounds, inTurns(now, before), func() bool {
		restart = summarizeStarts(now.results)
		old := summarizeStarts(before.results)
		cpu = guardedCost("restart with 22,600 pages, CPU", restart.cpu.Seconds(), old.cpu.Seconds(), "s")
		return areMet([]row{cpu})
	})
	if err != nil {
		return err
	}
	for i, s := range now.results {
		fmt.Printf("CPU of a restart %s, with %s %s\n", s.cpu, lastRelease, before.results[i].cpu)
	}
	b.add(cpu)
	b.bar("slowest view during those restarts", ms(restart.slowestView), 1000, "ms", false)
	b.bar("slowest view during the first start of a version, which parses all pages", ms(upgrade.slowestView), 1000, "ms", false)
	return nil
}

// summarizeStarts returns the median CPU time, and the slowest view of all.
func summarizeStarts(starts []started) (all started) {
	var cpu []time.Duration
	for _, s := range starts {
		cpu = append(cpu, s.cpu)
		all.slowestView = max(all.slowestView, s.slowestView)
	}
	all.cpu = median(cpu)
	return all
}

// somePages returns the addresses of so many pages from all parts of a folder.
func somePages(folder string, count int) (paths []string, err error) {
	var all []string
	err = fs.WalkDir(os.DirFS(folder), ".", func(path string, _ fs.DirEntry, err error) error {
		if name, isPage := strings.CutSuffix(path, ".md"); isPage {
			all = append(all, (&url.URL{Path: "/" + name}).EscapedPath())
		}
		return err
	})
	if err != nil || len(all) < count {
		return nil, errors.Join(err, fmt.Errorf("%s has %d pages, want %d", folder, len(all), count))
	}
	for i := range count {
		paths = append(paths, all[i*len(all)/count])
	}
	return paths, nil
}

// startAndView starts a node, views some pages meanwhile, and stops it when it is idle.
func (b *bench) startAndView(name string, paths []string) (s started, err error) {
	node, err := b.node(name)
	if err != nil {
		return s, err
	}
	defer node.stop()
	tick := time.Tick(startViewEvery)
	for _, path := range paths {
		begin := time.Now()
		if _, err := fetch("http://"+node.address+path, "<article>"); err != nil {
			return s, err
		}
		s.slowestView = max(s.slowestView, time.Since(begin))
		<-tick
	}
	node.rest()
	s.cpu = node.processor()
	return s, nil
}
