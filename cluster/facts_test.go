package cluster

import (
	"fmt"
	"testing"

	"github.com/erwik/erwik/cluster/replicated"
)

// TestManyFacts: facts that were taken back leave room for new ones. Too many are refused.
func TestManyFacts(t *testing.T) {
	inBubble(t, func(t *testing.T) {
		n := start(t, "e1")
		for i := range replicated.MaxEntries + 10 {
			key := fmt.Sprint("old", i)
			if err := n.Set(replicated.KindListing, key, []byte("x")); err != nil {
				t.Fatal(err)
			}
			if err := n.Set(replicated.KindListing, key, nil); err != nil {
				t.Fatal(err)
			}
		}
		var err error
		set := 0
		for err == nil {
			if err = n.Set(replicated.KindListing, fmt.Sprint("new", set), []byte("x")); err == nil {
				set++
			}
		}
		if got := len(n.List(replicated.KindListing)); set < replicated.MaxEntries*9/10 || got != set {
			t.Errorf("%d facts were taken, and %d are listed; then %v", set, got, err)
		}
	})
}

func TestListChanged(t *testing.T) {
	inBubble(t, func(t *testing.T) {
		n := start(t, "e1")
		changed := n.ListChanged()
		n.List(replicated.KindListing)
		select {
		case <-changed:
			t.Fatal("a notice without a change")
		default:
		}
		if err := n.Set(replicated.KindListing, "a", []byte("x")); err != nil {
			t.Fatal(err)
		}
		select {
		case <-changed:
		default:
			t.Fatal("no notice of a change")
		}
	})
}
