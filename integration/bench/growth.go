//go:build linux

package main

import (
	"errors"
	"fmt"
	"sync"
	"time"
)

const (
	growthClients = 32
	growthMethod  = "One node with default settings grows by saves of 1 KB pages with two links each. " +
		"The wiki doubles until it has `-pages`, and the node restarts at each size."
)

func (b *bench) growth() error {
	p, err := b.node("growth")
	if err != nil {
		return err
	}
	for have, want := 0, min(100_000, b.pages); have < b.pages; have, want = want, min(2*want, b.pages) {
		report := func(work string, figure float64, unit string) {
			b.add(row{work: fmt.Sprintf("%d pages: %s", want, work), figure: figure, unit: unit})
		}
		begin := time.Now()
		if err := fill(p.address, have, want); err != nil {
			p.stop()
			return err
		}
		report("saves on the way there", float64(want-have)/time.Since(begin).Seconds(), "/s")
		p.stop()
		begin = time.Now()
		if p, err = b.node("growth"); err != nil {
			return err
		}
		report("start", time.Since(begin).Seconds(), "s")
		p.rest()
		report("anonymous memory", float64(p.anonymous())/(1<<20), "MiB")
		views, err := load(p.address, growthClients, b.length, func(client, i int, buf []byte) []byte {
			return fmt.Appendf(buf, "GET /%s HTTP/1.1\r\nHost: localhost\r\n\r\n", pageName((client*7919+i*104729)%want))
		})
		if err != nil {
			p.stop()
			return err
		}
		report("first views of pages", views.rate, "/s")
	}
	p.stop()
	return nil
}

// fill saves the pages with the numbers from first up to, but not including, end.
func fill(address string, first, end int) error {
	failures := make([]error, growthClients)
	var clients sync.WaitGroup
	for n := range growthClients {
		clients.Go(func() { failures[n] = fillShare(address, first+n, end) })
	}
	clients.Wait()
	return errors.Join(failures...)
}

func fillShare(address string, first, end int) error {
	c, err := newClient(address)
	if err != nil {
		return err
	}
	defer c.conn.Close()
	w, request := newWriter(), []byte(nil)
	for i := first; i < end; i += growthClients {
		request = put(request[:0], pageName(i), 0, i, w.page(800, end))
		if status, err := c.do(request); err != nil || status/100 != 2 {
			return errors.Join(err, fmt.Errorf("save page %d: status %d: %.300s", i, status, c.body))
		}
	}
	return nil
}
