package fact_test

import (
	"errors"
	"slices"
	"testing"

	"github.com/erwik/erwik/internal/state/fact"
	"github.com/erwik/erwik/internal/state/fact/facttest"
	"github.com/erwik/erwik/storage/format"
)

var one, two = format.NodeID{1}, format.NodeID{2}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func wantValues(t *testing.T, table *fact.Table[int], want ...int) {
	t.Helper()
	var got []int
	for _, f := range table.All() {
		got = append(got, f.Value)
	}
	if !slices.Equal(got, want) {
		t.Errorf("the facts are %v, want %v", got, want)
	}
}

func TestFactsFollowTheMap(t *testing.T) {
	var m facttest.Map
	here, there := fact.Open[int](m.At(one)), fact.Open[int](m.At(two))
	wantValues(t, here)
	changed := here.Changed()
	must(t, there.Put("a", 2))
	select {
	case <-changed:
	default:
		t.Error("no notice of the change")
	}
	must(t, here.Put("a", 1))
	wantValues(t, here, 1, 2)
	must(t, there.Put("a", 3))
	must(t, m.At(two).Set("b", []byte(`"of a newer release"`)))
	wantValues(t, here, 1, 3)
	m.Hide(two, true)
	wantValues(t, here, 1)
	m.Hide(two, false)
	must(t, here.Delete("a"))
	wantValues(t, here, 3)
}

func TestRepeatsAreNotSent(t *testing.T) {
	var m facttest.Map
	table := fact.Open[int](m.At(one))
	must(t, errors.Join(table.Delete("a"), table.Put("a", 1), table.Put("a", 1), table.Delete("a"), table.Delete("a")))
	if m.Sets() != 2 {
		t.Errorf("%d entries were sent, want 2", m.Sets())
	}
}

func TestValuesAreDecodedOnce(t *testing.T) {
	var m facttest.Map
	table := fact.Open[*int](m.At(one))
	must(t, table.Put("a", new(1)))
	first := table.All()[0].Value
	must(t, table.Put("b", new(2)))
	if table.All()[0].Value != first {
		t.Error("an unchanged value was decoded again")
	}
}

// refusing is a kind without room.
type refusing struct {
	fact.Kind
	err error
}

func (r *refusing) Set(key string, value []byte) error {
	if r.err != nil {
		return r.err
	}
	return r.Kind.Set(key, value)
}

func TestRefusedValueIsSentAgain(t *testing.T) {
	kind := &refusing{new(facttest.Map).At(one), errors.New("full")}
	table := fact.Open[int](kind)
	if err := table.Put("a", 1); err != kind.err {
		t.Errorf("Put returned %v", err)
	}
	kind.err = nil
	must(t, table.Put("a", 1))
	wantValues(t, table, 1)
}
