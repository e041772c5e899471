package gitmain

import (
	"context"
	"fmt"
	"testing"
	"time"

	"github.com/erwik/erwik/internal/lib/timing"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/storage/format"
	"github.com/erwik/erwik/wiki/merge"
)

// hurried is a clock that runs faster, so that tests need not wait for new quorums.
func hurried() func() time.Time {
	start := time.Now()
	return func() time.Time { return start.Add(20 * time.Since(start)) }
}

// awaitMain waits until main has a page with a text, and returns the tip.
func (w *wiki) awaitMain(name, text string) storage.Hash {
	w.t.Helper()
	timing.Until(w.t, "main has "+name, func() bool {
		clone := fmt.Sprint("clone", time.Now().UnixNano())
		w.tryGit("", "clone", "-q", w.url, clone)
		return w.read(clone, name+".md") == text
	})
	repo, err := w.main.Repo()
	w.must(err)
	tip, _ := repo.Tip()
	return tip
}

// repeat saves another decision in the place of one: of a quorum, at another time.
func (w *wiki) repeat(number uint64, quorum format.QuorumID, seconds int64) {
	w.t.Helper()
	old, err := w.main.builder.followedAt(number)
	if err != nil {
		w.t.Fatal(err)
	}
	d, err := w.main.builder.decision(old.quorum, number, old.after)
	if err != nil {
		w.t.Fatal(err)
	}
	d.Quorum, d.Time = quorum, d.Time+seconds
	if _, err := w.store.Save(context.Background(), storage.Draft{
		Kind: storage.KindDecision, Path: format.DecisionPath(quorum, number), Content: d.Encode(), Author: storage.Ident{Name: "erwik"}, Message: "decision\n",
	}); err != nil {
		w.t.Fatal(err)
	}
}

// TestOtherDecisions: decisions come late that belong in the place of others. All nodes then have one history, whenever
// they heard of them, and a new quorum goes on.
func TestOtherDecisions(t *testing.T) {
	t.Parallel()
	first := func(w *wiki) format.QuorumID { return w.quorum.id }
	for name, late := range map[string]struct {
		quorum  func(w *wiki) format.QuorumID
		seconds int64
	}{
		"of a recovered quorum":        {func(w *wiki) format.QuorumID { return format.QuorumID{Term: 2, First: 2, Founder: w.store.Node()} }, 1},
		"of another history":           {func(w *wiki) format.QuorumID { return format.QuorumID{Term: 2, First: 1, Founder: w.store.Node()} }, 1},
		"of a restored voter, earlier": {first, -1000},
		"of a restored voter, later":   {first, 1000},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w := newWikiAt(t, hurried())
			for i := range 4 {
				w.save(fmt.Sprint("P", i), "text\n")
				w.awaitMain(fmt.Sprint("P", i), "text\n")
			}
			before := w.awaitMain("P3", "text\n")
			w.repeat(2, late.quorum(w), late.seconds)
			w.save("Last", "last\n")
			w.awaitMain("Last", "last\n")
			if repo, _ := w.main.Repo(); !repo.Has(before) {
				t.Error("main is served without its former tip")
			}
			again, err := Open(Config{Store: w.store, Pages: w.pages, Quorum: &single{down: errNoCommit}, Dir: t.TempDir(), Rules: merge.RulesVersion})
			if err != nil {
				t.Fatal(err)
			}
			defer again.Close()
			timing.Until(t, "a node that gets all decisions at once has the same tip", func() bool {
				first, _ := w.main.Repo()
				second, err := again.Repo()
				want, _ := first.Tip()
				got, _ := second.Tip()
				return err == nil && got == want
			})
		})
	}
}
