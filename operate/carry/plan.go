package carry

import (
	"errors"
	"slices"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/diskspace/missing"
	"github.com/erwik/erwik/internal/lib/words"
	"github.com/erwik/erwik/operate/carry/medium"
	"github.com/erwik/erwik/storage"
)

// plan is what a visit leaves on the stick.
type plan struct {
	header    // what all of its files have in common
	own       *state
	receivers []*state
	all       need   // of all of them together
	each      []need // of each, in the order in which a small stick serves them
}

// need is what some receivers lack.
type need struct {
	spans   []storage.Span // one for each log
	commits uint64         // in the spans
	chunks  chunkList      // of files whose commits they have
	stubs   []storage.Hash
}

func (v *visit) makePlan() (p *plan, err error) {
	p = &plan{header: header{Erased: erasedDigest(v.cfg.Store)}}
	if p.To, err = v.recipients(); err != nil {
		return nil, err
	}
	if p.Invited, err = v.invitations(); err != nil {
		return nil, err
	}
	if len(p.To)+len(p.Invited) == 1 && len(v.refused)+len(v.outdated) == 0 && !slices.ContainsFunc(v.stick.files, v.isOfThisWiki) {
		return nil, errors.New("this node has no other member to carry for. Invite one with --invite. " +
			"To join the wiki of a stick, start a new node with: erwik serve --join-carried FOLDER")
	}
	if p.own, err = v.newState(p); err != nil {
		return nil, err
	}
	p.Counter = p.own.Counter
	// A second visit before the trip must not undo the --all of the first.
	p.All = v.request.All || slices.ContainsFunc(v.stick.files, func(f *file) bool { return f.writer == v.self && f.Kind == kindStates && f.All })
	p.receivers = v.findReceivers(p)
	unknown := v.unknown(p)
	v.report.Lacks = v.lacks(p)

	addressed := api.Map(p.receivers, func(s *state) storage.NodeID { return s.Node })
	whole := p.All || len(p.Invited) > 0 || len(p.receivers) == 0 && len(p.To) > 1
	if whole {
		addressed = append(addressed, unknown...)
	} else if len(unknown) > 0 {
		v.warn("no stick has come from %s yet. If this one goes there, add --all", words.List(v.namesOf(unknown)))
	}
	v.report.For = v.namesOf(addressed)
	if len(p.Invited) > 0 {
		v.report.For = append(v.report.For, words.Count(len(p.Invited), "invited node"))
	}
	return p, v.findNeeds(p, whole)
}

// isOfThisWiki also knows the files of a member that has forgotten this node.
func (v *visit) isOfThisWiki(f *file) bool {
	isWriter := func(node storage.NodeID) bool { return medium.IsNamedBy(f.name, node) }
	return !f.writer.IsZero() || slices.ContainsFunc(v.cfg.Store.Members(), isWriter)
}

func (v *visit) newState(p *plan) (s *state, err error) {
	store := v.cfg.Store
	s = &state{Erased: p.Erased}
	if s.CarriedState, err = v.cfg.Mesh.CarriedState(); err != nil {
		return nil, err
	}
	s.Written = v.cfg.Now().UTC()
	s.Counter = uint64(max(1, s.Written.UnixMilli())) // the clock helps after a restore
	if last := v.states[v.self]; last != nil {
		s.Counter = max(s.Counter, last.Counter+1)
	}
	chunks, err := missing.SmallFirst(store, maxMissing)
	if err != nil {
		return nil, err
	}
	s.Missing = api.Map(chunks, func(m storage.MissingChunk) storage.ChunkID { return m.ID })
	s.Completion = v.cfg.Erasures.Completion()
	s.Stubs = v.cfg.Erasures.Unexplained()
	s.Stubs = s.Stubs[:min(len(s.Stubs), maxStubs)]
	if v.joining != nil {
		s.Proof, s.Brings = v.joining.Code.prove(v.self, v.joining.Sponsor), v.joining.Greeting
	}
	if len(p.Invited) > 0 { // after the vector, so that it names all rules among those commits
		if s.Greeting, err = v.cfg.Greeter.Greeting(v.ctx); err != nil {
			return nil, err
		}
	}
	if err := s.sign(store.Key()); err != nil {
		return nil, err
	}
	if err := v.states.keep(store, s); err != nil { // the stick brings it back
		v.warn("the state of this node goes on the stick, but was not stored here: %v", err)
	}
	return s, nil
}

