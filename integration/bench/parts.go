//go:build linux

package main

import (
	"bufio"
	"bytes"
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"
)

var words = strings.Fields("a wiki is pages that people write together each node keeps all of them and sends new ones to its neighbors so that nothing is lost when one of them goes away for a while or for ever")

// prose makes text of about size bytes.
func prose(rng *rand.Rand, size int) string {
	var b strings.Builder
	for b.Len() < size {
		if b.Len() > 0 && rng.IntN(40) == 0 {
			b.WriteString(".\n\n")
		}
		b.WriteString(words[rng.IntN(len(words))])
		b.WriteByte(' ')
	}
	return b.String()[:size]
}

// put makes a PUT request for a page; the text differs at each call.
func put(buf []byte, page string, client, i int, text string) []byte {
	body, _ := json.Marshal(map[string]any{"text": fmt.Sprintf("%d %d %s", client, i, text), "author": "bench", "base": []string{"current"}})
	buf = fmt.Appendf(buf, "PUT /-/api/v1/pages/%s HTTP/1.1\r\nHost: localhost\r\nContent-Type: application/json\r\nContent-Length: %d\r\n\r\n", page, len(body))
	return append(buf, body...)
}

// latency: from the first byte of a PUT on one node to the other's server-sent
// event, which it sends after its own sync; serial, 1,000 times.
func (b *bench) latency() error {
	a, err := b.node("latency-a")
	if err != nil {
		return err
	}
	defer a.stop()
	z, err := b.node("latency-b", "--join", a.address)
	if err != nil {
		return err
	}
	defer z.stop()
	stream, err := http.Get("http://" + z.address + "/-/api/v1/events")
	if err != nil {
		return err
	}
	defer stream.Body.Close()
	lines := bufio.NewReader(stream.Body)
	c, err := newClient(a.address)
	if err != nil {
		return err
	}
	text := prose(rand.New(rand.NewPCG(1, 1)), 1500)
	var times, puts []time.Duration
	for i := range 1100 {
		request := put(nil, fmt.Sprintf("Page-%d", i%50), 0, i, text)
		begin := time.Now()
		answered := make(chan error, 1)
		go func() {
			status, err := c.do(request)
			if err == nil && status/100 != 2 {
				err = fmt.Errorf("status %d: %s", status, c.body)
			}
			puts = append(puts, time.Since(begin))
			answered <- err
		}()
		for {
			line, err := lines.ReadSlice('\n')
			if err != nil {
				return err
			}
			if bytes.HasPrefix(line, []byte("event: commit")) {
				break
			}
		}
		times = append(times, time.Since(begin))
		if err := <-answered; err != nil {
			return err
		}
	}
	times, puts = times[100:], puts[100:] // the first ones warm up
	slices.Sort(times)
	slices.Sort(puts)
	b.add(row{"save on A to event on B, median of 1,000", ms(times[500]), "ms", "response to the save", ms(puts[500]), atMost(5)})
	b.add(row{"save on A to event on B, 99th percentile", ms(times[990]), "ms", "response to the save", ms(puts[990]), atMost(5)})
	return nil
}

func ms(d time.Duration) float64 { return float64(d.Microseconds()) / 1000 }

