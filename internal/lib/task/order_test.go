package task

import (
	"slices"
	"sync"
	"testing"
)

func TestOrder(t *testing.T) {
	var order Order
	var turns []Turn
	for range 50 {
		turns = append(turns, order.Next())
	}
	var got []int
	var all sync.WaitGroup
	for i, turn := range slices.Backward(turns) {
		all.Go(func() {
			turn.Wait()
			defer turn.End()
			got = append(got, i)
		})
	}
	all.Wait()
	if len(got) != len(turns) || !slices.IsSorted(got) {
		t.Errorf("the order was %v", got)
	}
}
