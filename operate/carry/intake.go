package carry

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/diskspace"
	"github.com/erwik/erwik/internal/diskspace/missing"
	"github.com/erwik/erwik/operate/carry/envelope"
	"github.com/erwik/erwik/storage"
)

// maxPasses bounds how often the files are tried. One can wait for another: for earlier commits, or an admission.
const maxPasses = 8

// takeIn goes on after a failure, such as a full disk, because the edits of this node must still leave.
func (v *visit) takeIn() error {
	failure := v.takeLogs()
	if err := v.cfg.Erasures.Refresh(); err != nil { // a delivery could hold erased text
		return err
	}
	for _, step := range []func() error{v.cfg.Rules.Reload, v.takeStates, v.takeContents, v.takeChunks, v.shareStates, v.noteNews, v.finishJoin} {
		failure = cmp.Or(failure, step())
	}
	if failure != nil {
		v.report.Refusals = append(v.report.Refusals, fmt.Sprintf("not all was taken in: %v. The rest comes again with the next stick", failure))
	}
	return context.Cause(v.ctx)
}

func (v *visit) takeLogs() error {
	for range maxPasses {
		before := v.report.Came.Commits
		err := runAll(v.checkWriters, v.takeRules, v.takeCommits)
		if err != nil || v.report.Came.Commits == before {
			return err
		}
	}
	return nil
}

func runAll(steps ...func() error) error {
	for _, step := range steps {
		if err := step(); err != nil {
			return err
		}
	}
	return nil
}

// checkWriters admits newcomers, and refuses those who are banned. The stick of a member is read whatever its release.
func (v *visit) checkWriters() error {
	store := v.cfg.Store
	former := store.FormerMembers()
	for _, f := range v.stick.files {
		switch {
		case v.isStranded(f.writer):
			v.refuse(f.writer, v.nameOf(f.writer), "only a banned node has admitted it. If it is yours, run  erwik network unban "+
				f.writer.String()+"  and read the stick again")
		case slices.Contains(former, f.writer):
			v.refuse(f.writer, v.nameOf(f.writer), "it is banned")
		}
	}
	checked := map[storage.NodeID]bool{}
	for _, f := range slices.Backward(v.stick.untaken(kindStates)) {
		if v.refused[f.writer] || checked[f.writer] {
			continue
		}
		s, relayed := v.stick.readStates(f)
		if s == nil {
			continue
		}
		checked[s.Node] = true
		if err := v.noteStranger(s, relayed); err != nil {
			return err
		}
		if !store.IsMember(s.Node) && s.Proof != nil && s.Proof.Sponsor == v.self {
			if err := v.admit(s); err != nil {
				return err
			}
		}
	}
	return nil
}

// statesOfMembers verifies some states, and keeps their order.
func (v *visit) statesOfMembers(signed [][]byte) (all []*state) {
	for _, one := range signed {
		if s, err := parseState(one); err == nil && v.cfg.Store.IsMember(s.Node) {
			all = append(all, s)
		}
	}
	return all
}

func (v *visit) trusts(f *file) bool {
	return (v.cfg.Store.IsMember(f.writer) || slices.Contains(v.attested, f.writer)) && !v.refused[f.writer]
}

// trusted returns the untaken files of a kind that members have written.
func (v *visit) trusted(k kind) []*file {
	return slices.DeleteFunc(v.stick.untaken(k), func(f *file) bool { return !v.trusts(f) })
}

func (v *visit) takeRules() error {
	for _, f := range v.trusted(kindRules) {
		if body, ok := v.stick.body(f); ok {
			if err := v.cfg.Rules.Import(body); err != nil {
				return err
			}
			f.taken = true
		}
	}
	return nil
}

// lacksRules reports whether a part might bring pages without the rules that have closed them.
func (v *visit) lacksRules(part *file) bool {
	return part.HasRules && !slices.ContainsFunc(v.stick.files, func(f *file) bool {
		return f.Kind == kindRules && f.err == nil && f.writer == part.writer && f.Counter == part.Counter
	})
}

// takeCommits also reads the parts of strangers, which may hold their own admission. The store verifies each commit.
func (v *visit) takeCommits() error {
	parts := v.stick.untaken(kindCommits)
	for i, f := range parts {
		v.progress(api.CarryProgress{Stage: "reading commits", Done: i, Total: len(parts)})
		if v.refused[f.writer] || v.lacksRules(f) {
			continue
		}
		frames, ok := parseBody(v.stick, f, parseItems)
		if !ok {
			continue
		}
		stored, left, err := v.cfg.Mesh.ReadFrames(v.ctx, frames, v.trusts(f))
		v.report.Came.Commits += uint64(stored)
		if err != nil {
			return err
		}
		f.taken = left == 0
	}
	return nil
}

