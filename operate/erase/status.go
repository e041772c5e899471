package erase

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/words"
	"github.com/erwik/erwik/operate/erase/ledger"
	"github.com/erwik/erwik/operate/erase/selection"
	"github.com/erwik/erwik/storage"
)

// reviewTime is for how long doctor asks for the review of a late edit. The list of erasures always names it.
const reviewTime = 30 * 24 * time.Hour

// member is another node.
type member struct {
	id        storage.NodeID
	name      string
	reachable bool
	report    report
}

func (s *Service) members() (all []member) {
	peers := s.cfg.Mesh.Peers()
	reports := map[storage.NodeID]report{}
	for _, f := range s.reports.All() {
		reports[f.Owner] = f.Value
	}
	for _, id := range s.others() {
		all = append(all, member{id, s.cfg.Mesh.NameOf(id), slices.Contains(peers, id), reports[id]})
	}
	slices.SortFunc(all, func(a, b member) int { return strings.Compare(a.name, b.name) })
	return all
}

// describeAll returns the newest first.
func (s *Service) describeAll(erasures []*ledger.Erasure) (all []api.Erasure) {
	if len(erasures) == 0 {
		return nil
	}
	self, others := s.cfg.Mesh.NameOf(s.cfg.Store.Node()), s.members()
	for _, e := range slices.Backward(erasures) {
		d := s.describe(e)
		if !d.Revoked {
			d.Nodes = append(d.Nodes, s.here(e, self))
			d.Nodes = append(d.Nodes, api.Map(others, func(m member) api.ErasureNode { return s.at(e, m) })...)
			d.Done = !slices.ContainsFunc(d.Nodes, func(n api.ErasureNode) bool { return n.State != api.ErasureDone })
		}
		all = append(all, d)
	}
	return all
}

func (s *Service) describe(e *ledger.Erasure) api.Erasure {
	first := e.First()
	d := api.Erasure{
		ID: e.ID, Kind: first.Kind, Reason: first.Reason, By: first.Commit.Author.Name, Node: first.Commit.Committer.Name,
		Time: first.Commit.Committer.When(), Revoked: first.Commit.Revoked || e.Cancelled, Cancelled: e.Cancelled, Nodes: []api.ErasureNode{},
	}
	if len(e.Cancellations()) > 0 {
		d.UpheldBy = e.UpheldBy()
	}
	var late []storage.Hash
	counted := map[storage.Hash]bool{}
	for _, r := range e.Records {
		if r.Cancels && e.Cancelled {
			continue
		}
		for _, t := range r.Targets {
			if r.IsLate() && !r.Cancels && !counted[t.Commit] {
				late = append(late, t.Commit)
			}
			counted[t.Commit] = true
		}
	}
	d.Late, d.LateCopies = len(late), s.lateCopies(late)
	d.Commits, d.Review = len(counted), s.toReview(e, time.Time{})
	return d
}

// lateCopies lists commits by their paths. It withholds a name that readers no longer see anywhere.
func (s *Service) lateCopies(commits []storage.Hash) (items []api.ErasedItem) {
	byName := map[string][]storage.Hash{}
	for _, h := range commits {
		name := ""
		if c, err := s.cfg.Store.Commit(h); err == nil && c.Kind.Listed() && s.isShown(c.Path) {
			name = s.cfg.Wiki.NameOf(c.Path)
		}
		byName[name] = append(byName[name], h)
	}
	for _, name := range slices.Sorted(maps.Keys(byName)) {
		items = append(items, api.ErasedItem{Path: name, Revisions: byName[name]})
	}
	return items
}

func (s *Service) isShown(path string) bool {
	heads, err := s.cfg.Store.Heads(path)
	return err == nil && slices.ContainsFunc(heads, func(h storage.Head) bool { return !s.cfg.Store.Erased().Has(h.Hash) })
}

// toReview returns the late edits that were kept after a time, and have not been erased since.
func (s *Service) toReview(e *ledger.Erasure, after time.Time) (items []api.ErasedItem) {
	if e.First().Kind == api.EraseDeleted { // an old record may list the files that were restored meanwhile
		return nil
	}
	for _, r := range e.Valid() {
		for _, h := range r.Review {
			c, err := s.cfg.Store.Commit(h)
			isListed := slices.ContainsFunc(items, func(i api.ErasedItem) bool { return i.Revisions[0] == h })
			if err == nil && !c.Erased && !isListed && r.Commit.Committer.When().After(after) {
				items = append(items, api.ErasedItem{Path: s.cfg.Wiki.NameOf(c.Path), Revisions: []storage.Hash{h}, Current: selection.Kept})
			}
		}
	}
	return items
}

func (s *Service) here(e *ledger.Erasure, name string) api.ErasureNode {
	n := api.ErasureNode{Name: name, State: s.stateHere(e), Backups: s.olderBackups(e), Unsaved: s.unsavedOf(e)}
	if n.State == api.ErasureWorking {
		n.Problem, n.Mirrors = s.problem(), s.awaitedMirrors()
	}
	return n
}

