package carry

import (
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/erwik/erwik/operate/carry/envelope"
	"github.com/erwik/erwik/storage"
)

// This file deals with writers whose admission is not here.

// attestedState names the stored list of attested strangers. The next state of this node may replace the only one that
// attests them, and a small stick needs several trips to reach their admission.
const attestedState = "carry/attested"

func loadAttested(store *storage.Store) []storage.NodeID {
	all, _ := readStored[[]storage.NodeID](store, attestedState) // without it, the report asks for --all
	return slices.DeleteFunc(all, store.Accepts)
}

// noteStranger takes the state of a writer, and those that it passes on. It ignores members.
func (v *visit) noteStranger(s *state, relayed [][]byte) error {
	if v.cfg.Store.IsMember(s.Node) {
		return nil
	}
	v.strangers[s.Node] = s
	if slices.Contains(v.attested, s.Node) || len(v.attested) >= envelope.MaxRecipients || !v.isAttested(s.Node, relayed) {
		return nil
	}
	v.attested = append(v.attested, s.Node)
	return putStored(v.cfg.Store, attestedState, v.attested)
}

// isAttested reports whether a member has signed that it holds commits of a stranger. Then this node only lacks the
// admission, as after the restore of an older backup. The former keys of a copied wiki have commits too, and no rights.
func (v *visit) isAttested(stranger storage.NodeID, relayed [][]byte) bool {
	vouched, err := v.cfg.Store.Vouched()
	if err != nil || slices.Contains(vouched.Nodes, stranger) {
		return false
	}
	for _, s := range v.statesOfMembers(relayed) {
		for log := range s.Vector {
			if log.Node == stranger {
				return true
			}
		}
	}
	return false
}

func (v *visit) warnOfStrangers() {
	for _, node := range slices.SortedFunc(maps.Keys(v.strangers), storage.NodeID.Compare) {
		if v.refused[node] || v.cfg.Store.IsMember(node) {
			continue
		}
		advice := "If it has just joined by a stick, go to the node that invited it first. Otherwise run erwik carry --all there"
		if len(v.cfg.Store.Banned()) > 0 {
			advice += ". If a banned node has invited it, invite it again with erwik carry --invite; it keeps its pages"
		}
		if slices.Contains(v.attested, node) {
			advice = "Take this stick there and back"
		}
		v.warn("%q, with the ID %s…, wrote to the stick, and its admission has not arrived here. %s", v.nameOf(node), node.Short(), advice)
	}
}

// isStranded reports whether a node is out only because a ban has revoked its admission.
func (v *visit) isStranded(node storage.NodeID) bool {
	store := v.cfg.Store
	return store.Accepts(node) && !store.IsMember(node) && !store.IsBanned(node)
}

// warnOfBroughtMembers names the members that have come in with a node which this visit has admitted.
func (v *visit) warnOfBroughtMembers(since time.Time) {
	brought, _ := storage.BroughtAlong(v.cfg.Store, since) // doctor reports the error
	for _, newcomer := range slices.SortedFunc(maps.Keys(brought), storage.NodeID.Compare) {
		v.warn("%s has joined with a history, and brings these members along, which get all pages: %s. To shut one out: erwik network ban NODE",
			v.nameOf(newcomer), strings.Join(v.namesOf(brought[newcomer]), ", "))
	}
}
