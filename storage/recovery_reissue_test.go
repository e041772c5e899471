package storage

import (
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/cockroachdb/pebble/v2"

	"github.com/erwik/erwik/internal/lib/testsize"
	"github.com/erwik/erwik/storage/format"
)

// without returns a store after damage has taken some commits.
func without(t *testing.T, s *Store, lost ...*Commit) *Store {
	t.Helper()
	for _, c := range lost {
		p, err := s.db.readLocation(c.Hash)
		noError(t, err)
		noError(t, s.db.Set(pageKey(nil, p.path, partEntry, p.arrival), []byte("damaged"), pebble.Sync))
	}
	return repaired(t, s)
}

func mustReissue(t *testing.T, s *Store) {
	t.Helper()
	_, err := ReissueDetached(t.Context(), s)
	noError(t, errors.Join(err, s.Losses().Accept()))
	if left, err := AwaitingReissue(s); left > 0 || err != nil {
		t.Fatalf("%d commits are left: %v", left, err)
	}
}

// onHeads returns an edit of what a store shows, or a deletion if the text is empty.
func onHeads(t *testing.T, s *Store, path, text string) Draft {
	d := page(path, text, headHashes(t, s, path)...)
	d.CheckHeads, d.IfHeads = true, d.Parents
	if text == "" {
		d.Kind = KindDelete
	}
	return d
}

// wantTexts settles stores, and compares the contents of their heads.
func wantTexts(t *testing.T, want map[string]string, stores ...*Store) {
	t.Helper()
	settle(t, stores...)
	for _, s := range stores {
		for path, text := range want {
			var texts []string
			for _, h := range headHashes(t, s, path) {
				content, err := s.Content(h)
				noError(t, err)
				texts = append(texts, string(content))
			}
			if got := strings.Join(texts, "|"); got != text {
				t.Errorf("%s: %s is %q, want %q", s.Name(), path, got, text)
			}
		}
		got, first := s.Stats(), stores[0].Stats()
		if got.Digest != first.Digest || got.Commits != first.Commits || got.Pending > 0 || !maps.Equal(s.Vector(), stores[0].Vector()) {
			t.Errorf("%s has %+v, and %s %+v", s.Name(), got, stores[0].Name(), first)
		}
		checkAgainstScratch(t, s)
	}
}

//suite:heavy
func TestSavesBehindAGapReachOthers(t *testing.T) {
	for seed := range testsize.Pick(t, 10, 100) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			random := rand.New(rand.NewPCG(uint64(seed), 1))
			a, b, want := newStore(t, "a"), newStore(t, "b"), map[string]string{}
			work := func(s *Store, saves int) (made []*Commit) {
				for range saves {
					path, text := fmt.Sprintf("P%d.md", random.IntN(6)), fmt.Sprint(random.Uint32())
					if want[path] != "" && random.IntN(4) == 0 {
						text = ""
					}
					want[path], made = text, append(made, mustSave(t, s, onHeads(t, s, path, text))...)
				}
				return made
			}
			work(a, 4)
			join(t, b, a)
			lost := work(a, 12)[random.IntN(12)]
			a = reopen(t, a)
			work(a, 4)
			mustSave(t, a, onHeads(t, a, lost.Path, "last"))
			want[lost.Path] = "last"
			whole := backup(t, a)

			a = without(t, a, lost)
			work(a, 2)
			settle(t, a, b)
			if !maps.Equal(a.Vector(), b.Vector()) {
				t.Error("saves before the acceptance are stuck")
			}
			mustMerge(t, a, backup(t, a))
			mustReissue(t, a)
			wantTexts(t, want, a, b)
			a = repaired(t, reopen(t, a))
			work(a, 2)
			wantTexts(t, want, a, b)
			restored, empty := restoredAsNew(t, a), newStore(t, "c")
			join(t, empty, restored)
			wantTexts(t, want, restored, empty)

			work(b, 2)
			settle(t, a, b)
			mustMerge(t, a, whole)
			wantTexts(t, want, a, b)
		})
	}
}

