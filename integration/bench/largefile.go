//go:build linux

package main

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"time"

	"github.com/erwik/erwik/integration/internal/wan"
	"github.com/erwik/erwik/internal/lib/filesys"
)

const (
	largeFileSize   = 1 << 30
	largeFileMethod = "The file has 1 GiB of random bytes. `erwik file put` uploads it to a new node; the limit is `cp`, `sync` and SHA-256 twice, " +
		"because a node hashes the whole file and each of its chunks. " +
		"Then a second node joins and fetches it, the first one asks whether it can be removed, and sends a backup and the file. " +
		"That yes and `sha256sum` both read from the disk. Memory is the peak of the anonymous memory " +
		"of the larger node, which the same steps with 100 MiB are compared with. The jump is a request for the second half of the file, at a node " +
		"that is fetching its beginning over a path of the part [internet](#internet). Each figure is one run, unless the upload or the memory misses its target."
)

// largeFileBench measures what one large attachment costs.
type largeFileBench struct{ *bench }

// largeFileCost is what the steps with one file took.
type largeFileCost struct {
	upload, limit time.Duration
	yes, sum      time.Duration // of safe-to-remove, and of sha256sum
	memory        float64       // MiB
}

func (b largeFileBench) measure() error {
	rows, err := medianRows(b.round)
	if err != nil {
		return err
	}
	for _, r := range rows {
		b.add(r)
	}
	took, err := b.jump()
	if err != nil {
		return err
	}
	b.add(row{work: "a jump to the middle at 50 Mbit/s and 150 ms: first byte", figure: took.Seconds(), unit: "s", target: atMost(2)})
	return nil
}

// round compares a large file with a small one. The peak of memory varies with the moments of garbage collection.
func (b largeFileBench) round() ([]row, error) {
	small, err := b.handle(100 << 20)
	if err != nil {
		return nil, err
	}
	large, err := b.handle(largeFileSize)
	if err != nil {
		return nil, err
	}
	return []row{
		{"upload on loopback", large.upload.Seconds(), "s", "copying, and hashing twice", large.limit.Seconds(), atMost(2)},
		{"a yes of `safe-to-remove`", large.yes.Seconds(), "s", "`sha256sum`", large.sum.Seconds(), atMost(3)},
		{"peak memory in upload, transfer, backup and download", large.memory, "MiB", "with 100 MiB", small.memory, target{}},
		{work: "the difference", figure: large.memory - small.memory, unit: "MiB", target: atMost(64)},
	}, nil
}

// handle takes a file of size bytes through all steps on loopback.
func (b largeFileBench) handle(size int) (cost largeFileCost, err error) {
	dir, err := os.MkdirTemp(b.dir, "large-")
	if err != nil {
		return cost, err
	}
	defer os.RemoveAll(dir)
	source, data := filepath.Join(dir, "source"), filepath.Join(dir, "first")
	file := album{size}
	if err := file.write(source); err != nil {
		return cost, err
	}
	if cost.limit, err = copyAndHash(file, source, filepath.Join(dir, "copy")); err != nil {
		return cost, err
	}
	begin := time.Now()
	if err := hashFile(filepath.Join(dir, "copy", photoName(0))); err != nil { // the format has a hash of the file, and of each chunk
		return cost, err
	}
	cost.limit += time.Since(begin)
	first, err := b.serve(data)
	if err != nil {
		return cost, err
	}
	defer first.stop()
	url := "http://" + first.address
	var fetcher int64
	peak := first.watchMemory()
	defer func() { cost.memory = float64(max(peak(), fetcher)) / (1 << 20) }()

	begin = time.Now()
	if err := run(b.erwik, "file", "put", "film.mp4", filepath.Join(source, photoName(0)), "--node", url); err != nil {
		return cost, err
	}
	cost.upload = time.Since(begin)
	askYes := func() error {
		begin := time.Now()
		defer func() { cost.yes = time.Since(begin) }()
		return run(b.erwik, "network", "safe-to-remove", "--wait", "10m", "--node", url, "--data", data)
	}
	if fetcher, err = b.fetchAt(filepath.Join(dir, "second"), first, askYes); err != nil {
		return cost, err
	}
	if cost.sum, err = sumFromDisk(filepath.Join(source, photoName(0))); err != nil {
		return cost, err
	}
	if err := run(b.erwik, "backup", filepath.Join(dir, "backup"), "--node", url, "--data", data); err != nil {
		return cost, err
	}
	download := filepath.Join(dir, "download")
	if err := run(b.erwik, "file", "get", "film.mp4", "-o", download, "--node", url); err != nil {
		return cost, err
	}
	return cost, run("cmp", download, filepath.Join(source, photoName(0)))
}

func (b largeFileBench) serve(data string, flags ...string) (*process, error) {
	args := []string{"serve", "--listen", "127.0.0.1:0", "--data", data, "--name", filepath.Base(data), "--log-level", "warn"}
	return start(true, b.erwik, append(args, flags...)...)
}

// fetchAt lets a new node with the directory data copy the file of holder, calls then, and returns the node's peak memory.
func (b largeFileBench) fetchAt(data string, holder *process, then func() error) (memory int64, err error) {
	node, err := b.serve(data, "--join", holder.address)
	if err != nil {
		return 0, err
	}
	defer node.stop()
	peak := node.watchMemory()
	err = awaitSetup(func(context.Context) error {
		s, err := node.status()
		if err == nil && (s.Files != 1 || s.FilesMissing > 0) {
			err = fmt.Errorf("the second node knows %d files, and lacks %d", s.Files, s.FilesMissing)
		}
		return err
	})
	if err == nil {
		err = then()
	}
	return peak(), err
}

// sumFromDisk returns how long sha256sum takes for a file that is not in memory, as the chunks of a yes are not.
func sumFromDisk(path string) (time.Duration, error) {
	file, err := os.OpenFile(path, os.O_RDWR, 0)
	if err != nil {
		return 0, err
	}
	defer file.Close()
	if err := file.Sync(); err != nil {
		return 0, err
	}
	filesys.Uncache(file.Fd())
	begin := time.Now()
	err = run("sha256sum", path)
	return time.Since(begin), err
}

// jump returns the time until the first byte from the middle of a file that has been arriving for a few seconds.
func (b largeFileBench) jump() (time.Duration, error) {
	const url = localNode + "/-/files/film.mp4"
	internet := &internetBench{bench: b.bench}
	from, to, remove, err := internet.newPair(wan.Ordinary(150 * time.Millisecond))
	if err != nil {
		return 0, err
	}
	defer remove()
	content := noise(0, largeFileSize)
	if _, err := from.request(context.Background(), http.MethodPut, url, content); err != nil {
		return 0, err
	}
	if err := awaitSetup(to.equals(from)); err != nil {
		return 0, err
	}
	time.Sleep(5 * time.Second) // the transfer fills the path
	request, err := http.NewRequest(http.MethodGet, url, nil)
	if err != nil {
		return 0, err
	}
	request.Header.Set("Range", fmt.Sprintf("bytes=%d-", largeFileSize/2))
	begin := time.Now()
	response, err := to.client.Do(request)
	if err != nil {
		return 0, err
	}
	defer response.Body.Close()
	got := make([]byte, 16)
	if _, err := io.ReadFull(response.Body, got); err != nil {
		return 0, err
	}
	if !bytes.HasPrefix(content[largeFileSize/2:], got) {
		return 0, fmt.Errorf("other bytes have arrived, with status %s", response.Status)
	}
	return time.Since(begin), nil
}
