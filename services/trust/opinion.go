package trust

import (
	"slices"
	"time"

	"github.com/erwik/erwik/internal/api"
)

const (
	gradeStep = 20
	fast      = 150 * time.Millisecond
	reliable  = 0.95
)

// Opinion is what a node tells the others about a node. It is coarse, so that it seldom changes.
type Opinion struct {
	Grade    int  `json:"grade"` // the score, rounded
	Backbone bool `json:"backbone,omitempty"`
}

// Opinions are keyed by node ID.
type Opinions map[string]Opinion

// Grade treats a node that nobody has judged as new.
func (o Opinions) Grade(node string) int {
	if opinion, found := o[node]; found {
		return opinion.Grade
	}
	return 100 * newProvider
}

// Opinion judges a node.
func (s *Scores) Opinion(node api.Party, dialable bool) Opinion {
	s.mu.Lock()
	defer s.mu.Unlock()
	h := s.of(node)
	return Opinion{
		Grade:    (h.score(node) + gradeStep/2) / gradeStep * gradeStep,
		Backbone: dialable && h.latency() <= fast && h.uptime() >= reliable && h.success() >= reliable,
	}
}

// Median combines the opinions of all observers, because placement needs one order on all nodes.
// No node judges itself, and ties go in a node's favor.
func Median(byObserver map[string]Opinions) Opinions {
	grades, votes := map[string][]int{}, map[string]int{}
	for observer, opinions := range byObserver {
		for node, o := range opinions {
			if node == observer {
				continue
			}
			if grades[node] = append(grades[node], min(max(o.Grade, 0), 100)); o.Backbone {
				votes[node]++
			}
		}
	}
	all := Opinions{}
	for node, given := range grades {
		slices.Sort(given)
		all[node] = Opinion{given[len(given)/2], 2*votes[node] >= len(given)}
	}
	return all
}
