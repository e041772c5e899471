//go:build linux

package main

import (
	"bufio"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"time"

	"github.com/erwik/erwik/integration/internal/wan"
)

const (
	savesInTransfer = 20
	savePause       = 250 * time.Millisecond
	saveMargin      = 500 * time.Millisecond  // what a save may take beyond a round trip
	secondDrop      = 1500 * time.Millisecond // what it may take further, if it is dropped twice
	thinRuns        = 3                       // on a path that [dropsTwice]
)

// savesAt measures saves while photos cross a path with that rate.
func (b *internetBench) savesAt(rate int) pathWork {
	return func(path wan.Path) ([]row, error) {
		path.Rate = rate
		runs := 1
		if dropsTwice(path) {
			runs = thinRuns
		}
		var times []time.Duration
		for range runs {
			more, err := b.saveDuringTransfer(path)
			if err != nil {
				return nil, err
			}
			fmt.Println("the saves took", more)
			times = append(times, more...)
		}
		return saveRows(path, times), nil
	}
}

func (b *internetBench) saveDuringTransfer(path wan.Path) ([]time.Duration, error) {
	from, to, remove, err := b.newPair(path)
	if err != nil {
		return nil, err
	}
	defer remove()
	if err := photoAlbum().write(from.albumDir()); err != nil {
		return nil, err
	}
	ctx, cancel := context.WithTimeout(context.Background(), setupTime)
	defer cancel()
	if err := b.importAt(ctx, from, from.albumDir()); err != nil {
		return nil, err
	}
	return saveUntil(ctx, from, to, to.holds(photoAlbum()))
}

func saveRows(path wan.Path, times []time.Duration) []row {
	slices.Sort(times)
	work := fmt.Sprintf("the slowest of %d saves reaches the other node during a transfer, %d Mbit/s", len(times), path.Rate/wan.Mbit)
	slowest := row{work: label(work, path), figure: ms(slices.Max(times)), unit: "ms", target: atMost(ms(path.RoundTrip + saveMargin))}
	if path.RoundTrip < satellite {
		return []row{slowest}
	}
	// A packet that the full queue drops costs TCP a timeout, which here exceeds the margin.
	// The median shows whether all saves need the timeout.
	aim := "≤ " + quantity(slowest.target.bound, "ms")
	slowest.target = atMost(ms(2*path.RoundTrip + saveMargin)).inPlaceOf(aim)
	usual := row{work: "their median", figure: ms(median(times)), unit: "ms", target: atMost(ms(path.RoundTrip))}
	if !dropsTwice(path) {
		return []row{slowest, usual}
	}
	most := row{work: "their 90th percentile", figure: ms(times[len(times)*9/10]), unit: "ms", target: slowest.target}
	slowest.target.bound += ms(secondDrop)
	return []row{slowest, most, usual}
}

// dropsTwice reports whether the queue of a path is so short beside its round trip that a save may be dropped twice.
func dropsTwice(path wan.Path) bool { return path.RoundTrip >= satellite && path.Rate <= wan.Mbit }

// saveUntil saves pages until a check passes, and returns how long each took to reach the other node.
func saveUntil(ctx context.Context, from, to *host, hasEnded func(context.Context) error) (times []time.Duration, err error) {
	stream, err := to.client.Get(localAPI + "events")
	if err != nil {
		return nil, err
	}
	defer stream.Body.Close()
	events := watcher{lines: bufio.NewReader(stream.Body)}
	author := newWriter()
	from.header.Set("Content-Type", "application/json")
	for len(times) < savesInTransfer && hasEnded(ctx) != nil {
		page := fmt.Sprint("Page-", len(times))
		body, err := json.Marshal(map[string]string{"text": author.words(200)})
		if err != nil {
			return nil, err
		}
		begin := time.Now()
		if _, err := from.request(ctx, http.MethodPut, localAPI+"pages/"+page, body); err != nil {
			return nil, err
		}
		if err := events.commit(page); err != nil {
			return nil, fmt.Errorf("wait for %s: %w", page, err)
		}
		times = append(times, time.Since(begin).Round(time.Millisecond))
		time.Sleep(savePause)
	}
	if len(times) == 0 {
		return nil, errors.New("the transfer ended before the first save")
	}
	return times, nil
}