func TestReissueKeepsMembersAndErasures(t *testing.T) {
	a, b, banned := trio(t)
	settle(t, a, b, banned)
	erasure := func(value string) *Commit {
		content, err := (&format.Envelope{Key: value, Clock: 1, Value: []byte(value)}).Encode()
		noError(t, err)
		return mustSave(t, a, Draft{Kind: KindRecord, Path: format.RecordPath("erasure", value), Content: content, Author: Ident{Name: "ann"}})[0]
	}
	lost := mustSave(t, a, page("Lost.md", "lost"))[0]
	newcomer := newStore(t, "new")
	mustAdmit(t, a, newcomer)
	mustBan(t, a, banned.Node())
	hidden := mustSave(t, a, page("A.md", "secret"))[0]
	mustSave(t, a, onHeads(t, a, "A.md", "clean"))
	first := erasure(`{}`)
	a = reopen(t, a)
	cancellation := recordDraft(t, "erasure")
	cancellation.Content = fmt.Appendf(cancellation.Content, `{"of":"%s"}`, first.Hash)
	mustSave(t, a, cancellation)
	a = without(t, a, lost)
	a.Hide(map[Hash]Erasure{hidden.Hash: {By: "ann"}})
	mustReissue(t, a)

	wantTexts(t, map[string]string{"A.md": "clean"}, a, b)
	wantMembers(t, b, a, b, newcomer)
	holds := func(text string) bool {
		return slices.ContainsFunc(records(t, b, nil), func(r Record) bool { return strings.Contains(string(r.Content), text) })
	}
	if holds("secret") {
		t.Error("a hidden revision was copied")
	}
	if copied := b.Reissued(first.Hash); copied == first.Hash || !holds(`"of":"`+copied.String()) {
		t.Error("no cancellation names the copy of the erasure")
	}
}

//suite:heavy
func TestReissueKeepsARenameInOneBatch(t *testing.T) {
	a := newStore(t, "a")
	var drafts []Draft
	for i := range reissueCommits {
		drafts = append(drafts, page(fmt.Sprintf("P%d.md", i), "text"))
	}
	made := mustSave(t, a, drafts...)
	arrival := page("New.md", "text")
	arrival.From = &Source{Path: "P1.md", Commit: made[1].Hash}
	mustSave(t, a, arrival, onHeads(t, a, "P1.md", ""), page("Next.md", "text"))
	a = without(t, a, made[0])
	mustReissue(t, a)
	deletion, err := a.Commit(headHashes(t, a, "P1.md")[0])
	noError(t, err)
	previous, err := a.Commit(deletion.Previous)
	noError(t, err)
	if previous.From == nil || previous.From.Commit != deletion.Parents[0] {
		t.Errorf("%+v precedes the deletion", previous)
	}
}

func TestReissueOfALogThatAnEarlierReleaseHasBlocked(t *testing.T) {
	a, b := newStore(t, "a"), newStore(t, "b")
	join(t, b, a)
	a = without(t, a, mustSave(t, a, page("Lost.md", "lost"), page("A.md", "one"))[0])
	a.logs.detached.count = 0 // that release saves as if there were no gap
	a.recovery.reissues.hasDetached.Store(false)
	mustSave(t, a, onHeads(t, a, "A.md", "two"), page("B.md", "new"))
	a = reopen(t, a)
	settle(t, a, b)
	if b.Stats().Pending != 2 || len(b.mu.pending.since) != 1 {
		t.Errorf("the member has %+v", b.Stats())
	}
	if _, err := ReissueDetached(t.Context(), a); !errors.Is(err, ErrNeedsRepair) {
		t.Fatalf("got %v", err)
	}
	a = reopen(t, a)
	mustReissue(t, a)
	wantTexts(t, map[string]string{"A.md": "two", "B.md": "new"}, a, reopen(t, b))
}

func FuzzParseReissues(f *testing.F) {
	content, err := (&format.Envelope{Clock: 1, Value: fmt.Appendf(nil, `{"commits":[{"original":"%s"},{}]}`, Hash{1})}).Encode()
	noError(f, err)
	f.Add(content)
	f.Fuzz(func(t *testing.T, content []byte) {
		for _, r := range parseReissues(&Commit{Kind: KindRecord, Path: format.RecordPath(reissueType, "")}, content) {
			if r.Original.IsZero() {
				t.Error("a reference to no commit would have a copy")
			}
		}
	})
}
