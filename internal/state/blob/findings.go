package blob

import (
	"fmt"
	"slices"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/words"
)

// trouble is a finding without the names of the pins that it is about.
type trouble struct{ level, text, do string }

const copyRemedy = "to copy it anyway, run  erwik kv get URI >FILE  on another node"

// Findings returns what the last round of Run has found.
func (s *Store) Findings() []api.Finding {
	var all []api.Finding
	if found := s.findings.Load(); found != nil {
		all = slices.Clone(*found)
	} else {
		all = append(all, finding(api.LevelNote, "they have not been checked yet", "wait a moment"))
	}
	if n := s.restored.Load(); n > 0 {
		all = append(all, finding(api.LevelNote, "damaged on this disk, and replaced since the start: "+words.Count(n, "blob"), "check the disk"))
	}
	return all
}

func finding(level, text, do string) api.Finding {
	return api.Finding{Level: level, About: "blobs", Text: text, Do: do}
}

// report publishes the findings.
func (k *keeper) report(pins []Pin, local map[ID]bool, failure error) {
	all := []api.Finding{}
	if failure != nil {
		all = append(all, finding(api.LevelAct, "objects and deployed services cannot be checked: "+failure.Error(), "check the disk"))
	}
	var away []string
	if len(pins) > 0 {
		away = k.cfg.Mesh.Away()
	}
	var order []trouble
	names, here := map[trouble][]string{}, 0
	for _, pin := range pins {
		if local[pin.ID] {
			here++
		}
		t := k.troubleOf(pin, local[pin.ID], away)
		if t == (trouble{}) {
			continue
		}
		if names[t] == nil {
			order = append(order, t)
		}
		names[t] = append(names[t], pin.Kind+" "+pin.Name)
	}
	for _, t := range order {
		slices.Sort(names[t])
		all = append(all, finding(t.level, t.text+": "+words.List(slices.Compact(names[t])), t.do))
	}
	if len(all) == 0 && len(pins) > 0 {
		all = append(all, finding(api.LevelOK, fmt.Sprintf("%d for objects and deployed services, %d of them on this node", len(pins), here), ""))
	}
	k.findings.Store(&all)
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
