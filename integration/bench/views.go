//go:build linux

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
		"`net/http` server that writes the bytes of the hot page, which has the average size, from memory. " +
		"First views are those of pages that nobody has viewed since the import. Both builds serve them once, " +
		"in turns of 100 pages, and their CPU counts until the node is idle."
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
	old, err := b.releasedNodeWith("views-released", folder)
	if err != nil {
		return err
	}
	defer old.stop()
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
	hotRates, err := b.guardedRates(b.loading(node, viewers, hot), b.loading(old, viewers, hot), b.loading(bare, viewers, hot))
	if err != nil {
		return err
	}
	work := fmt.Sprintf("views of a hot page of %d KB, 64 connections", len(page)/1000)
	b.add(hotRates.row(work, "net/http").inPlaceOf("a ratio ≥ 0.75"))
	ours, err := load(node.address, 8, b.length, hot)
	if err != nil {
		return err
	}
	b.bar("page view while 8 clients read as fast as they can, 99th percentile", ms(ours.p99), 30, "ms", false)
	if err := b.firstViews(node, old); err != nil {
		return err
	}
	return b.viewsDuringSaves(node, old, bare)
}

// firstViews views each page once, here and in the last release. Short turns give both the same noise.
func (b *bench) firstViews(node, old *process) error {
	const turn = 100 // pages
	both := group{node, old}
	both.rest()
	nodeBefore, oldBefore := node.processor(), old.processor()
	for first := 0; first < viewedPages; first += turn {
		for _, p := range both {
			if err := p.viewEach(first, first+turn); err != nil {
				return err
			}
		}
	}
	both.rest()
	ours, released := node.processor()-nodeBefore, old.processor()-oldBefore
	b.add(guardedCost("first view of a page, CPU", ms(ours)/viewedPages, ms(released)/viewedPages, "ms"))
	return nil
}

// viewEach views the pages of writePages from one number up to, but not including, another.
func (p *process) viewEach(first, end int) error {
	for i := first; i < end; i++ {
		if _, err := fetch("http://"+p.address+"/"+pageName(i), "wikilink"); err != nil {
			return err
		}
	}
	return nil
}

func (b *bench) viewsDuringSaves(node, old, bare *process) error {
	w, anyPage, created := newWriter(), getAny(viewedPages), 0
	rewrite := func(int) string { return pageName(w.rng.IntN(viewedPages)) }
	create := func(save int) string {
		if save%10 != 0 {
			return rewrite(save)
		}
		created++
		return fmt.Sprintf("%s-new-%d", rewrite(save), created)
	}
	viewing := func(p *process, page func(save int) string) func() (result, error) {
		return func() (result, error) {
			ctx, stop := context.WithCancel(context.Background())
			saved := make(chan error)
			go func() { saved <- p.keepSaving(ctx, w, page) }()
			r, err := load(p.address, viewers, b.length, anyPage)
			stop()
			return r, errors.Join(err, <-saved)
		}
	}
	limit := b.loading(bare, viewers, anyPage)
	got, err := b.guardedRates(viewing(node, rewrite), viewing(old, rewrite), limit)
	if err != nil {
		return err
	}
	b.add(got.row("views across 2,000 pages, with ten saves a second", "net/http").inPlaceOf("a ratio ≥ 0.45"))
	return b.compareRates("the same, and one of the ten saves creates a page", "net/http", 0.35, viewing(node, create), limit)
}

// keepSaving saves ten pages a second, with new links. page names the page of each save.
func (p *process) keepSaving(ctx context.Context, w *writer, page func(save int) string) error {
	tick := time.Tick(100 * time.Millisecond)
	for save := 0; ctx.Err() == nil; save++ {
		if err := p.save(page(save), w.page(3700, viewedPages)); err != nil {
			return err
		}
		<-tick
	}
	return nil
}