// findReceivers returns the newest state of each other site. Without one, the stick must be for a node that also has a
// fast link to this one.
func (v *visit) findReceivers(p *plan) []*state {
	var far, near []*state
	for _, s := range v.states.ofOthers(v.cfg.Store) {
		switch {
		case !slices.Contains(p.To, s.Node):
		case p.own.isNear(s.Node):
			near = append(near, s)
		case !isServed(s.Node, far):
			far = append(far, s)
		}
	}
	if len(far) == 0 {
		return near
	}
	return far
}

// isServed reports whether a delivery to the nodes of some states reaches a node.
func isServed(node storage.NodeID, receivers []*state) bool {
	return slices.ContainsFunc(receivers, func(s *state) bool { return s.Node == node || s.isNear(node) })
}

// unknown returns the members of which this node knows neither what they have, nor that a network leads to them.
// Before any stick has come, that is all others.
func (v *visit) unknown(p *plan) []storage.NodeID {
	known := map[storage.NodeID]bool{v.self: true}
	for _, s := range p.receivers {
		for _, m := range slices.Concat(s.Members, p.own.Members) {
			known[m.Node] = true
		}
	}
	return slices.DeleteFunc(slices.Clone(p.To), func(node storage.NodeID) bool { return known[node] })
}

func (v *visit) lacks(p *plan) api.CarryAmount {
	lacking := map[storage.LogID]uint64{}
	for _, s := range p.receivers {
		for log, theirs := range s.Vector {
			if ours := v.cfg.Store.Position(log); !ours.Closed && theirs.Sequence > ours.Sequence {
				lacking[log] = max(lacking[log], theirs.Sequence-ours.Sequence)
			}
		}
	}
	amount := api.CarryAmount{FileBytes: p.own.MissingBytes}
	for _, commits := range lacking {
		amount.Commits += commits
	}
	return amount
}

func (v *visit) findNeeds(p *plan, whole bool) (err error) {
	receivers := withFirst(p.receivers, func(s *state) bool { return s.Node == v.lastWriter || s.isNear(v.lastWriter) })
	if whole {
		receivers = slices.Insert(receivers, 0, &state{}) // one that has nothing
	}
	for _, s := range receivers {
		one, err := v.needOf(p.own, s)
		if err != nil {
			return err
		}
		if one.commits > 0 || len(one.chunks)+len(one.stubs) > 0 {
			p.each = append(p.each, one)
		}
	}
	p.all, err = v.needOf(p.own, receivers...)
	return err
}

// withFirst returns a copy in which the first match is moved to the front.
func withFirst(all []*state, matches func(*state) bool) []*state {
	at := slices.IndexFunc(all, matches)
	if at < 0 {
		return slices.Clone(all)
	}
	return slices.Concat(all[at:at+1], all[:at], all[at+1:])
}

func (v *visit) needOf(own *state, receivers ...*state) (n need, err error) {
	for log, ours := range own.Vector {
		span := storage.Span{Log: log, After: ours.Sequence, UpTo: ours.Sequence}
		for _, s := range receivers {
			shared, err := v.shared(log, s.Vector[log], ours)
			if err != nil {
				return need{}, err
			}
			span.After = min(span.After, shared)
		}
		n.spans = append(n.spans, span)
		n.commits += span.UpTo - span.After
	}
	for _, s := range receivers {
		n.chunks = append(n.chunks, s.Missing...)
		n.stubs = append(n.stubs, s.Stubs...)
	}
	return n, nil
}

// held returns the version vector that the receivers have in common with this node.
func (n need) held() map[storage.LogID]uint64 {
	vector := map[storage.LogID]uint64{}
	for _, span := range n.spans {
		vector[span.Log] = span.After
	}
	return vector
}

// shared returns up to where a receiver has a log. Nobody can be asked where a log has forked, so it then goes whole.
func (v *visit) shared(log storage.LogID, theirs, ours api.CarriedPosition) (uint64, error) {
	if theirs.Sequence == 0 || theirs.Sequence > ours.Sequence || theirs == ours {
		return theirs.Sequence, nil
	}
	tip, err := v.cfg.Store.TipAt(storage.LogPlace{Log: log, Sequence: theirs.Sequence})
	if err != nil || tip != theirs.Tip {
		return 0, err
	}
	return theirs.Sequence, nil
}
