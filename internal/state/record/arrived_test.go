package record

import (
	"testing"

	"github.com/erwik/erwik/internal/state/record/recordtest"
)

func TestArrivedIsTheSameAfterARestart(t *testing.T) {
	store := recordtest.New(t, 1).Stores[0]
	running := Open[int](store, "number")
	defer running.Close()
	want := Arrived{First: store.LastArrival() + 1, Last: store.LastArrival() + 3}
	for i, key := range []string{"a", "b", "a", "b"} {
		if err := running.Put(t.Context(), key, i); err != nil {
			t.Fatal(err)
		}
	}
	restarted := Open[int](store, "number")
	defer restarted.Close()
	for _, table := range []*Table[int]{running, restarted} {
		if _, err := table.All(); err != nil || table.Arrived("a") != want {
			t.Errorf("got %+v, %v; want %+v", table.Arrived("a"), err, want)
		}
	}
}
