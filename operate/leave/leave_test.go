package leave

import (
	"slices"
	"testing"

	"github.com/erwik/erwik/storage"
)

// Package node has the tests with whole nodes.

func TestAnswerMustFitQuestion(t *testing.T) {
	q := question{Ends: []logEnd{{Sequence: 3}}, Verify: true}
	done := &progress{Done: true}
	withChunk := func(chunk missingChunk) answer {
		return answer{Lacks: []uint64{0}, Verified: true, Read: done, Missing: []missingFile{{Chunks: []missingChunk{chunk}}}}
	}
	if err := withChunk(missingChunk{ID: make([]byte, 32), Size: 1}).check(q); err != nil {
		t.Errorf("a good answer: %v", err)
	}
	for name, a := range map[string]answer{
		"empty":          {},
		"an error":       {Lacks: []uint64{0}, Verified: true, Read: done, Error: "disk"},
		"not verified":   {Lacks: []uint64{0}, Read: done},
		"only sizes":     {Lacks: []uint64{0}, Verified: true},
		"still reading":  {Lacks: []uint64{0}, Verified: true, Read: &progress{}},
		"other object":   {Lacks: []uint64{0}, Verified: true, Read: &progress{Done: true, Lacks: []int{0}}},
		"lacks too much": {Lacks: []uint64{4}, Verified: true, Read: done},
		"short ID":       withChunk(missingChunk{ID: []byte{1}}),
		"huge chunk":     withChunk(missingChunk{ID: make([]byte, 32), Size: storage.MaxChunk + 1}),
	} {
		if a.check(q) == nil {
			t.Errorf("%s: the answer counts", name)
		}
	}
}

func TestCutListIsNoYes(t *testing.T) {
	s := new(Service)
	cut := reply{peer: Peer{Name: "e2"}, answer: answer{Verified: true}}
	result, err := s.judgeWiki(stock{}, []reply{cut})
	if err != nil || len(result.OnlyHere) != 1 || len(result.On) != 0 {
		t.Errorf("got %+v, %v; want a line about files", result, err)
	}
}

func TestMessagesMayBeOnSeveralNodes(t *testing.T) {
	e2, e3 := storage.NodeID{2}, storage.NodeID{3}
	answers := []reply{
		{peer: Peer{Node: e2}, answer: answer{Journals: map[string]uint64{"a": 9, "b": 4, "c": 7}}},
		{peer: Peer{Node: e3}, answer: answer{Journals: map[string]uint64{"b": 6}}},
	}
	result := judgeMessages([]Journal{
		{ID: "a", Pattern: "jobs.>", Own: true, Last: 9, Messages: 9},
		{ID: "b", Pattern: "jobs.>", Last: 5, Messages: 5},
		{ID: "c", Pattern: "orders.>", Own: true, Last: 10, Messages: 10},
		{ID: "d", Pattern: "jobs.>", Last: 50, Messages: 2},
	}, answers)
	if !slices.Equal(result.On, []storage.NodeID{e2, e3}) {
		t.Errorf("relies on %v, want both", result.On)
	}
	var counts []uint64
	for _, line := range result.OnlyHere {
		counts = append(counts, line.Count)
	}
	if !slices.Equal(counts, []uint64{3, 2}) {
		t.Errorf("got %+v, want 3 own messages and 2 of a copy", result.OnlyHere)
	}
}
