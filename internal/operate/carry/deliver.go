package carry

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"slices"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/operate/carry/medium"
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
	out   *writer
	files map[storage.Hash]attachment // among the commits
}

// deliver leaves the most important first, because the stick may be too small.
func (v *visit) deliver(p *plan) error {
	old := v.sortOut(p)
	if err := v.stick.remove(old.useless...); err != nil {
		return err
	}
	out := &writer{stick: v.stick, key: v.cfg.Store.Key(), header: p.header, limit: cmp.Or(v.request.Max, math.MaxInt64), spare: old.chunks}
	d := &delivery{visit: v, plan: p, out: out, files: map[storage.Hash]attachment{}}
	if err := d.writeStates(old.states); err != nil {
		return err
	}
	err := runAll(d.writeRules, d.writeCommits, d.writeContents, d.writeChunks)
	switch {
	case errors.Is(err, medium.ErrFull), errors.Is(err, errLimit):
		v.warn("%v, so the rest goes with later trips", err)
	case err != nil:
		return err
	}
	v.report.Bytes = out.written
	v.report.Left.Commits = p.commits - v.report.Went.Commits
	if err := v.stick.remove(out.spare...); err != nil {
		return err
	}
	return v.stick.medium.Sync()
}

func (d *delivery) writeStates(old []*file) error {
	others := slices.DeleteFunc(d.states.ofOthers(d.cfg.Store), func(s *state) bool { return !slices.Contains(d.To, s.Node) })
	body, err := packStates(append([]*state{d.own}, others...))
	if err != nil {
		return err
	}
	err = d.out.write(kindStates, nil, body)
	if errors.Is(err, medium.ErrFull) && len(old) > 0 {
		if err := d.stick.remove(old...); err != nil {
			return err
		}
		return d.writeStates(nil)
	}
	if errors.Is(err, medium.ErrFull) || errors.Is(err, errLimit) {
		return fmt.Errorf("%w, and not even the state of this node fits", err)
	}
	if err != nil {
		return err
	}
	return d.stick.remove(old...)
}

func (d *delivery) writeRules() error {
	if d.commits == 0 {
		return nil
	}
	shared := map[storage.LogID]uint64{}
	for _, span := range d.spans {
		shared[span.Log] = span.After
	}
	body, err := d.cfg.Rules.Export(shared)
	if err != nil || body == nil {
		return err
	}
	d.out.header.HasRules = true
	return d.out.write(kindRules, nil, body)
}

func (d *delivery) writeCommits() error {
	parts := d.out.parts(kindCommits, func(i item) { d.report.Went.Commits += uint64(i.commits) })
	erasedAlike := !slices.ContainsFunc(d.receivers, func(s *state) bool { return s.Erased != d.Erased })
	var failed error
	prepare := func(r storage.Record) (storage.Record, bool) {
		r, err := d.cfg.Store.WithoutErased(r)
		failed = cmp.Or(failed, err)
		d.noteFile(r)
		return r, erasedAlike && (d.commits > fewCommits || len(r.Content) >= smallText)
	}
	done := 0
	spans := slices.DeleteFunc(slices.Clone(d.spans), func(s storage.Span) bool { return s.After == s.UpTo })
	err := d.cfg.Mesh.WriteFrames(spans, int(min(frameSize, d.out.limit/8)), prepare, func(frame []byte, commits int) error {
		if failed != nil {
			return failed
		}
		done += commits
		d.progress(api.CarryProgress{Stage: "writing commits", Done: done, Total: int(d.commits)})
		return parts.add(item{data: frame, commits: commits})
	})
	if err != nil {
		return err
	}
	return parts.flush()
}

// writeContents answers receivers that have stubs which no valid erasure explains.
func (d *delivery) writeContents() error {
	contents, size := map[storage.Hash][]byte{}, 0
	for _, s := range d.receivers {
		for _, commit := range s.Stubs {
			if size > partSize/2 || d.cfg.Store.Erased().Has(commit) {
				continue
			}
			if content, err := d.cfg.Store.Content(commit); err == nil {
				contents[commit] = content
				size += len(content)
			}
		}
	}
	if len(contents) == 0 {
		return nil
	}
	body, err := json.Marshal(contents)
	if err != nil {
		return err
	}
	return d.out.write(kindContents, nil, body)
}
