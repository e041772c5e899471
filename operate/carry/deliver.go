package carry

import (
	"cmp"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"slices"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/operate/carry/medium"
	"github.com/erwik/erwik/storage"
)

const (
	// frameSize is that of the commits that are compressed together.
	frameSize = 256 << 10
	// A delivery of up to fewCommits has no deltas of texts below smallText. They would save little, and a receiver that
	// has just erased the base could not ask again.
	fewCommits = 1000
	smallText  = 32 << 10
)

// delivery writes the files of a plan.
type delivery struct {
	*visit
	*plan
	out       *writer
	frameSize int64
	files     map[storage.Hash]attachment // among the commits
	wanted    map[storage.ChunkID]int64   // the sizes of the chunks that any receiver is known to lack
	absent    map[storage.ChunkID]bool    // further such chunks, which are missing at this node

	// What is on the stick so far:
	frames        map[[sha256.Size]byte]int // with the number of commits in each
	hasAllCommits bool
	contents      map[storage.Hash]bool
	chunks        map[storage.ChunkID]bool
}

// deliver leaves the most important first, because the stick may be too small.
func (v *visit) deliver(p *plan) error {
	old := v.sortOut(p)
	if err := v.stick.remove(old.useless...); err != nil {
		return err
	}
	limit := cmp.Or(v.request.Max, math.MaxInt64)
	out := &writer{stick: v.stick, key: v.cfg.Store.Key(), header: p.header, limit: limit, spare: old.chunks, passing: old.passing}
	d := &delivery{
		visit: v, plan: p, out: out, frameSize: min(frameSize, limit/8), files: map[storage.Hash]attachment{}, wanted: map[storage.ChunkID]int64{},
		frames: map[[sha256.Size]byte]int{}, contents: map[storage.Hash]bool{}, chunks: map[storage.ChunkID]bool{},
		absent: map[storage.ChunkID]bool{},
	}
	if err := d.writeStates(old.states); err != nil {
		return err
	}
	err := runAll(d.writeRules, d.serveAll)
	d.count()
	d.warnOfMissingFiles()
	switch {
	case isOutOfRoom(err) && d.bringsRules() && !d.hasAllCommits:
		v.warn("%v, so %s will not admit this node: %s", err, v.joining.SponsorName, needsWholeWiki)
	case isOutOfRoom(err) && v.report.Went == api.CarryAmount{}:
		v.warn("%v before any commit or file has fitted; the next trip needs more room", err)
	case isOutOfRoom(err):
		v.warn("%v, so the rest goes with later trips", err)
	case err != nil:
		return err
	}
	if err := v.stick.remove(out.spare...); err != nil {
		return err
	}
	return v.stick.medium.Sync()
}

// count fills in the report. A commit that is in the shares of two sites counts twice.
func (d *delivery) count() {
	r := &d.report
	r.Bytes = d.out.written
	for _, commits := range d.frames {
		r.Went.Commits += uint64(commits)
	}
	r.Went.Commits = min(r.Went.Commits, d.all.commits)
	r.Left.Commits = d.all.commits - r.Went.Commits
	for id, size := range d.wanted {
		if d.chunks[id] {
			r.Went.FileBytes += size
		} else {
			r.Left.FileBytes += size
		}
	}
}

// writeStates passes on that of the last writer first, so that a second visit before the trip still knows who that was.
func (d *delivery) writeStates(old []*file) error {
	outsiders := slices.Compact(slices.SortedFunc(slices.Values(d.outsiders), storage.NodeID.Compare))
	outsiders = slices.DeleteFunc(outsiders, func(node storage.NodeID) bool { return slices.Contains(d.To, node) })
	readers := slices.Concat(d.To, outsiders)
	others := slices.DeleteFunc(d.states.ofOthers(d.cfg.Store), func(s *state) bool { return !slices.Contains(readers, s.Node) })
	others = withFirst(others, func(s *state) bool { return s.Node == d.lastWriter })
	body, err := packStates(append([]*state{d.own}, others...))
	if err != nil {
		return err
	}
	err = d.out.write(kindStates, nil, body, outsiders...)
	if errors.Is(err, medium.ErrFull) && len(old) > 0 {
		if err := d.stick.remove(old...); err != nil {
			return err
		}
		return d.writeStates(nil)
	}
	if isOutOfRoom(err) {
		return fmt.Errorf("%w, and not even the state of this node fits. Make room, or delete the folder erwik-carry, which costs only time", err)
	}
	if err != nil {
		return err
	}
	return d.stick.remove(old...)
}

func (d *delivery) writeRules() error {
	if d.all.commits == 0 {
		return nil
	}
	body, err := d.cfg.Rules.Export(d.all.held())
	if err != nil || body == nil {
		return err
	}
	d.out.header.HasRules = true
	return d.out.write(kindRules, nil, body)
}

func (d *delivery) writeCommits(n need, room *share) error {
	if d.hasAllCommits {
		return nil
	}
	parts := d.out.parts(kindCommits, func(i item) { d.frames[sha256.Sum256(i.data)] = i.commits })
	erasedAlike := !slices.ContainsFunc(d.receivers, func(s *state) bool { return s.Erased != d.Erased })
	var failed error
	prepare := func(r storage.Record) (storage.Record, bool) {
		r, err := d.cfg.Store.WithoutErased(r)
		failed = cmp.Or(failed, err)
		d.noteFile(r)
		return r, erasedAlike && (n.commits > fewCommits || len(r.Content) >= smallText)
	}
	done := 0
	spans := slices.DeleteFunc(slices.Clone(n.spans), func(s storage.Span) bool { return s.After == s.UpTo })
	err := d.cfg.Mesh.WriteFrames(spans, int(d.frameSize), prepare, func(frame []byte, commits int) error {
		if failed != nil {
			return failed
		}
		done += commits
		d.progress(api.CarryProgress{Stage: "writing commits", Done: done, Total: int(n.commits)})
		if d.frames[sha256.Sum256(frame)] > 0 {
			return nil
		}
		if !room.take(int64(len(frame))) {
			return cmp.Or(parts.flush(), errShareUsed)
		}
		return parts.add(item{data: frame, commits: commits})
	})
	if err != nil {
		return err
	}
	if err := parts.flush(); err != nil {
		return err
	}
	if n.commits == d.all.commits && d.bringsRules() {
		if err := d.out.endCommits(); err != nil {
			return err
		}
	}
	d.hasAllCommits = n.commits == d.all.commits
	return nil
}

// writeContents answers receivers that have stubs which no valid erasure explains.
func (d *delivery) writeContents(n need, room *share) error {
	contents, size := map[storage.Hash][]byte{}, 0
	for _, commit := range n.stubs {
		if size > partSize/2 || d.contents[commit] || d.cfg.Store.Erased().Has(commit) {
			continue
		}
		content, err := d.cfg.Store.Content(commit)
		if err == nil && room.take(int64(len(content))) {
			contents[commit] = content
			size += len(content)
		}
	}
	if len(contents) == 0 {
		return nil
	}
	body, err := json.Marshal(contents)
	if err != nil {
		return err
	}
	if err := d.out.write(kindContents, nil, body); err != nil {
		return err
	}
	for commit := range contents {
		d.contents[commit] = true
	}
	return nil
}
