//go:build linux

package main

import (
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"time"

	"github.com/erwik/erwik/integration/internal/photo"
)

const (
	albumPhotos = 40
	albumMethod = "One page has 40 generated photos of 12 million pixels, one below the other, without widths. A new Chromium opens it " +
		"in a window of 1280 by 900 pixels. Bytes are all responses with their headers, also those for the offline copy; a response " +
		"counts for the first screen if it was requested before that was complete. The 200 copies are four widths and the thumbnail " +
		"of each photo. Their first reader comes after the node's folder of copies was deleted, and so pays for making them."
)

// albumBench measures what a page of photos costs its reader and its node.
type albumBench struct{ *bench }

func (b albumBench) measure() error {
	original := photo.New(4000, 3000)
	if err := b.uploadAndView(original); err != nil {
		return err
	}
	if err := os.RemoveAll(filepath.Join(b.dir, "album", "thumbnails")); err != nil {
		return err
	}
	first, err := b.startAndReadCopies(len(original))
	if err != nil {
		return err
	}
	peer, err := b.vipsCPU(original)
	if err != nil {
		return err
	}
	again, err := b.startAndReadCopies(len(original))
	if err != nil {
		return err
	}
	b.add(row{"CPU for all copies of a photo", ms(first) / albumPhotos, "ms", "`vipsthumbnail`, for one of 1,600 px", ms(peer), atMost(3.5)})
	b.add(row{"CPU for a reader of 200 copies after a restart", ms(again), "ms", "their first reader", ms(first), atMost(0.02)})
	return nil
}

func albumAddress(node *process, number int) string {
	return fmt.Sprintf("http://%s/-/files/Album/%d.jpg", node.address, number)
}

func (b albumBench) uploadAndView(original []byte) error {
	node, err := b.node("album")
	if err != nil {
		return err
	}
	defer node.stop()
	peak := node.watchMemory()
	err = uploadAlbum(node, original)
	node.rest()
	memory := peak()
	if err != nil {
		return err
	}
	script := exec.Command("node", "integration/bench/album.mjs", "http://"+node.address+"/Album")
	script.Stderr = os.Stderr
	out, err := script.Output()
	if err != nil {
		return fmt.Errorf("view the album: %w", err)
	}
	var sent struct{ FirstScreen, All float64 }
	if err := json.Unmarshal(out, &sent); err != nil {
		return err
	}
	originals := float64(albumPhotos*len(original)) / 1e6
	b.add(row{"bytes until the first screen is complete", sent.FirstScreen / 1e6, "MB", "all originals", originals, atMost(0.03)})
	b.add(row{"bytes after scrolling to the end", sent.All / 1e6, "MB", "all originals", originals, atMost(0.15)})
	b.add(row{work: "peak memory while the photos are uploaded and copied", figure: float64(memory) / (1 << 20), unit: "MiB", target: atMost(384)})
	return nil
}

func uploadAlbum(node *process, original []byte) error {
	var text strings.Builder
	for i := range albumPhotos {
		if err := uploadFile(albumAddress(node, i), photo.Numbered(original, i)); err != nil {
			return err
		}
		fmt.Fprintf(&text, "![[Album/%d.jpg]]\n\n", i)
	}
	return node.save("Album", text.String())
}

// startAndReadCopies returns the CPU time that a newly started node needs to send all copies.
func (b albumBench) startAndReadCopies(originalBytes int) (time.Duration, error) {
	node, err := b.node("album")
	if err != nil {
		return 0, err
	}
	defer node.stop()
	if err := node.finish(); err != nil {
		return 0, err
	}
	return node.cpuUntilIdle(func() error {
		for i := range albumPhotos {
			for _, query := range []string{"?width=800", "?width=400", "?width=200", "?width=100", "?thumbnail"} {
				small, err := fetch(albumAddress(node, i)+query, "")
				if err != nil {
					return err
				}
				if len(small) >= originalBytes || strings.HasPrefix(small, "<svg") {
					return fmt.Errorf("photo %d has no copy for %s", i, query)
				}
			}
		}
		return nil
	})
}

// vipsCPU returns the median CPU time that libvips needs for the widest copy.
func (b albumBench) vipsCPU(original []byte) (time.Duration, error) {
	file := filepath.Join(b.dir, "photo.jpg")
	if err := os.WriteFile(file, original, 0o644); err != nil {
		return 0, err
	}
	var times []time.Duration
	for range 3 * b.rounds {
		cmd := exec.Command("vipsthumbnail", file, "--size", "1600", "-o", filepath.Join(b.dir, "copy.jpg[Q=85]"))
		if out, err := cmd.CombinedOutput(); err != nil {
			return 0, fmt.Errorf("vipsthumbnail: %w: %s", err, out)
		}
		times = append(times, cmd.ProcessState.UserTime()+cmd.ProcessState.SystemTime())
	}
	return median(times), nil
}
