//go:build linux

package main

import (
	"bufio"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"math/rand/v2"
	"net/http"
	"strings"
	"sync"
	"time"

	"github.com/erwik/erwik/internal/coedit/coedittest"
)

const togetherMethod = "Programs play the tabs, without the pause in which a browser collects keys. A key is typed at the node that " +
	"hosts the session, and in the next row at the other one; saves of 1.5 KB take turns with the keys. For the CPU, 20 tabs " +
	"at the host each type ten keys a second, at random places. Across the slow link, proxies pass 250 bytes a second each way, " +
	"and a tab types five keys a second, sent as a browser sends them. That row counts both directions and all traffic of the " +
	"two nodes, with 104 bytes for each packet: its headers, and an acknowledgement."

type togetherBench struct {
	*bench
	ctx context.Context
}

func (b *bench) together() error {
	ctx, cancel := context.WithTimeout(context.Background(), 20*time.Minute)
	defer cancel()
	t := togetherBench{b, ctx}
	return errors.Join(t.keyLatency(), t.hostCost(), t.slowLink())
}

func browserAt(p *process) coedittest.Browser {
	client := &http.Client{Transport: &http.Transport{MaxIdleConnsPerHost: 64}}
	return coedittest.Browser{Client: client, URL: "http://" + p.address, Name: "bench"}
}

// persist repeats a step that fails until the nodes have heard of one another.
func (b togetherBench) persist(step func() error) error {
	for {
		if err := step(); err == nil || b.ctx.Err() != nil {
			return err
		}
		time.Sleep(500 * time.Millisecond)
	}
}

// begin saves a page at a node, and starts its session.
func (b togetherBench) begin(p *process, page, text string) (*coedittest.Tab, error) {
	if err := p.save(page, text); err != nil {
		return nil, err
	}
	response, err := http.Get("http://" + p.address + "/-/api/v1/pages/" + page)
	if err != nil {
		return nil, err
	}
	defer response.Body.Close()
	var saved struct{ Heads []string }
	if err := json.NewDecoder(response.Body).Decode(&saved); err != nil {
		return nil, err
	}
	return browserAt(p).Begin(b.ctx, page, saved.Heads...)
}

func (b togetherBench) join(p *process, page string) (tab *coedittest.Tab, err error) {
	err = b.persist(func() error {
		tab, err = browserAt(p).Join(b.ctx, page)
		return err
	})
	return tab, err
}

func (b togetherBench) keyLatency() error {
	host, err := b.node("together-a")
	if err != nil {
		return err
	}
	defer host.stop()
	other, err := b.node("together-b", "--join", host.address)
	if err != nil {
		return err
	}
	defer other.stop()
	text := prose(rand.New(rand.NewPCG(1, 1)), 1500)
	atHost, err := b.begin(host, "Notes", text)
	if err != nil {
		return err
	}
	defer atHost.Close()
	atOther, err := b.join(other, "Notes")
	if err != nil {
		return err
	}
	defer atOther.Close()
	other.rest()
	stream, err := http.Get("http://" + other.address + "/-/api/v1/events")
	if err != nil {
		return err
	}
	defer stream.Body.Close()
	events := bufio.NewReader(stream.Body)
	saver, err := newClient(host.address)
	if err != nil {
		return err
	}
	defer saver.conn.Close()

	var fromHost, toHost, saves []time.Duration
	for i := range 1100 {
		first, firstErr := b.timeKey(atHost, atOther)
		second, secondErr := b.timeKey(atOther, atHost)
		save, saveErr := timeSave(saver, events, fmt.Sprintf("Page-%02d", i%50), fmt.Sprint(i, text))
		if err := errors.Join(firstErr, secondErr, saveErr); err != nil {
			return err
		}
		if i >= 100 { // the first ones warm up
			fromHost, toHost, saves = append(fromHost, first), append(toHost, second), append(saves, save)
		}
	}
	const peer = "a save until that node's event"
	b.add(row{"a key until another node's event stream has it, median of 1,000", ms(median(fromHost)), "ms", peer, ms(median(saves)), atMost(1)})
	b.add(row{"the same towards the host", ms(median(toHost)), "ms", peer, ms(median(saves)), atMost(1)})
	return nil
}

func (b togetherBench) timeKey(from, to *coedittest.Tab) (time.Duration, error) {
	before, typed := to.State().Entries, make(chan error, 1)
	begin := time.Now()
	go func() { typed <- from.Type(b.ctx, -1, "k") }()
	err := to.Await(b.ctx, func() bool { return to.State().Entries > before })
	took := time.Since(begin)
	return took, errors.Join(err, <-typed)
}

