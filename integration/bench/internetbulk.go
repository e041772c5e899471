//go:build linux

package main

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"time"

	"github.com/erwik/erwik/integration/internal/wan"
)

// transfer is what a limit depends on.
type transfer struct {
	path wan.Path
	size int
}

// limitOn returns the time of a plain download. Rows with the same path and size share one.
func (b *internetBench) limitOn(path wan.Path, size int) (time.Duration, error) {
	if known, ok := b.limits[transfer{path, size}]; ok {
		return known, nil
	}
	hosts, remove, err := b.newHosts(path, path)
	if err != nil {
		return 0, err
	}
	defer remove()
	listener, err := wan.Listen(hosts[0].namespace, hosts[0].ip+":80")
	if err != nil {
		return 0, err
	}
	content := noise(0, size)
	server := http.Server{Handler: http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { w.Write(content) })}
	go server.Serve(listener)
	defer server.Close()
	begin := time.Now()
	if _, err := hosts[1].request(context.Background(), http.MethodGet, "http://"+hosts[0].ip, nil); err != nil {
		return 0, err
	}
	took := time.Since(begin)
	b.limits[transfer{path, size}] = took
	return took, nil
}

func (b *internetBench) photos(path wan.Path) ([]row, error) {
	return b.albumRows("40 MB of photos reach another node", photoAlbum(), path, targetOn(path, 1.1, 1.3))
}

func (b *internetBench) smallFiles(path wan.Path) ([]row, error) {
	return b.albumRows("1,000 files of 30 KB reach another node", slices.Repeat(album{30_000}, 1000), path, targetOn(path, 1.3, 2))
}

func (b *internetBench) loss() error {
	path := wan.Ordinary(150 * time.Millisecond)
	path.Loss = 0.01
	rows, err := b.albumRows("40 MB of photos with 1 % loss each way", photoAlbum(), path, target{})
	b.addAll(rows)
	return err
}

func (b *internetBench) albumRows(work string, files album, path wan.Path, t target) ([]row, error) {
	limit, err := b.limitOn(path, files.size())
	if err != nil {
		return nil, err
	}
	ours, err := b.sendAlbum(files, path, patienceFor(limit))
	if err != nil {
		return nil, err
	}
	rows := []row{ours.row(label(work, path), "limit", limit, t)}
	if !slices.Contains(b.chosen, "syncthing") {
		return rows, nil
	}
	theirs, err := b.sendBySyncthing(files, path, patienceFor(limit))
	if err != nil {
		return rows, err
	}
	return append(rows, theirs.row("the same with Syncthing", "limit", limit, target{})), nil
}

func (b *internetBench) sendAlbum(files album, path wan.Path, patience time.Duration) (lap, error) {
	from, to, remove, err := b.newPair(path)
	if err != nil {
		return lap{}, err
	}
	defer remove()
	if err := files.write(from.albumDir()); err != nil {
		return lap{}, err
	}
	result, err := clock(patience, func(ctx context.Context) error {
		begin := time.Now()
		if err := b.importAt(ctx, from, from.albumDir()); err != nil {
			return err
		}
		fmt.Printf("the import ended after %.2f s\n", time.Since(begin).Seconds())
		return poll(ctx, to.holds(files))
	})
	if err != nil || result.isCutOff {
		return result, err
	}
	return result, files.compare(to.readFile)
}

func (h *host) albumDir() string { return h.dir + "-album" }

func (h *host) readFile(name string) ([]byte, error) {
	return h.request(context.Background(), http.MethodGet, localNode+"/-/files/"+name, nil)
}

// holds returns a check that the node has all files. It asks for none, because a reader changes their order.
func (h *host) holds(files album) func(context.Context) error {
	return func(ctx context.Context) error {
		s, err := h.status(ctx)
		if err == nil && (int(s.Files) != len(files) || s.FilesMissing > 0) {
			err = fmt.Errorf("%s knows %d of %d files, and lacks %d of those", h.name, s.Files, len(files), s.FilesMissing)
		}
		return err
	}
}

func (b *internetBench) object(path wan.Path) ([]row, error) {
	const url = localAPI + "kv/films/intro"
	from, to, remove, err := b.newPair(path)
	if err != nil {
		return nil, err
	}
	defer remove()
	content := noise(0, 8*megabyte)
	return b.contentRows("an object of 8 MB", content, path, targetOn(path, 1.3, 2), func(ctx context.Context) (got []byte, err error) {
		if _, err := from.request(ctx, http.MethodPut, url, content); err != nil {
			return nil, err
		}
		err = poll(ctx, func(ctx context.Context) (err error) {
			got, err = to.request(ctx, http.MethodGet, url, nil)
			return err
		})
		return got, err
	})
}

func (b *internetBench) download(path wan.Path) ([]row, error) {
	const file = "/-/files/film.mp4"
	hosts, remove, err := b.newHosts(path, path)
	if err != nil {
		return nil, err
	}
	defer remove()
	node, reader := hosts[0], hosts[1]
	if err := b.found(node); err != nil {
		return nil, err
	}
	content := noise(0, 40*megabyte)
	if _, err := node.request(context.Background(), http.MethodPut, localNode+file, content); err != nil {
		return nil, err
	}
	return b.contentRows("a reader's download of 40 MB", content, path, atMost(1.1), func(ctx context.Context) ([]byte, error) {
		return reader.request(ctx, http.MethodGet, "http://"+node.ip+nodePort+file, nil)
	})
}

// passThrough times a download from a node that keeps no files, and has its neighbor across path.
func (b *internetBench) passThrough(path wan.Path) ([]row, error) {
	from, small, remove, err := b.newPair(path, "--file-space", "0")
	if err != nil {
		return nil, err
	}
	defer remove()
	const url = localNode + "/-/files/film.mp4"
	content := noise(0, 40*megabyte)
	if _, err := from.request(context.Background(), http.MethodPut, url, content); err != nil {
		return nil, err
	}
	err = awaitSetup(func(ctx context.Context) error {
		s, err := small.status(ctx)
		if err == nil && s.Shortage == nil {
			err = errors.New("the small node does not know the file")
		}
		return err
	})
	if err != nil {
		return nil, err
	}
	return b.contentRows("a file of 40 MB passes through", content, path, targetOn(path, 1.3, 2), func(ctx context.Context) ([]byte, error) {
		return small.request(ctx, http.MethodGet, url, nil)
	})
}

// contentRows times work that has to return some content.
func (b *internetBench) contentRows(work string, content []byte, path wan.Path, t target, get func(context.Context) ([]byte, error)) ([]row, error) {
	limit, err := b.limitOn(path, len(content))
	if err != nil {
		return nil, err
	}
	var got []byte
	result, err := clock(patienceFor(limit), func(ctx context.Context) (err error) {
		got, err = get(ctx)
		return err
	})
	if err != nil {
		return nil, err
	}
	if !result.isCutOff && !bytes.Equal(got, content) {
		return nil, errors.New("other bytes have arrived")
	}
	return []row{result.row(label(work, path), "limit", limit, t)}, nil
}