// takeStates follows the commits, which say who is a member.
func (v *visit) takeStates() (failure error) {
	store := v.cfg.Store
	var writers []storage.NodeID
	for _, f := range v.trusted(kindStates) {
		own, relayed := v.stick.readStates(f)
		if own == nil {
			continue
		}
		all := v.statesOfMembers(append(relayed, own.signed))
		for _, s := range all {
			v.warnOfTwin(s)
			failure = cmp.Or(failure, v.states.keep(store, s))
		}
		f.taken = store.IsMember(f.writer)
		if f.writer == v.self {
			v.lastWriter = cmp.Or(v.lastWriter, all[0].Node) // see writeStates
			continue
		}
		writers = append(writers, f.writer)
		v.noteWriter(own, all)
	}
	v.report.From = v.namesOf(writers)
	return failure
}

// noteWriter takes the state with which another node has written the stick, and those that it has passed on.
func (v *visit) noteWriter(writer *state, relayed []*state) {
	v.lastWriter = writer.Node
	// A stranger must learn what this node lacks. A writer that has lost count must learn its last counter, or
	// its states would never end a removal.
	if known := v.states[writer.Node]; known == nil || known.Counter > writer.Counter {
		v.outsiders = append(v.outsiders, writer.Node)
		return
	}
	for _, s := range relayed {
		if s.Node == v.self {
			v.answered[writer.Node] = s.Written
		}
	}
}

// warnOfTwin notices a state with this node's key that it has not written.
func (v *visit) warnOfTwin(s *state) {
	if last := v.states[v.self]; s.Node == v.self && (last == nil || last.Counter < s.Counter) {
		v.warn("the stick has a later state of this node than it has written. After a restore, that is right once. Otherwise a copy " +
			"of its data directory is in use, and both miss edits: carry the copy's edits off on a stick of its own, and invite a new node for it")
	}
}

// shareStates tells the other parts of the node. It comes last, because the mesh then ends the pulls that are outrun.
func (v *visit) shareStates() error {
	others := v.states.ofOthers(v.cfg.Store)
	err := v.cfg.Mesh.NoteCarried(api.Map(others, func(s *state) api.CarriedState { return s.CarriedState }))
	for _, s := range others {
		err = errors.Join(err, v.cfg.Erasures.NoteCompletion(s.Completion))
	}
	return err
}

func (v *visit) takeContents() error {
	for _, f := range v.trusted(kindContents) {
		contents, ok := parseBody(v.stick, f, parseContents)
		if !ok {
			continue
		}
		err := v.cfg.Store.Refill(contents)
		if err != nil && !errors.Is(err, storage.ErrInvalid) {
			return err
		}
		f.taken = true
	}
	return nil
}

var errNoRoom = errors.New("this node has no room for further files")

func (v *visit) takeChunks() error {
	parts := v.trusted(kindChunks)
	need, err := v.missingBytes(parts)
	if err != nil {
		return err
	}
	for i, f := range parts {
		v.progress(api.CarryProgress{Stage: "reading files", Done: i, Total: len(parts)})
		if !v.hasAll(f.Chunks) {
			err := v.takeChunksOf(f, need-v.report.Came.FileBytes)
			if errors.Is(err, errNoRoom) {
				v.warn("%v; they stay on the stick", err)
				return nil
			}
			if err != nil {
				return err
			}
		}
		f.taken = v.hasAll(f.Chunks)
	}
	return nil
}

func (v *visit) hasAll(chunks chunkList) bool {
	return !slices.ContainsFunc(chunks, func(id storage.ChunkID) bool { return !v.cfg.Store.HasChunk(id) })
}

// missingBytes adds up the chunks in parts that are missing at this node.
func (v *visit) missingBytes(parts []*file) (bytes int64, err error) {
	offered := map[storage.ChunkID]bool{}
	for _, f := range parts {
		for _, id := range f.Chunks {
			offered[id] = true
		}
	}
	err = missing.Each(v.cfg.Store, func(file missing.File) (bool, error) {
		for _, m := range file {
			if offered[m.ID] {
				delete(offered, m.ID)
				bytes += int64(m.Size)
			}
		}
		return len(offered) > 0, nil
	})
	return bytes, err
}

// takeChunksOf stores the chunks of one part. need is the bytes that the whole stick has yet to bring.
func (v *visit) takeChunksOf(f *file, need int64) error {
	items, ok := parseBody(v.stick, f, parseItems)
	if !ok {
		return nil
	}
	if len(items) != len(f.Chunks) {
		f.err = envelope.ErrDamaged
		return nil
	}
	disk := v.cfg.Store.Disk()
	spare, allFit := diskspace.Spare(disk), diskspace.Fits(disk, need)
	for i, id := range f.Chunks {
		if !allFit && int64(len(items[i])) > spare {
			return errNoRoom
		}
		stored, err := v.cfg.Store.PutMissingChunk(v.ctx, id, items[i])
		switch {
		case errors.Is(err, storage.ErrInvalid):
			f.err = envelope.ErrDamaged
		case err != nil:
			return err
		case stored:
			spare -= int64(len(items[i]))
			v.report.Came.FileBytes += int64(len(items[i]))
		}
	}
	return nil
}
