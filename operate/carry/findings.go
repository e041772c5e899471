package carry

import (
	"fmt"
	"slices"
	"time"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/words"
	"github.com/erwik/erwik/storage"
)

const (
	newsState = "carry/news"
	// clockTolerance is more than a clock without a time server drifts in some months, and less than a wrong time zone.
	clockTolerance = 10 * time.Minute
)

// news is what doctor needs of another node's state, which can have megabytes.
type news struct {
	Node    storage.NodeID `json:"node"`
	Name    string         `json:"name"`
	Written time.Time      `json:"written"`
	// Answers is the date of a state of this node that the other had read before it wrote.
	Answers time.Time `json:"answers,omitzero"`
	// Ahead has the ends of the logs of which it had more than this node.
	Ahead map[storage.LogID]uint64 `json:"ahead,omitempty"`
}

// noteNews stores the news of all other nodes, and warns of their clocks.
func (v *visit) noteNews() error {
	store := v.cfg.Store
	before, _ := readStored[[]news](store, newsState) // if it cannot be read, it is replaced
	others := v.states.ofOthers(store)
	for node, s := range v.strangers {
		if slices.Contains(v.attested, node) && !store.Accepts(node) {
			others = append(others, s)
		}
	}
	all := api.Map(others, func(s *state) news { return v.newsOf(s, before) })
	for _, n := range v.withoutRemoved(all) {
		for _, f := range n.clockFindings(v.cfg.Now()) {
			v.warn("%s; %s", f.Text, f.Do)
		}
	}
	return putStored(store, newsState, all)
}

func (v *visit) newsOf(s *state, before []news) news {
	n := news{Node: s.Node, Name: s.name(), Written: s.Written, Answers: v.answered[s.Node], Ahead: map[storage.LogID]uint64{}}
	for _, old := range before {
		if old.Node == n.Node && old.Written.Equal(n.Written) && n.Answers.IsZero() {
			n.Answers = old.Answers
		}
	}
	for log, theirs := range s.Vector {
		if theirs.Sequence > v.cfg.Store.Position(log).Sequence {
			n.Ahead[log] = theirs.Sequence
		}
	}
	return n
}

// withoutRemoved leaves out the nodes that are banned or forgotten.
func (s *Service) withoutRemoved(all []news) []news {
	counted := s.cfg.Mesh.CountedMembers()
	return slices.DeleteFunc(slices.Clone(all), func(n news) bool { return s.cfg.Store.Accepts(n.Node) && !slices.Contains(counted, n.Node) })
}

// Findings tells of a join that has not ended, of clocks, and of commits that have yet to come. The mesh reports on the
// carried members.
func (s *Service) Findings() []api.Finding {
	findings := s.joinFindings()
	all, err := readStored[[]news](s.cfg.Store, newsState)
	if err != nil {
		text := "what the last stick has told cannot be read: " + err.Error()
		return append(findings, api.Finding{Level: api.LevelAct, About: "carrying", Text: text, Do: "run  erwik carry FOLDER --data DIR"})
	}
	for _, n := range s.withoutRemoved(all) {
		findings = slices.Concat(findings, n.clockFindings(s.cfg.Now()), n.lackFindings(s.cfg.Store))
	}
	return findings
}

// clockFindings cannot tell which of two clocks is wrong. They end at once if the one here is corrected.
func (n news) clockFindings(now time.Time) []api.Finding {
	date := func(t time.Time) string { return t.UTC().Format("2006-01-02 15:04 UTC") }
	f := api.Finding{Level: api.LevelNote, About: "clock", Do: "check the date on both machines, because logins, tokens and invitations expire by it"}
	switch {
	case n.Written.Sub(now) > clockTolerance:
		f.Text = fmt.Sprintf("the clock here is behind, or that of %s is ahead: its stick is dated %s, and here it is %s", n.Name, date(n.Written), date(now))
	case n.Answers.Sub(n.Written) > clockTolerance && !n.Answers.After(now):
		f.Text = fmt.Sprintf("the clock of %s is behind, or the one here is ahead: its stick is dated %s, and answers one of %s",
			n.Name, date(n.Written), date(n.Answers))
	default:
		return nil
	}
	return []api.Finding{f}
}

// lackFindings need the operator only if this node has lost commits of its own.
func (n news) lackFindings(store *storage.Store) []api.Finding {
	var all, own uint64
	for log, theirs := range n.Ahead {
		ours := store.Position(log)
		if ours.Closed || ours.Sequence >= theirs || !store.IsMember(log.Node) {
			continue
		}
		all += theirs - ours.Sequence
		if log.Node == store.Node() {
			own += theirs - ours.Sequence
		}
	}
	if all == 0 {
		return nil
	}
	f := api.Finding{
		Level: api.LevelNote, About: "carrying", Text: fmt.Sprintf("this node lacks %s that %s has", words.Count(all, "commit"), n.Name),
		Do: "take a stick there and back, and run  erwik carry FOLDER --data DIR  at both sites",
	}
	if own > 0 {
		f.Level = api.LevelAct
		f.Text += fmt.Sprintf(", among them %d of its own, as after the restore of an older backup", own)
	}
	if own > 0 && store.IsMember(n.Node) {
		f.Do += ". If that node is lost, run  erwik network forget " + n.Node.String() + " --data DIR"
	}
	return []api.Finding{f}
}

// HoldersOfLost names the members whose last state has commits that this node has lost.
func (s *Service) HoldersOfLost() (names []string, err error) {
	store := s.cfg.Store
	all, err := loadStates(store)
	counted := s.cfg.Mesh.CountedMembers()
	for _, other := range all.ofOthers(store) {
		for log, theirs := range other.Vector {
			if slices.Contains(counted, other.Node) && store.Losses().WouldShrink(storage.LogPlace{Log: log, Sequence: theirs.Sequence}) {
				names = append(names, other.name())
				break
			}
		}
	}
	return names, err
}
