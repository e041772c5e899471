package files

import (
	"encoding/binary"
	"slices"

	"github.com/erwik/erwik/internal/room/missing"
	"github.com/erwik/erwik/storage"
)

// plan says which missing chunks a node fetches before anybody asks for them.
//
// Small files come before large ones, and get their room first. Each of the two groups is planned alike. If all of it
// fits, its current files come first, and then its old and deleted revisions. Otherwise the plan has only its current
// files, each whole or not at all: nothing is ever evicted, so an old revision would take the room of the next upload
// for good. Beyond that, the newest files come first.
type plan struct {
	chunks    []storage.MissingChunk // about maxListed at most; one that files share may be repeated
	small     int                    // how many of them, at the front, are of small files
	truncated bool                   // there is room for more than these

	missing  int64 // bytes of all missing chunks, planned or not
	short    bool  // they do not all fit
	smallFit bool  // those of small files do
	needed   int64 // if short: the least room with which the plan would differ
	effort   int   // the chunks that were read, and the equivalent of the other work
}

// group is the missing chunks of either the small or the large files.
type group struct {
	isLarge bool
	chunks  chunkSet
	bytes   int64
}

// planner makes one plan.
type planner struct {
	store  *storage.Store
	free   int64                   // bytes
	stored map[storage.ChunkID]int // bytes of the chunks that are fetched in part
	plan   plan
}

// makePlan returns the plan for free bytes of room. stored has the bytes that are on the disk already, by chunk.
func makePlan(store *storage.Store, free int64, stored map[storage.ChunkID]int) (plan, error) {
	p := planner{store: store, free: max(free, 0), stored: stored}
	small, large, err := p.measure()
	if err != nil {
		return plan{}, err
	}
	p.plan.missing = small.bytes + large.bytes
	p.plan.needed = p.plan.missing
	p.plan.short = p.plan.missing > p.free
	p.plan.smallFit = small.bytes <= p.free
	if err := p.take(small, p.plan.smallFit); err != nil {
		return plan{}, err
	}
	p.plan.small = len(p.plan.chunks)
	err = p.take(large, !p.plan.short)
	p.plan.truncated = len(p.plan.chunks) >= maxListed
	return p.plan, err
}

// measure adds up the two groups. A chunk that is in both counts twice.
func (p *planner) measure() (small, large group, err error) {
	small = group{chunks: chunkSet{}}
	large = group{chunks: chunkSet{}, isLarge: true}
	err = missing.Each(p.store, func(file missing.File) (bool, error) {
		g := &small
		if file.IsLarge() {
			g = &large
		}
		p.plan.effort += len(file)
		g.bytes += p.bytesOf(file, g.chunks)
		g.chunks.add(file)
		return true, nil
	})
	return small, large, err
}

// take plans the group g. fits says whether there is room for all of it.
func (p *planner) take(g group, fits bool) error {
	switch {
	case len(g.chunks) == 0 || len(p.plan.chunks) >= maxListed:
		return nil
	case fits:
		return p.takeAll(g)
	}
	return p.takeWhatFits(g)
}

// takeAll plans all files of g. The packs of git pushes go with the current ones, because a push may be waiting.
func (p *planner) takeAll(g group) error {
	first := p.plan.chunks
	var last []storage.MissingChunk
	err := p.eachFile(g, func(file missing.File) (bool, error) {
		kind, err := p.classify(file[0].Arrival)
		if kind != oldRevision {
			first = append(first, file...)
		} else if len(last) < maxListed {
			last = append(last, file...)
		}
		return len(first) < maxListed, err
	})
	all := append(first, last...)
	p.plan.chunks = all[:min(len(all), maxListed)]
	p.free -= g.bytes
	return err
}

// takeWhatFits plans each current file of g for which those before it have left room.
func (p *planner) takeWhatFits(g group) error {
	p.plan.needed = min(p.plan.needed, g.bytes)
	taken := chunkSet{}
	return p.eachFile(g, func(file missing.File) (bool, error) {
		bytes := p.bytesOf(file, taken)
		if bytes > p.free {
			p.plan.needed = min(p.plan.needed, bytes)
			return true, nil
		}
		kind, err := p.classify(file[0].Arrival)
		if kind == currentFile {
			p.free -= bytes
			taken.add(file)
			p.plan.chunks = append(p.plan.chunks, file...)
		}
		return len(p.plan.chunks) < maxListed, err
	})
}

// bytesOf returns how much room the chunks of file need, without those in counted.
func (p *planner) bytesOf(file []storage.MissingChunk, counted chunkSet) (bytes int64) {
	own := chunkSet{} // a file may repeat a chunk
	for _, m := range file {
		key := keyOf(m.ID)
		if !counted[key] && !own[key] {
			own[key] = true
			bytes += int64(m.Size - p.stored[m.ID])
		}
	}
	return bytes
}

// eachFile is [missing.Each] for the files of g.
func (p *planner) eachFile(g group, visit func(missing.File) (more bool, err error)) error {
	return missing.Each(p.store, func(file missing.File) (bool, error) {
		p.plan.effort += len(file)
		if file.IsLarge() != g.isLarge {
			return true, nil
		}
		return visit(file)
	})
}

// contentKind says what a commit with chunks is to readers.
type contentKind int

const (
	unlisted    contentKind = iota // the pack of a git push, or a commit that a ban has revoked
	currentFile                    // also a version in a conflict
	oldRevision                    // of a file that was replaced or deleted
)

// classifyEffort is how many missing chunks can be read in the time of one call of classify.
const classifyEffort = 5

// classify returns the kind of the commit with the serial number arrival.
func (p *planner) classify(arrival uint64) (contentKind, error) {
	p.plan.effort += classifyEffort
	found, _, err := p.store.Arrivals(arrival-1, 1)
	if err != nil || len(found) == 0 || found[0].Number != arrival {
		return unlisted, err
	}
	heads, err := p.store.Heads(found[0].Path)
	if slices.ContainsFunc(heads, func(h storage.Head) bool { return h.Arrival == arrival }) {
		return currentFile, err
	}
	return oldRevision, err
}

// chunkSet holds chunks by the first bytes of their hashes, because a small node may lack a million of them. A
// collision would only make a sum of sizes too low.
type chunkSet map[uint64]bool

func keyOf(id storage.ChunkID) uint64 { return binary.BigEndian.Uint64(id[:]) }

func (s chunkSet) add(chunks []storage.MissingChunk) {
	for _, m := range chunks {
		s[keyOf(m.ID)] = true
	}
}
