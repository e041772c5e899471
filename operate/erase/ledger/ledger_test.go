package ledger

import (
	"encoding/json"
	"errors"
	"math"
	"strings"
	"testing"
	"time"

	"github.com/erwik/erwik/internal/state/record"
	"github.com/erwik/erwik/operate/erase/pattern"
	"github.com/erwik/erwik/storage"
)

func TestLargestValueFits(t *testing.T) {
	vector := map[storage.LogID]uint64{}
	for i := range uint64(2 * maxSeen) {
		vector[storage.LogID{Nonce: math.MaxUint64 - i}] = math.MaxUint32
	}
	v := Value{Reason: strings.Repeat("<", 500), Seen: SeenOf(vector), Review: make([]storage.Hash, 2*maxReview)}
	for range maxTargets + 1 {
		v.Targets = append(v.Targets, Target{Match: pattern.Match{At: storage.MaxFile, Length: pattern.MaxMatch, Escaped: true}})
	}
	if drafts, err := v.drafts("key", "admin", "note"); len(drafts) != 2 || drafts[1].Message != "" {
		t.Errorf("%d drafts: %v", len(drafts), err)
	}
}

// TestOnlyABanUndoes: neither a tombstone nor a revocation takes back the erasure of a member.
func TestOnlyABanUndoes(t *testing.T) {
	store, err := storage.Open(storage.Config{Dir: t.TempDir()})
	if err != nil {
		t.Fatal(err)
	}
	defer store.Close()
	target := storage.Hash{1}
	table := record.Open[Value](store, recordType)
	err = errors.Join(table.Put(t.Context(), "a", Value{Targets: []Target{{Commit: target}}}), table.Delete(t.Context(), "a"), table.Close())
	l, openErr := Open(store, nil)
	if err := errors.Join(err, openErr); err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	_, err = l.Add(t.Context(), Value{Revokes: []storage.Hash{l.All()[0].First().Commit.Hash}}, "thief", "")
	if err != nil || !store.Erased().Has(target) || len(l.All()) != 1 {
		t.Errorf("%d erasures: %v", len(l.All()), err)
	}
}

func TestAllowanceReturnsAfterADay(t *testing.T) {
	l := &Ledger{progress: map[storage.Hash]Progress{
		{1}: {Cost: 700, Time: time.Now().Add(-25 * time.Hour)},
		{2}: {Cost: 300, Time: time.Now().Add(-23 * time.Hour)},
	}}
	if got := l.Allowance(); got != DailyLimit-300 {
		t.Errorf("allowance %d", got)
	}
}

func TestStoredForm(t *testing.T) {
	v := Value{Kind: "text", Reason: "why", Seen: Seen{7: 3}, Targets: []Target{{storage.Hash{1}, pattern.Match{At: 5, Length: 9}}}}
	const want = `{"kind":"text","reason":"why","targets":[{"commit":"0100000000000000000000000000000000000000","at":5,"length":9}],"seen":{"7":3}}`
	if got, err := json.Marshal(v); string(got) != want {
		t.Errorf("%s, %v", got, err)
	}
}
