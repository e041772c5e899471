package folder

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
)

func TestPathIndexEqualsMapOfLists(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	var index pathIndex
	model := map[uint64][]string{}
	for range 1000 {
		hash, git := random.Uint64N(3), fmt.Sprint(random.IntN(4))
		if at := slices.Index(model[hash], git); at >= 0 {
			model[hash] = slices.Delete(model[hash], at, at+1)
			index.remove(hash, git)
		} else {
			model[hash] = append(model[hash], git)
			index.add(hash, git)
		}
		if got, want := index.find(hash), model[hash]; !slices.Equal(got, want) {
			t.Fatalf("got %q, want %q", got, want)
		}
	}
}
