//go:build linux

package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/erwik/erwik/integration/internal/wan"
)

const internetMethod = "Hosts are network namespaces. Each sends 50 Mbit/s through a router with a queue of 100 ms, under the kernel's TCP (%s). " +
	"Each figure is one run, on new hosts with new nodes. While photos, files or an object miss a target, two more runs follow, " +
	"up to five, and the one with the median ratio counts. Files are random bytes, and are compared after the clock has stopped.\n" + `
| work | the clock starts | it stops |
|---|---|---|
| the limit: one download of as many bytes from ` + "`net/http`" + `, on such a path | before the client connects | at the last byte |
| a reader's download | the same | the same |
| a file that passes through a node with no file space, to a client on its host | before the request | the same |
| photos (ten of 4 MB) and files | before ` + "`erwik import`" + ` of their folder, at one of two linked nodes | when the other's status has all files, and none missing |
| Syncthing, without discovery and relays | before the request to scan that folder, at one of two connected devices | when the other's folder has all files |
| an object | before its upload to one node | when a client of the other has read it |
| a join. Two nodes hold the wiki of [history](#history), and its founder sends only 512 kbit/s | before the new node starts | when it has their digest |
| a save. Up to 20 are made, 250 ms apart, while photos cross in the same direction. At 1 Mbit/s and 600 ms, those of three runs count together | before the request | at the other node's event |
| an import, of files of 30 KB to 3.5 MB. Its limit is ` + "`cp`, `sync`" + ` and SHA-256 | before the command | at its end |

Nodes and devices are connected before the clock starts, so they can beat the limit. A link has stood for 12 round trips by then, and has carried no file.
Work that is cut off misses its target.
` + "`-only internet -rows photos,join -round-trips 150ms` repeats some rows."

const (
	// satellite is the round trip from which targets are looser.
	satellite = 600 * time.Millisecond
	// setupTime bounds each wait that is not part of a figure.
	setupTime = 2 * time.Minute
	pollEvery = 20 * time.Millisecond
)

// internetOptions choose among the rows of the part internet.
type internetOptions struct {
	rows, roundTrips string
	importMB         int
}

func (o *internetOptions) addFlags() {
	flag.StringVar(&o.rows, "rows", "photos,files,syncthing,object,download,pass,join,save,thin-save,loss,import", "of the part internet")
	flag.StringVar(&o.roundTrips, "round-trips", "30ms,150ms,600ms", "of the part internet")
	flag.IntVar(&o.importMB, "import-mb", 2000, "megabytes that the part internet imports")
}

// internetBench is the part internet.
type internetBench struct {
	*bench
	chosen []string
	paths  []wan.Path
	limits map[transfer]time.Duration
}

func (b *bench) internet() error {
	in := &internetBench{bench: b, chosen: strings.Split(b.internetOptions.rows, ","), limits: map[transfer]time.Duration{}}
	for text := range strings.SplitSeq(b.internetOptions.roundTrips, ",") {
		roundTrip, err := time.ParseDuration(text)
		if err != nil {
			return fmt.Errorf("-round-trips: %w", err)
		}
		in.paths = append(in.paths, wan.Ordinary(roundTrip))
	}
	works := map[string]func() error{
		"photos":    func() error { return in.inTurn(in.repeated(in.photos)) },
		"files":     func() error { return in.inTurn(in.repeated(in.smallFiles)) },
		"syncthing": func() error { return nil }, // it runs beside photos and files
		"object":    func() error { return in.inTurn(in.repeated(in.object)) },
		"download":  func() error { return in.inTurn(in.download) },
		"pass":      func() error { return in.inTurn(in.passThrough) },
		"join":      in.joins,
		"save":      func() error { return in.inTurn(in.savesAt(50 * wan.Mbit)) },
		"thin-save": func() error { return in.atOnce(in.savesAt(wan.Mbit)) },
		"loss":      in.loss,
		"import":    in.importFiles,
	}
	if at := slices.IndexFunc(in.chosen, func(name string) bool { return works[name] == nil }); at >= 0 {
		return fmt.Errorf("there is no row %q; -help lists them", in.chosen[at])
	}
	var failures error
	for _, name := range in.chosen {
		if err := works[name](); err != nil {
			failures = errors.Join(failures, fmt.Errorf("%s: %w", name, err))
		}
	}
	return failures
}

// pathWork measures on one path.
type pathWork func(wan.Path) ([]row, error)

func (b *internetBench) inTurn(work pathWork) (failures error) {
	for _, path := range b.paths {
		rows, err := work(path)
		b.addAll(rows)
		failures = errors.Join(failures, err)
	}
	return failures
}

// repeated gives work more rounds while it misses a target. The limit varies as much, so each round measures it again.
func (b *internetBench) repeated(work pathWork) pathWork {
	return func(path wan.Path) ([]row, error) {
		return medianRows(func() ([]row, error) {
			clear(b.limits)
			return work(path)
		})
	}
}

// atOnce is inTurn for work that hardly uses the processor.
func (b *internetBench) atOnce(work pathWork) error {
	rows := make([][]row, len(b.paths))
	failures := make([]error, len(b.paths))
	var all sync.WaitGroup
	for i, path := range b.paths {
		all.Go(func() { rows[i], failures[i] = work(path) })
	}
	all.Wait()
	b.addAll(slices.Concat(rows...))
	return errors.Join(failures...)
}

func (b *internetBench) addAll(rows []row) {
	for _, r := range rows {
		b.add(r)
	}
}

func label(work string, path wan.Path) string {
	return fmt.Sprintf("%s, %d ms", work, path.RoundTrip.Milliseconds())
}

func targetOn(path wan.Path, usual, bySatellite float64) target {
	if path.RoundTrip >= satellite {
		return atMost(bySatellite)
	}
	return atMost(usual)
}

// lap is the time of some work.
type lap struct {
	took     time.Duration
	isCutOff bool
}

// patienceFor returns when to cut off work with a limit. That is beyond every target on a path.
func patienceFor(limit time.Duration) time.Duration { return max(3*limit, 20*time.Second) }

// clock times work, and cuts it off when the patience is over.
func clock(patience time.Duration, work func(context.Context) error) (lap, error) {
	begin := time.Now()
	ctx, cancel := context.WithTimeout(context.Background(), patience)
	defer cancel()
	err := work(ctx)
	if err != nil && ctx.Err() != nil {
		fmt.Println("cut off:", err)
		return lap{time.Since(begin), true}, nil
	}
	return lap{time.Since(begin), false}, err
}

func (l lap) row(work, peer string, peerTook time.Duration, t target) row {
	if l.isCutOff {
		work += " (cut off)"
	}
	return row{work, l.took.Seconds(), "s", peer, peerTook.Seconds(), t}
}

// poll repeats a check until it passes. If the context ends first, it returns the last failure.
func poll(ctx context.Context, check func(context.Context) error) error {
	for {
		err := check(ctx)
		if err == nil {
			return nil
		}
		select {
		case <-time.After(pollEvery):
		case <-ctx.Done():
			return err
		}
	}
}

// awaitSetup is poll for a wait that is not part of a figure.
func awaitSetup(check func(context.Context) error) error {
	ctx, cancel := context.WithTimeout(context.Background(), setupTime)
	defer cancel()
	return poll(ctx, check)
}