// timeSave waits for the event of the page, since the quorum makes commits too.
func timeSave(c *client, events *bufio.Reader, page, text string) (time.Duration, error) {
	saved, request := make(chan error, 1), put(nil, page, 0, 0, text)
	begin := time.Now()
	go func() {
		_, err := c.do(request)
		saved <- err
	}()
	for {
		line, err := events.ReadString('\n')
		if err != nil || strings.Contains(line, page) {
			took := time.Since(begin)
			return took, errors.Join(err, <-saved)
		}
	}
}

func (b togetherBench) hostCost() error {
	host, err := b.node("together-host")
	if err != nil {
		return err
	}
	defer host.stop()
	var long, short []float64
	for round := range b.rounds {
		inLong, longErr := b.costOfChange(host, fmt.Sprint("Long", round), 200<<10)
		inShort, shortErr := b.costOfChange(host, fmt.Sprint("Short", round), 5<<10)
		if err := errors.Join(longErr, shortErr); err != nil {
			return err
		}
		long, short = append(long, inLong), append(short, inShort)
	}
	b.add(row{"20 writers in a page of 200 KB: host's CPU for each change", median(long), "ms", "the same in 5 KB", median(short), atMost(2)})
	return nil
}

// costOfChange returns milliseconds.
func (b togetherBench) costOfChange(host *process, page string, size int) (float64, error) {
	const writers, keys = 20, 50
	first, err := b.begin(host, page, prose(rand.New(rand.NewPCG(2, 2)), size))
	if err != nil {
		return 0, err
	}
	defer first.Close()
	tabs := []*coedittest.Tab{first}
	for len(tabs) < writers {
		tab, err := b.join(host, page)
		if err != nil {
			return 0, err
		}
		defer tab.Close()
		tabs = append(tabs, tab)
	}
	host.rest()
	before, faults := host.processor(), make([]error, writers)
	var typing sync.WaitGroup
	for i, tab := range tabs {
		typing.Go(func() {
			rng := rand.New(rand.NewPCG(3, uint64(i)))
			time.Sleep(time.Duration(i) * 5 * time.Millisecond)
			for key, tick := 0, time.Tick(100*time.Millisecond); key < keys && faults[i] == nil; key++ {
				<-tick
				faults[i] = tab.Type(b.ctx, rng.IntN(size), "k")
			}
		})
	}
	typing.Wait()
	used := host.processor() - before
	_, err = first.Command(b.ctx, "save") // or the host would do that in a later round
	return ms(used) / (writers * keys), errors.Join(append(faults, err)...)
}

// slowNode starts a node that others reach only through a slow proxy.
func (b togetherBench) slowNode(name string, line *slowLine, args ...string) (*process, *proxy, error) {
	front, err := newSlowProxy(line)
	if err != nil {
		return nil, nil, err
	}
	p, err := b.node(name, append(args, "--advertise", front.address())...)
	if err != nil {
		front.close()
		return nil, nil, err
	}
	front.to(p.address)
	return p, front, nil
}

func (b togetherBench) slowLink() error {
	line := &slowLine{}
	host, front, err := b.slowNode("together-near", line, "--mesh-site", "near")
	if err != nil {
		return err
	}
	defer front.close()
	defer host.stop()
	far, farFront, err := b.slowNode("together-far", line, "--mesh-site", "far", "--join", front.address())
	if err != nil {
		return err
	}
	defer farFront.close()
	defer far.stop()
	atHost, err := b.begin(host, "Notes", "Minutes\n")
	if err != nil {
		return err
	}
	defer atHost.Close()
	tab, err := b.join(far, "Notes")
	if err != nil {
		return err
	}
	defer tab.Close()
	line.throttle()
	if _, err := b.typeFor(tab, time.Minute); err != nil { // until the nodes have noticed the speed
		return err
	}
	before := line.wireBytes()
	took, err := b.typeFor(tab, time.Minute)
	if err != nil {
		return err
	}
	b.bar("one person typing across a slow link", float64(line.wireBytes()-before)/took.Seconds(), 200, "B/s", false)
	return nil
}

// typeFor sends what was typed since the last change, once that is confirmed and the node's pause is over.
func (b togetherBench) typeFor(tab *coedittest.Tab, length time.Duration) (time.Duration, error) {
	const keyTime = 200 * time.Millisecond
	begin := time.Now()
	for sentAt := begin; time.Since(begin) < length; {
		time.Sleep(max(keyTime, time.Duration(tab.State().Pause)*time.Millisecond) - time.Since(sentAt))
		keys := strings.Repeat("k", int(time.Since(sentAt)/keyTime))
		sentAt = time.Now()
		if err := tab.Type(b.ctx, -1, keys); err != nil {
			return 0, err
		}
	}
	return time.Since(begin), nil
}