func (s *Service) at(e *ledger.Erasure, m member) api.ErasureNode {
	older := min(max(m.report.Older[e.ID], 0), len(m.report.Backups))
	n := api.ErasureNode{Name: m.name, Backups: m.report.Backups[:older], Unsaved: m.report.Unsaved[e.ID]}
	switch open := m.report.Open[e.ID]; {
	case open == api.ErasureHeld:
		n.State = api.ErasureHeld
	case open == "" && s.hasDone(m.id, e):
		n.State = api.ErasureDone
	case m.reachable:
		n.State, n.Problem = api.ErasureWorking, m.report.Problem
		n.Mirrors = m.report.Mirrors
	default:
		n.State, n.Carried = api.ErasureUnknown, s.cfg.Mesh.IsCarried(m.id)
	}
	return n
}

// Findings names the nodes that are not done, and where erased content remains.
func (s *Service) Findings() (all []api.Finding) {
	erasures := s.cfg.Ledger.All()
	open := map[openWork][]string{}
	backups := map[string][]string{}
	for _, e := range s.describeAll(erasures) {
		for _, n := range e.Nodes {
			if n.State != api.ErasureDone {
				work := openWork{n.Name, n.State, n.Problem, words.List(n.Mirrors), n.Carried}
				open[work] = append(open[work], e.ID)
			}
			if len(n.Unsaved) > 0 {
				all = append(all, unsavedFinding(e, n))
			}
			if len(n.Backups) > len(backups[n.Name]) {
				backups[n.Name] = n.Backups
			}
		}
	}
	for work, ids := range open {
		all = append(all, work.finding(words.List(ids)))
	}
	for node, files := range backups {
		all = append(all, finding(api.LevelNote, "delete them once there is a newer one. That node writes and prunes backups only while its schedule is on",
			"these scheduled backups of %s are older than an erasure, and may have its content: %s", node, words.List(files)))
	}
	for _, e := range erasures {
		if items := s.toReview(e, time.Now().Add(-reviewTime)); len(items) > 0 {
			all = append(all, finding(api.LevelNote, ReviewAdvice(e.First().Kind),
				"these edits may have been made without knowing of the erasure %s, and may have its content: %s", e.ID, ListEdits(items)))
		}
	}
	slices.SortFunc(all, func(a, b api.Finding) int { return strings.Compare(a.Text, b.Text) })
	if len(open) == 0 && len(recordsOf(erasures...)) > 0 {
		all = append(all, finding(api.LevelOK, "", "all are done on all nodes"))
	}
	return append(all, s.refills.findings()...)
}

// ListEdits names the edits of [api.Erasure].Review.
func ListEdits(items []api.ErasedItem) string {
	return words.List(api.Map(items, func(item api.ErasedItem) string {
		return fmt.Sprintf("%s %.10s", cmp.Or(item.Path, "a comment"), item.Revisions[0])
	}))
}

// ReviewAdvice says what to do about those edits after an erasure of some kind.
func ReviewAdvice(kind string) string {
	if kind == api.EraseText {
		return "run  erwik erase text  again; if that finds nothing, they do not have it. Read them before you add --yes: they may be later work"
	}
	return "read them, and erase those that do"
}

// openWork is why a node is not done.
type openWork struct {
	node, state, problem, mirrors string
	carried                       bool
}

func (w openWork) finding(ids string) api.Finding {
	switch {
	case w.state == api.ErasureHeld:
		return finding(api.LevelAct, "see who has erased with  erwik erase ls . If that is right, run on that node  erwik erase confirm ID --data DIR . "+
			"If it is a mistake, run  erwik erase cancel ID --data DIR . If the node that signed it is stolen, ban that, also on that node",
			"%s only hides %s, because it destroys at most %d revisions a day", w.node, ids, ledger.DailyLimit)
	case w.carried:
		return finding(api.LevelNote, "take a stick there and back", "no stick has told yet that %s has finished %s", w.node, ids)
	case w.state == api.ErasureUnknown:
		return finding(api.LevelAct, "start it. If it will not return, wipe its disk, and run  erwik network forget "+words.Quote(w.node)+" --data DIR",
			"%s is away, and may still have the content of %s", w.node, ids)
	case w.problem != "":
		return finding(api.LevelAct, "remove the cause; it tries again by itself", "%s cannot finish %s: %s", w.node, ids, w.problem)
	case w.mirrors != "":
		return finding(api.LevelNote, MirrorAdvice, "the mirror %s of %s may still have the content of %s", w.mirrors, w.node, ids)
	}
	return finding(api.LevelNote, "", "%s has not finished %s yet", w.node, ids)
}

func finding(level, do, format string, args ...any) api.Finding {
	return api.Finding{Level: level, About: "erasures", Text: fmt.Sprintf(format, args...), Do: do}
}
