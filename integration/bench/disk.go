//go:build linux

package main

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
)

const diskMethod = "Disk is the length of the files of one such node, after a clone has made it build `main`. It has been " +
	"idle and has restarted, so its write-ahead logs are in tables, and the compactions that it runs by itself are done. " +
	"The last row counts allocated blocks, which include 9 MB that are reserved for the next write-ahead log, whatever the size of the wiki."

// diskUse has the bytes of the files in a data directory, by its entries.
type diskUse map[string]int64

func (d diskUse) withoutSearch() (total int64) {
	for _, size := range d {
		total += size
	}
	return total - d["search"]
}

// diskBench measures data directories.
type diskBench struct{ *bench }

// historyDisk measures what a stopped node's copy of source takes on the disk.
func (b diskBench) historyDisk(name string, source *process, revisions int) error {
	unused, err := b.diskAfter(name, source, func(*process) error { return nil })
	if err != nil {
		return err
	}
	used, err := b.diskAfter(name, source, func(p *process) error { return b.buildMain(p, source) })
	if err != nil {
		return err
	}
	allocated, err := megabytesIn(filepath.Join(b.dir, name))
	if err != nil {
		return err
	}
	add := func(work string, bytes int64, t target) {
		b.add(row{work: work, figure: float64(bytes) / float64(revisions), unit: "bytes", target: t})
	}
	add("disk for each revision of a history, without search", used.withoutSearch(), atMost(875).inPlaceOf("≤ 600 bytes"))
	add("the same before that clone", unused.withoutSearch(), target{})
	add("the store alone", used["pebble"], target{})
	add("git alone", used["git"], target{})
	add("search alone", used["search"], target{})
	add("the whole data directory, as `du` counts it", int64(allocated*1e6), target{})
	return nil
}

// diskAfter starts a node, uses it, restarts it, and measures its data directory.
func (b diskBench) diskAfter(name string, source *process, use func(*process) error) (diskUse, error) {
	node, err := b.node(name, "--join", source.address)
	if err != nil {
		return nil, err
	}
	err = use(node)
	node.rest()
	node.stop()
	if err != nil {
		return nil, err
	}
	node, err = b.node(name)
	if err != nil {
		return nil, err
	}
	node.rest()
	node.stop()
	return diskUseOf(filepath.Join(b.dir, name))
}

// buildMain clones from a node, which must then have the main of source.
func (b diskBench) buildMain(node, source *process) error {
	if err := run("git", "clone", "-q", "--bare", "http://"+node.address+"/wiki.git", filepath.Join(b.dir, "main.git")); err != nil {
		return err
	}
	return retry(func() error {
		ours, err1 := node.status()
		theirs, err2 := source.status()
		if ours.Main == "" || ours.Main != theirs.Main {
			return errors.Join(err1, err2, fmt.Errorf("main is %q, want %q", ours.Main, theirs.Main))
		}
		return nil
	})
}

func diskUseOf(dir string) (diskUse, error) {
	use := diskUse{}
	err := fs.WalkDir(os.DirFS(dir), ".", func(path string, d fs.DirEntry, err error) error {
		if err != nil || !d.Type().IsRegular() {
			return err
		}
		info, err := d.Info()
		if err != nil {
			return err
		}
		entry, _, _ := strings.Cut(path, "/")
		use[entry] += info.Size()
		return nil
	})
	return use, err
}