// copy: a folder of 7,426 pages is imported on one node, then an empty one
// joins; digests and exported folders must be equal.
func (b *bench) copy() error {
	folder := filepath.Join(b.dir, "folder")
	if corpus := os.Getenv("ERWIK_CORPUS"); corpus != "" {
		if err := run("git", "clone", "-q", "-b", "main", filepath.Join(corpus, "tldr-pages.bundle"), folder); err != nil {
			return err
		}
		os.RemoveAll(filepath.Join(folder, ".git"))
	} else {
		fmt.Println("ERWIK_CORPUS is not set: the copy is of made-up pages")
		rng := rand.New(rand.NewPCG(2, 2))
		for i := range 7426 {
			dir := filepath.Join(folder, fmt.Sprint(i%11))
			if err := os.MkdirAll(dir, 0o755); err != nil {
				return err
			}
			if err := os.WriteFile(filepath.Join(dir, fmt.Sprintf("page-%d.md", i)), []byte(prose(rng, 700)), 0o644); err != nil {
				return err
			}
		}
	}
	a, err := b.node("copy-a")
	if err != nil {
		return err
	}
	defer a.stop()
	begin := time.Now()
	if err := run(b.erwik, "import", folder, "--node", "http://"+a.address, "--data", filepath.Join(b.dir, "copy-a")); err != nil {
		return err
	}
	fmt.Printf("import of 7,426 pages: %.2f s\n", time.Since(begin).Seconds())
	begin = time.Now()
	z, err := b.node("copy-b", "--join", a.address)
	if err != nil {
		return err
	}
	defer z.stop()
	if err := await(a, z, 7426, time.Minute); err != nil {
		return err
	}
	fmt.Printf("first copy, from process start to equal digests: %.2f s\n", time.Since(begin).Seconds())
	b.bar("anonymous memory of the node that imported", float64(a.anonymous())/(1<<20), 200, "MiB", false)
	b.bar("anonymous memory of the node that joined", float64(z.anonymous())/(1<<20), 200, "MiB", false)
	out := filepath.Join(b.dir, "exported")
	begin = time.Now()
	if err := run(b.erwik, "export", out, "--node", "http://"+z.address); err != nil {
		return err
	}
	if err := run("diff", "-r", "-x", "LICENSE*", "-x", "..md", "-x", "%2E.md", "-x", ".erwik.export", folder, out); err != nil {
		return err
	}
	fmt.Printf("export in %.2f s; the folder is equal byte for byte, but for the name of ..md\n", time.Since(begin).Seconds())
	return nil
}

// size: saves and views must cost at 100,000 pages what they cost at 1,000.
func (b *bench) size() error {
	small, err := b.filled("small", 1000)
	if err != nil {
		return err
	}
	defer small.stop()
	large, err := b.filled("large", 100000)
	if err != nil {
		return err
	}
	defer large.stop()
	text := prose(rand.New(rand.NewPCG(5, 5)), 1500)
	save := func(pages int) func(client, i int, buf []byte) []byte {
		return func(client, i int, buf []byte) []byte {
			return put(buf, fmt.Sprintf("f%d/page-%d", (client*7919+i*104729)%pages%100, (client*7919+i*104729)%pages), client, i, text)
		}
	}
	view := func(_, _ int, buf []byte) []byte {
		return append(buf, "GET /f1/page-1 HTTP/1.1\r\nHost: localhost\r\n\r\n"...)
	}
	for _, clients := range []int{1, 32, 128} {
		small.rest()
		large.rest()
		err := b.compareRates(fmt.Sprint("saves with 100,000 pages at concurrency ", clients), "1,000 pages", 0.8,
			func() (result, error) { return load(large.address, clients, b.length, save(100000)) },
			func() (result, error) { return load(small.address, clients, b.length, save(1000)) })
		if err != nil {
			return err
		}
	}
	small.rest()
	large.rest()
	return b.compareRates("views with 100,000 pages", "1,000 pages", 0.8, b.loading(large, 64, view), b.loading(small, 64, view))
}

// filled starts a node and imports made-up pages.
func (b *bench) filled(name string, pages int) (*process, error) {
	folder := filepath.Join(b.dir, name+"-pages")
	rng := rand.New(rand.NewPCG(6, 6))
	for i := range pages {
		dir := filepath.Join(folder, fmt.Sprintf("f%d", i%100))
		if err := os.MkdirAll(dir, 0o755); err != nil {
			return nil, err
		}
		if err := os.WriteFile(filepath.Join(dir, fmt.Sprintf("page-%d.md", i)), []byte(prose(rng, 700)), 0o644); err != nil {
			return nil, err
		}
	}
	return b.nodeWith(name, folder)
}
