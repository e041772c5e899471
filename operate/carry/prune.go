package carry

import (
	"errors"
	"fmt"
	"slices"

	"github.com/erwik/erwik/internal/lib/words"
	"github.com/erwik/erwik/operate/carry/envelope"
	"github.com/erwik/erwik/operate/carry/medium"
	"github.com/erwik/erwik/storage"
)

// leftovers are the files that a visit has found, and may remove. All others stay.
type leftovers struct {
	useless []*file
	states  []*file // useless once the new state is written
	chunks  []*file // some may serve again, which saves writing gigabytes
	passing []*file // deliveries for others, which give way to that of this node; their ends come first
}

func (v *visit) sortOut(p *plan) (l leftovers) {
	var unusable []*file
	for _, f := range v.stick.files {
		switch {
		case f.err != nil:
			unusable = append(unusable, f)
		case v.isStranded(f.writer) && (f.Kind == kindStates || f.Erased == p.Erased): // the operator may yet admit it
		case v.refused[f.writer], f.Kind != kindStates && f.Erased != p.Erased: // it may hold erased text
			l.useless = append(l.useless, f)
		case f.writer != v.self && v.mayServeOthers(f), v.servesOutdated(f):
			if f.Kind != kindStates && !slices.ContainsFunc(f.Invited, v.isOpen) {
				l.passing = append(l.passing, f)
			}
		case f.Kind == kindStates:
			l.states = append(l.states, f)
		case f.Kind == kindChunks && slices.Equal(f.readers(), p.readers()):
			l.chunks = append(l.chunks, f)
		default:
			l.useless = append(l.useless, f)
		}
	}
	slices.Reverse(l.passing)
	l.useless = append(l.useless, v.sortOutUnusable(unusable)...)
	v.warnOfStrangers()
	return l
}

// readers returns the keys to which a file is encrypted.
func (h *header) readers() []storage.NodeID {
	keys := slices.Clone(h.To)
	for _, i := range h.Invited {
		keys = append(keys, i.Key)
	}
	return keys
}

// isOpen reports whether another node may still take an invitation.
func (v *visit) isOpen(i invitation) bool {
	return !i.isExpired() && (v.joining == nil || i.Key != v.joining.Code.publicKey())
}

// mayServeOthers reports whether this node cannot write again what a file holds, or not for all of its readers.
func (v *visit) mayServeOthers(f *file) bool {
	isUnknown := func(node storage.NodeID) bool { return !v.cfg.Store.Accepts(node) }
	needsThis := func(part *file) bool {
		return part.Kind == kindCommits && part.err == nil && !part.taken && part.writer == f.writer && part.Counter == f.Counter
	}
	return !f.taken || slices.ContainsFunc(f.To, isUnknown) || slices.ContainsFunc(f.Invited, v.isOpen) ||
		f.Kind == kindRules && slices.ContainsFunc(v.stick.files, needsThis)
}

// sortOutUnusable reports the files that do not open, and returns those that serve nobody.
func (v *visit) sortOutUnusable(files []*file) (useless []*file) {
	store := v.cfg.Store
	nodes := slices.Concat(store.Members(), store.FormerMembers())
	var foreign, unread []*file
	var excluding []storage.NodeID
	for _, f := range files {
		at := slices.IndexFunc(nodes, func(node storage.NodeID) bool { return medium.IsNamedBy(f.name, node) })
		switch {
		case at < 0 && f.writer.IsZero():
			foreign = append(foreign, f)
		case !f.isDamaged() && !errors.Is(f.err, envelope.ErrNotAddressed):
			unread = append(unread, f)
		case f.isDamaged() || nodes[at] == v.self || !store.IsMember(nodes[at]):
			useless = append(useless, f)
		default:
			excluding = append(excluding, nodes[at])
		}
	}
	if len(useless) > 0 {
		v.warn("removed %s from the stick. What is missing comes with the next round trip", words.Count(len(useless), "damaged file"))
	}
	if len(unread) > 0 {
		v.warn("could not read %s: %v", words.Count(len(unread), "file"), unread[0].err)
	}
	if len(foreign) > 0 {
		v.warn("left %s alone, from another wiki or a node that is not known here", words.Count(len(foreign), "file"))
	}
	v.reportExclusion(excluding)
	v.outsiders = append(v.outsiders, excluding...) // or two nodes that have forgotten each other would never meet again
	return useless
}

// reportExclusion tells of members whose files are not encrypted to this node. That is all that a banned node learns.
func (v *visit) reportExclusion(writers []storage.NodeID) {
	if len(writers) == 0 {
		return
	}
	text := fmt.Sprintf("%s wrote files that this node cannot open: it is banned, forgotten or not yet admitted there, or they are damaged",
		words.List(v.namesOf(writers)))
	if len(v.report.From) > 0 {
		v.warn("%s", text)
	} else {
		v.report.Refusals = append(v.report.Refusals, text)
	}
}
