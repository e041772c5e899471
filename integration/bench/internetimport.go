//go:build linux

package main

import (
	"context"
	"crypto/sha256"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"time"

	"github.com/erwik/erwik/integration/internal/wan"
)

// importCost is what an import of files took.
type importCost struct {
	lap
	limit  time.Duration
	memory float64 // the node's peak, in MiB
}

func (b *internetBench) importFiles() error {
	files := mixedAlbum(b.internetOptions.importMB)
	all, err := b.importAlbum(files)
	if err != nil {
		return err
	}
	b.add(all.row(fmt.Sprintf("on loopback, an import of %d MB of files", files.size()/megabyte), "copying and hashing", all.limit, atMost(5)))
	tenth, err := b.importAlbum(mixedAlbum(b.internetOptions.importMB / 10))
	if err != nil {
		return err
	}
	b.add(row{"the node's peak memory in it", all.memory, "MiB", "a tenth of the files", tenth.memory, atMost(1.5)})
	return nil
}

func (b *internetBench) importAlbum(files album) (cost importCost, err error) {
	hosts, remove, err := b.newHosts(wan.Ordinary(0))
	if err != nil {
		return cost, err
	}
	defer remove()
	h := hosts[0]
	if err := files.write(h.albumDir()); err != nil {
		return cost, err
	}
	if cost.limit, err = copyAndHash(files, h.albumDir(), h.dir+"-copy"); err != nil {
		return cost, err
	}
	if err := b.found(h); err != nil {
		return cost, err
	}
	peak := h.server.watchMemory()
	cost.lap, err = clock(patienceFor(5*cost.limit), func(ctx context.Context) error { return b.importAt(ctx, h, h.albumDir()) })
	cost.memory = float64(peak()) / (1 << 20)
	if err != nil || cost.isCutOff {
		return cost, err
	}
	return cost, files.compare(h.readFile)
}

func copyAndHash(files album, from, to string) (time.Duration, error) {
	begin := time.Now()
	if err := run("cp", "-r", "--reflink=never", from, to); err != nil {
		return 0, err
	}
	if err := run("sync", "--file-system", to); err != nil {
		return 0, err
	}
	for i := range files {
		if err := hashFile(filepath.Join(to, photoName(i))); err != nil {
			return 0, err
		}
	}
	return time.Since(begin), nil
}

func hashFile(path string) error {
	file, err := os.Open(path)
	if err != nil {
		return err
	}
	defer file.Close()
	_, err = io.Copy(sha256.New(), file)
	return err
}
