package blob

import (
	"fmt"
	"slices"
	"strings"
	"sync"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/words"
)

// trouble is a finding without the names of the pins that it is about.
type trouble struct{ level, text, do string }

const copyRemedy = "to copy it anyway, run  erwik kv get URI >FILE  on another node"

// verdict is what the repair has found about a pinned blob.
type verdict struct {
	pins     []Pin
	local    bool
	copies   Copies
	troubles []trouble // of each pin; nil if none has any
}

// verdicts is safe for concurrent use.
type verdicts struct {
	mu         sync.Mutex
	checked    bool
	failure    error
	byID       map[ID]verdict
	troubled   map[ID]bool
	pins, here int
	byCopies   [OnlyHere + 1]int // counts the pins
}

// set forgets a blob without pins. The caller holds mu.
func (all *verdicts) set(id ID, v verdict) {
	if all.byID == nil {
		all.byID, all.troubled = map[ID]verdict{}, map[ID]bool{}
	}
	all.count(all.byID[id], -1)
	all.count(v, 1)
	all.byID[id], all.troubled[id] = v, true
	if len(v.pins) == 0 {
		delete(all.byID, id)
	}
	if v.troubles == nil {
		delete(all.troubled, id)
	}
}

func (all *verdicts) count(v verdict, sign int) {
	all.pins += sign * len(v.pins)
	all.byCopies[v.copies] += sign * len(v.pins)
	if v.local {
		all.here += sign * len(v.pins)
	}
}

func (all *verdicts) findings() (found []api.Finding) {
	all.mu.Lock()
	defer all.mu.Unlock()
	if !all.checked {
		return append(found, finding(api.LevelNote, "they have not been checked yet", "wait a moment"))
	}
	if all.failure != nil {
		text := "objects and deployed services cannot be checked: " + all.failure.Error()
		return append(found, finding(api.LevelAct, text, "check the disk"))
	}
	names := map[trouble][]string{}
	for id := range all.troubled {
		v := all.byID[id]
		for i, t := range v.troubles {
			names[t] = append(names[t], v.pins[i].Kind+" "+v.pins[i].Name)
		}
	}
	delete(names, trouble{})
	for t, names := range names {
		slices.Sort(names)
		found = append(found, finding(t.level, t.text+": "+words.List(slices.Compact(names)), t.do))
	}
	slices.SortFunc(found, func(a, b api.Finding) int { return strings.Compare(a.Text, b.Text) })
	if len(found) == 0 && all.pins > 0 {
		text := fmt.Sprintf("%d for objects and deployed services, %d of them on this node", all.pins, all.here)
		found = append(found, finding(api.LevelOK, text, ""))
	}
	return found
}

// Findings returns what Run has found.
func (s *Store) Findings() []api.Finding {
	all := s.verdicts.findings()
	if n := s.restored.Load(); n > 0 {
		all = append(all, finding(api.LevelNote, "damaged on this disk, and replaced since the start: "+words.Count(n, "blob"), "check the disk"))
	}
	if in, out := s.farIn.Load(), s.farOut.Load(); in+out > 0 {
		text := fmt.Sprintf("being fetched over a slow line: %d by this node, %d from it", in, out)
		all = append(all, finding(api.LevelOK, text, ""))
	}
	return all
}

func finding(level, text, do string) api.Finding {
	return api.Finding{Level: level, About: "blobs", Text: text, Do: do}
}

// report publishes the verdicts on the open blobs.
func (k *keeper) report(failure error) {
	fresh := make(map[ID]verdict, len(k.open))
	for id, b := range k.open {
		v := verdict{pins: b.pins, local: b.local, copies: k.copiesElsewhere(id, b.local)}
		troubles := api.Map(b.pins, func(pin Pin) trouble { return k.troubleOf(pin, b.local, k.away) })
		if slices.ContainsFunc(troubles, func(t trouble) bool { return t != trouble{} }) {
			v.troubles = troubles
		}
		fresh[id] = v
	}
	k.verdicts.mu.Lock()
	k.verdicts.checked, k.verdicts.failure = true, failure
	for id, v := range fresh {
		k.verdicts.set(id, v)
	}
	copies := k.verdicts.worst()
	k.verdicts.mu.Unlock()
	if copies != k.told && k.cfg.Tell != nil {
		k.cfg.Tell(copies)
	}
	k.told = copies
}

func (all *verdicts) forget(id ID) {
	all.mu.Lock()
	defer all.mu.Unlock()
	all.set(id, verdict{})
}

// troubleOf returns the zero value if a blob has enough copies, or is too new to judge.
func (k *keeper) troubleOf(pin Pin, local bool, away []string) trouble {
	holders, unasked := k.holdings.find(pin.ID, k.peers, k.pinnedAt[pin.ID])
	unknown := slices.Concat(away, api.Map(unasked, func(p Peer) string { return p.Name }))
	refused := k.refused[pin.ID].err
	switch {
	case len(holders) >= 2, len(holders) == 1 && local, local && len(k.peers)+len(away) == 0:
		return trouble{}
	case !local && len(holders) == 0 && len(unknown) == 0:
		return k.lost(pin)
	case !local && len(holders) == 0 && len(away) == 0 && k.isNew(pin.ID) && !slices.ContainsFunc(unasked, k.isHardToAsk):
		return trouble{}
	case !local && len(holders) == 0:
		return trouble{api.LevelNote, "not on this node, and perhaps on " + words.List(unknown) + ", which has not answered",
			"start that node, or ask again in a minute"}
	case !local && len(unknown) > 0:
		return trouble{}
	case !local:
		return trouble{api.LevelNote, "only on " + holders[0].Name, "run  erwik doctor  there"}
	case refused != nil:
		return trouble{api.LevelAct, "only on this node, because no near one takes a copy", "run  erwik doctor  on the other nodes, and look for full disks and full blob stores"}
	case len(nearOnes(k.peers)) > 0, pin.AnyPath && len(k.peers) > 0:
		return trouble{api.LevelNote, "only on this node, and being copied", "wait a moment"}
	case len(unknown) > 0:
		return trouble{api.LevelNote, "only on this node, unless " + words.List(unknown) + " has a copy", "start that node, or ask again in a minute"}
	}
	return trouble{api.LevelAct, "only on this node, because no fast path leads to another", copyRemedy}
}

func (k *keeper) lost(pin Pin) trouble {
	t := trouble{api.LevelAct, "lost, because no member has an intact copy", pin.Remedy}
	if pin.Spare {
		t.level = api.LevelNote
	}
	if k.isDamaged(pin.ID) {
		t.do += ". What is left of it is in " + k.cfg.DamagedDir
	}
	return t
}

func (k *keeper) isHardToAsk(peer Peer) bool {
	_, failed := k.holdings.asked(peer)
	return !peer.Near || !failed.IsZero()
}
