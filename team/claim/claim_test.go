package claim

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/task"
	"github.com/erwik/erwik/internal/state/fact/facttest"
	"github.com/erwik/erwik/internal/state/pageref"
	"github.com/erwik/erwik/storage"
)

// renames maps old names to new ones.
type renames map[string]string

func (r renames) Locate(ref pageref.Ref) (pageref.Place, error) {
	if to, isRenamed := r[ref.Page]; isRenamed {
		return pageref.At(to), nil
	}
	return pageref.At(ref.Page), nil
}

func newTable(m *facttest.Map, id byte, wiki renames) *Table {
	nameOf := func(node storage.NodeID) string { return fmt.Sprint("e", node[0]) }
	return New(Config{Self: storage.NodeID{id}, Wiki: wiki, Facts: m.At(storage.NodeID{id}), NameOf: nameOf})
}

func set(t *testing.T, s *Source, claims ...api.Claim) (refused int) {
	t.Helper()
	refused, err := s.Set(claims)
	if err != nil {
		t.Fatal(err)
	}
	return refused
}

func wantOthers(t *testing.T, s *Source, want ...string) {
	t.Helper()
	if err := s.table.refresh(); err != nil && !errors.Is(err, task.ErrIdle) {
		t.Fatal(err)
	}
	got := api.Map(s.Others(), func(c api.Claim) string { return c.File + " " + c.Holder + " " + c.Node })
	if slices.Sort(got); !slices.Equal(got, want) {
		t.Errorf("got the claims %q, want %q", got, want)
	}
}

func TestClaimsReachOtherSources(t *testing.T) {
	var m facttest.Map
	wiki := renames{}
	here := newTable(&m, 1, wiki)
	folder, sibling, far := here.NewSource(), here.NewSource(), newTable(&m, 2, wiki).NewSource()
	set(t, folder, api.Claim{File: "a", Holder: "Ann"}, api.Claim{File: "b", Holder: "Bob"})
	wantOthers(t, folder)
	wantOthers(t, sibling, "a Ann e1", "b Bob e1")
	wiki["a"] = "c"
	wantOthers(t, far, "b Bob e1", "c Ann e1")
	m.Hide(storage.NodeID{1}, true)
	wantOthers(t, far)
	m.Hide(storage.NodeID{1}, false)
	before := m.Sets()
	set(t, folder, api.Claim{File: "b", Holder: "Bob"})
	wantOthers(t, far, "b Bob e1")
	if got := m.Sets() - before; got != 1 {
		t.Errorf("closing one file has sent %d entries, want 1", got)
	}
}

func TestHolderIsOneShortLine(t *testing.T) {
	var m facttest.Map
	table := newTable(&m, 1, nil)
	set(t, table.NewSource(), api.Claim{File: "a", Holder: "A\u202enn\n\xff" + strings.Repeat("é", 100)})
	wantOthers(t, table.NewSource(), "a Ann"+strings.Repeat("é", maxHolder-3)+" e1")
}

func TestClaimsBeyondTheLimitAreCounted(t *testing.T) {
	var m facttest.Map
	source := newTable(&m, 1, nil).NewSource()
	var claims []api.Claim
	for i := range MaxClaims + 2 {
		claims = append(claims, api.Claim{File: fmt.Sprint(i)})
	}
	if got := set(t, source, claims...); got != 2 {
		t.Errorf("got %d refused claims, want 2", got)
	}
	if got := set(t, source, claims[2:]...); got != 0 {
		t.Errorf("after two were closed: got %d refused claims, want 0", got)
	}
}
