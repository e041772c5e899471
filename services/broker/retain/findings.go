package retain

import (
	"fmt"
	"maps"
	"os"
	"slices"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/words"
	"github.com/erwik/erwik/services/broker/journal"
)

// maxNamedGaps bounds the findings about one journal.
const maxNamedGaps = 10

// acceptedPrefix begins the names of the files by which the operator accepts a loss.
const acceptedPrefix = "lost."

func finding(level, text, do string) api.Finding {
	return api.Finding{Level: level, About: "kept messages", Text: text, Do: do}
}

// Findings reports what Maintain and Check have found.
func (s *Store) Findings() (all []api.Finding) {
	s.mu.Lock()
	for _, id := range slices.Sorted(maps.Keys(s.unreadable)) {
		if _, err := os.Stat(s.path(id, "")); err == nil {
			all = append(all, finding(api.LevelAct, fmt.Sprint("a journal cannot be opened: ", s.unreadable[id]),
				"check the disk. Replays use its copy, if another node has one. Then delete "+s.path(id, "")))
		}
	}
	copyFailure := s.copyFailure
	s.mu.Unlock()
	var messages uint64
	for _, h := range s.all() {
		messages += h.Stats().Entries
		all = append(all, s.findingsOf(h)...)
	}
	if copyFailure != nil {
		all = append(all, finding(api.LevelAct, fmt.Sprint("new ones are on this disk only: ", copyFailure),
			"run  erwik doctor  on that node"))
	}
	if len(all) == 0 && messages > 0 {
		all = append(all, finding(api.LevelOK, words.Count(messages, "message")+" on this node", ""))
	}
	return all
}

func (s *Store) findingsOf(h *held) (all []api.Finding) {
	of := fmt.Sprintf("%s, as published at %s", h.Pattern, s.cfg.Mesh.NameOf(h.Node))
	gaps := slices.DeleteFunc(h.Gaps(), func(g journal.Gap) bool {
		return g.Missing() == 0 || g.Bytes == 0 && h.Node != s.cfg.Self // a copy skips what had expired
	})
	unasked := s.unasked(h)
	r := &h.repairs
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.restored > 0 {
		text := fmt.Sprintf("%s: damage was repaired with %s from a copy", of, words.Count(r.restored, "message"))
		all = append(all, finding(api.LevelNote, text, "check the disk"))
	}
	if r.cutAt == h.Stats().Last+1 && len(gaps) == 0 && r.restored == 0 {
		all = append(all, finding(api.LevelNote, of+": the journal ended within a message at the last start",
			"after a crash, that message was never acknowledged. Otherwise check the disk"))
	}
	for _, gap := range gaps[:min(len(gaps), maxNamedGaps)] {
		text := fmt.Sprintf("%s: %s cannot be read", of, gap.Messages())
		accepted := s.path(h.ID, fmt.Sprint(acceptedPrefix, gap.First))
		_, notAccepted := os.Stat(accepted)
		switch {
		case notAccepted == nil:
			all = append(all, finding(api.LevelNote, text+"; the loss was accepted", ""))
		case r.failure != nil:
			all = append(all, finding(api.LevelAct, fmt.Sprintf("%s, and the repair fails: %v", text, r.failure), "check the disk"))
		case len(unasked) > 0:
			all = append(all, finding(api.LevelNote, text+"; a copy may be on "+words.List(unasked),
				"keep those nodes running with their brokers; this one asks them"))
		default:
			all = append(all, finding(api.LevelAct, text+", and no other node has a copy",
				"check the disk, and publish again what is missing. To accept the loss:  touch "+words.Quote(accepted)))
		}
	}
	return all
}

// unasked names the nodes that may have what a journal lacks.
func (s *Store) unasked(h *held) (names []string) {
	wanted := h.wanted()
	if len(wanted) == 0 {
		return nil
	}
	for _, node := range slices.Concat(s.cfg.Keepers(), s.cfg.Mesh.Peers()) {
		if node != s.cfg.Self && !h.repairs.lacks(node, wanted) {
			names = append(names, s.cfg.Mesh.NameOf(node))
		}
	}
	slices.Sort(names)
	return slices.Compact(names)
}
