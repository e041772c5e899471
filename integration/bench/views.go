package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"net/http"
	"path/filepath"
	"strings"
	"time"
)

const (
	viewers     = 64 // connections
	viewedPages = 2000

	viewsMethod = "A wiki of 2,000 generated pages with links, 4 KB on average, each viewed once before. The limit is a bare " +
		"`net/http` server that writes the bytes of the hot page, which has the average size, from memory."
)

// requests makes the i-th request of a client; see load.
type requests = func(client, i int, buf []byte) []byte

func get(path string) requests {
	request := "GET " + path + " HTTP/1.1\r\nHost: localhost\r\n\r\n"
	return func(_, _ int, buf []byte) []byte { return append(buf, request...) }
}

// getAny asks for random pages of writePages.
func getAny(pages int) requests {
	all := make([]requests, pages)
	for i := range all {
		all[i] = get("/" + pageName(i))
	}
	return func(client, i int, buf []byte) []byte { return all[rand.IntN(pages)](client, i, buf) }
}

// putOwn saves pages of 1,500 bytes, eight for each client.
func putOwn(prefix string) requests {
	text := prose(rand.New(rand.NewPCG(3, 3)), 1500)
	return func(client, i int, buf []byte) []byte {
		return put(buf, fmt.Sprintf("%s-%d-%d", prefix, client, i%8), client, i, text)
	}
}

// loading returns one round of load on a server.
func (b *bench) loading(p *process, clients int, r requests) func() (result, error) {
	return func() (result, error) { return load(p.address, clients, b.length, r) }
}

// fetch returns the body of a response with status 200, which must contain want.
func fetch(url, want string) (string, error) {
	response, err := (&http.Client{Timeout: time.Minute}).Get(url)
	if err != nil {
		return "", err
	}
	defer response.Body.Close()
	body, err := io.ReadAll(response.Body)
	if err == nil && (response.StatusCode != http.StatusOK || !strings.Contains(string(body), want)) {
		err = fmt.Errorf("GET %s: want %q, got %s: %.300s", url, want, response.Status, body)
	}
	return string(body), err
}

func (p *process) save(page, text string) error {
	c, err := newClient(p.address)
	if err != nil {
		return err
	}
	defer c.conn.Close()
	status, err := c.do(put(nil, page, 0, 0, "\n\n"+text))
	if err == nil && status/100 != 2 {
		err = fmt.Errorf("save %s: status %d: %.300s", page, status, c.body)
	}
	return err
}

func (b *bench) views() error {
	folder := filepath.Join(b.dir, "input")
	err := errors.Join(writePages(folder, viewedPages), writeFile(filepath.Join(folder, "f0", "Hot.md"), newWriter().page(3700, viewedPages)))
	if err != nil {
		return err
	}
	node, err := b.nodeWith("views", folder)
	if err != nil {
		return err
	}
	defer node.stop()
	page, err := fetch("http://"+node.address+"/f0/Hot", "wikilink")
	if err = errors.Join(err, writeFile(filepath.Join(b.dir, "page.html"), page)); err != nil {
		return err
	}
	bare, err := b.limit("view")
	if err != nil {
		return err
	}
	defer bare.stop()
	hot := get("/f0/Hot")
	ours, limit, err := b.alternate(b.loading(node, viewers, hot), b.loading(bare, viewers, hot))
	if err != nil {
		return err
	}
	work := fmt.Sprintf("views of a hot page of %d KB, 64 connections", len(page)/1000)
	b.add(row{work, ours.rate, "/s", "net/http", limit.rate, atLeast(0.7)})
	if ours, err = load(node.address, 8, b.length, hot); err != nil {
		return err
	}
	b.bar("page view while 8 clients read as fast as they can, 99th percentile", ms(ours.p99), 30, "ms", false)
	return b.viewsDuringSaves(node, bare)
}

func (b *bench) viewsDuringSaves(node, bare *process) error {
	for i := range viewedPages {
		if _, err := fetch("http://"+node.address+"/"+pageName(i), "wikilink"); err != nil {
			return err
		}
	}
	w, anyPage := newWriter(), getAny(viewedPages)
	ours, limit, err := b.alternate(func() (result, error) {
		ctx, stop := context.WithCancel(context.Background())
		saved := make(chan error)
		go func() { saved <- node.keepSaving(ctx, w) }()
		r, err := load(node.address, viewers, b.length, anyPage)
		stop()
		return r, errors.Join(err, <-saved)
	}, b.loading(bare, viewers, anyPage))
	if err == nil {
		b.add(row{"views across 2,000 pages, with ten saves a second", ours.rate, "/s", "net/http", limit.rate, atLeast(0.35)})
	}
	return err
}

// keepSaving rewrites ten random pages a second, with new links.
func (p *process) keepSaving(ctx context.Context, w *writer) error {
	for tick := time.Tick(100 * time.Millisecond); ctx.Err() == nil; <-tick {
		if err := p.save(pageName(w.rng.IntN(viewedPages)), w.page(3700, viewedPages)); err != nil {
			return err
		}
	}
	return nil
}
