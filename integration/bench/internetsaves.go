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
	saveMargin      = 500 * time.Millisecond // what a save may take beyond a round trip
)

// savesAt measures saves while photos cross a path with that rate.
func (b *internetBench) savesAt(rate int) pathWork {
	return func(path wan.Path) ([]row, error) {
		path.Rate = rate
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
		times, err := saveUntil(ctx, from, to, to.holds(photoAlbum()))
		if err != nil {
			return nil, err
		}
		fmt.Println("the saves took", times)
		work := fmt.Sprintf("the slowest of %d saves reaches the other node during a transfer, %d Mbit/s", len(times), rate/wan.Mbit)
		slowest := row{work: label(work, path), figure: ms(slices.Max(times)), unit: "ms", target: atMost(ms(path.RoundTrip + saveMargin))}
		if path.RoundTrip < satellite {
			return []row{slowest}, nil
		}
		// A packet that the full queue drops costs TCP a further round trip, which here exceeds the margin.
		// The median shows whether all saves need that round trip.
		aim := "≤ " + quantity(slowest.target.bound, "ms")
		slowest.target = atMost(ms(2*path.RoundTrip + saveMargin)).inPlaceOf(aim)
		usual := row{work: "their median", figure: ms(median(times)), unit: "ms", target: atMost(ms(path.RoundTrip))}
		return []row{slowest, usual}, nil
	}
}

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
