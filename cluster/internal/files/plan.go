package files

import (
	"encoding/binary"
	"slices"

	"github.com/erwik/erwik/internal/diskspace/missing"
	"github.com/erwik/erwik/storage"
)

// plan says which missing chunks a node fetches before anybody asks for them.
//
// Small files come before large ones, and get their room first. Each of the two groups is planned alike. If all of it
// fits, its current files come first, and then its old and deleted revisions. Otherwise the plan has only its current
// files, each whole or not at all: nothing is ever evicted, so an old revision would take the room of the next upload
// for good. Beyond that, the newest files come first.
//
// Files that no neighbor had at the last claim are a third group, and the last. They must not hold the room that
// backups have given up for others.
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

// rank is the place of a group in the plan.
type rank int

const (
	smallFiles rank = iota
	largeFiles
	absentFiles // of any size
	ranks
)

// group is the missing chunks of the files of one rank.
type group struct {
	rank   rank
	chunks chunkSet
	bytes  int64
}

// planner makes one plan: measure comes first, and then planFor.
type planner struct {
	store  *storage.Store
	stored map[storage.ChunkID]int // bytes of the chunks that are fetched in part
	absent chunkSet                // chunks that no neighbor had

	groups     [ranks]group
	smallBytes int64 // of small files, absent or not
	free       int64 // bytes
	plan       plan
}

// measure adds up the groups. A chunk that is in several counts in each.
func (p *planner) measure() error {
	for r := range ranks {
		p.groups[r] = group{rank: r, chunks: chunkSet{}}
	}
	return missing.Each(p.store, func(file missing.File) (bool, error) {
		g := &p.groups[p.rankOf(file)]
		bytes := p.bytesOf(file, g.chunks)
		g.bytes += bytes
		g.chunks.add(file)
		if !file.IsLarge() {
			p.smallBytes += bytes
		}
		p.plan.missing += bytes
		p.plan.effort += len(file)
		return true, nil
	})
}

func (p *planner) rankOf(file missing.File) rank {
	switch {
	case slices.ContainsFunc(file, func(m storage.MissingChunk) bool { return p.absent[keyOf(m.ID)] }):
		return absentFiles
	case file.IsLarge():
		return largeFiles
	}
	return smallFiles
}

// planFor returns the plan for free bytes of room.
func (p *planner) planFor(free int64) (plan, error) {
	p.free = max(free, 0)
	p.plan.needed = p.plan.missing
	p.plan.short = p.plan.missing > p.free
	p.plan.smallFit = p.smallBytes <= p.free
	allFit := true
	for _, g := range p.groups {
		allFit = allFit && g.bytes <= p.free
		if err := p.take(g, allFit); err != nil {
			return plan{}, err
		}
		if g.rank == smallFiles {
			p.plan.small = len(p.plan.chunks)
		}
	}
	p.plan.truncated = len(p.plan.chunks) >= maxListed
	return p.plan, nil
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
		kind, err := p.classify(file)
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
		kind, err := p.classify(file)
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
		if p.rankOf(file) != g.rank {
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

func (p *planner) classify(file missing.File) (contentKind, error) {
	p.plan.effort += classifyEffort
	path, isCurrent, err := file.Lookup(p.store)
	switch {
	case path == "":
		return unlisted, err
	case isCurrent:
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
