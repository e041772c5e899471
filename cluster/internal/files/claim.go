package files

import (
	"context"
	"slices"
	"time"

	"github.com/erwik/erwik/internal/diskspace"
	"github.com/erwik/erwik/internal/diskspace/missing"
)

// claimTime bounds the questions of one claim, because a backup may be waiting. What is confirmed by then counts.
const claimTime = 2 * time.Minute

// claimant makes one claim. It plans as the fetcher would with more room, and asks the neighbors for each planned file.
type claimant struct {
	fetcher *Fetcher
	room    int64
	planner *planner        // of the last plan
	offered map[uint64]bool // the files that neighbors have, by their arrival
	absent  chunkSet        // a chunk of each other file that was asked for
}

// Claim is a [diskspace.Claim].
func (f *Fetcher) Claim(ctx context.Context, free, atMost int64) int64 {
	if f.store.Stats().Incomplete == 0 || f.node.InFirstCopy() {
		return 0
	}
	ctx, cancel := context.WithTimeout(ctx, claimTime)
	defer cancel()
	c := claimant{fetcher: f, room: min(atMost, f.node.FileRoom()), offered: map[uint64]bool{}, absent: chunkSet{}}
	bytes, err := c.run(ctx, max(free, 0))
	if err != nil {
		f.log.Error("list missing chunks", "err", err)
	}
	return bytes
}

// run returns the bytes of the offered files, unless all missing ones fit into free.
func (c *claimant) run(ctx context.Context, free int64) (int64, error) {
	f := c.fetcher
	files, err := c.plan()
	if err != nil || len(files) == 0 || c.planner.plan.missing <= free {
		return 0, err
	}
	if min(c.planner.plan.missing, f.node.FileRoom()) <= diskspace.Small(f.store.Disk()) { // they need no spare room
		return 0, nil
	}
	neighbors := f.newInquiry()
	defer neighbors.close()
	for !c.askFor(ctx, neighbors, files) && neighbors.canAsk(ctx) {
		if files, err = c.plan(); err != nil { // the absent ones leave their room to others
			return 0, err
		}
	}
	f.noteAbsent(c.absent)
	files = slices.DeleteFunc(files, func(file missing.File) bool { return !c.offered[file[0].Arrival] })
	return c.bytesOf(files), nil
}

// plan returns the files that the node would fetch, without the absent ones.
func (c *claimant) plan() (files []missing.File, err error) {
	c.planner, _ = c.fetcher.newPlanner()
	c.planner.absent = c.absent
	if err := c.planner.measure(); err != nil {
		return nil, err
	}
	next, err := c.planner.planFor(c.room)
	for i, m := range next.chunks {
		if i == 0 || m.Arrival != next.chunks[i-1].Arrival {
			files = append(files, nil)
		}
		last := len(files) - 1
		files[last] = append(files[last], m)
	}
	if next.truncated { // the last one may be cut short
		files = files[:len(files)-1]
	}
	return slices.DeleteFunc(files, func(file missing.File) bool { return c.planner.rankOf(file) == absentFiles }), err
}

// askFor sorts files into offered and absent ones, and reports whether all are offered.
func (c *claimant) askFor(ctx context.Context, neighbors *inquiry, files []missing.File) (all bool) {
	all = true
	for _, file := range files {
		if c.offered[file[0].Arrival] {
			continue
		}
		if absent := neighbors.findAbsent(ctx, file); len(absent) > 0 {
			c.absent.add(absent[:1])
			all = false
		} else {
			c.offered[file[0].Arrival] = true
		}
	}
	return all
}

func (c *claimant) bytesOf(files []missing.File) int64 {
	return c.planner.bytesOf(slices.Concat(files...), nil)
}

// noteAbsent makes the fetcher plan the files with those chunks last.
func (f *Fetcher) noteAbsent(absent chunkSet) {
	f.mu.Lock()
	f.backlog.absent = absent
	f.mu.Unlock()
	f.WakeUp()
}
