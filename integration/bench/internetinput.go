//go:build linux

package main

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
)

const megabyte = 1_000_000

// album is a set of files that do not compress, given by their sizes.
type album []int

func photoAlbum() album { return slices.Repeat(album{4 * megabyte}, 10) }

// mixedAlbum has files of 1 MB on average.
func mixedAlbum(megabytes int) album {
	sizes := album{30_000, 120_000, 350_000, megabyte, 3_500_000}
	return slices.Repeat(sizes, max(1, megabytes/len(sizes)))
}

func (a album) size() (total int) {
	for _, size := range a {
		total += size
	}
	return total
}

func photoName(i int) string { return fmt.Sprintf("photo-%d.jpg", i) }

func noise(seed, size int) []byte {
	var key [32]byte
	binary.BigEndian.PutUint64(key[:], uint64(seed))
	content := make([]byte, size)
	rand.NewChaCha8(key).Read(content)
	return content
}

// write fills a folder, and syncs it, so that no figure includes that.
func (a album) write(dir string) error {
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return err
	}
	for i, size := range a {
		if err := os.WriteFile(filepath.Join(dir, photoName(i)), noise(i, size), 0o644); err != nil {
			return err
		}
	}
	return run("sync", "--file-system", dir)
}

// compare fails unless read returns each file as it was written.
func (a album) compare(read func(name string) ([]byte, error)) error {
	for i, size := range a {
		got, err := read(photoName(i))
		if err != nil {
			return err
		}
		if !bytes.Equal(got, noise(i, size)) {
			return fmt.Errorf("%s has arrived with other bytes", photoName(i))
		}
	}
	return nil
}
