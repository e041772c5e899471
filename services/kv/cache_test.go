package kv

import (
	"fmt"
	"testing"
	"time"
)

func TestValueThatArrivesEndsTheWaitForTheCache(t *testing.T) {
	near, far := newNode(t), newNode(t)
	near.other, far.other = far, near
	var keys []string // that the far node would cache
	for i := 0; len(keys) < 2; i++ {
		if key := fmt.Sprint(i); owner(near.cache.nodes(), name{"b", key}) == far.store.Node() {
			keys = append(keys, key)
		}
	}
	near.whileDialing = func() { must(t, near.set("b", keys[0], "durable")) }
	near.want(keys[0], "durable")

	// A cached value comes with the deletion of the durable one, which is no answer.
	_, err := far.putCached(t.Context(), name{"b", keys[1]}, []byte("cached"), time.Hour)
	must(t, err)
	near.whileDialing = func() { near.plant(keys[1], value{Deleted: true}) }
	near.want(keys[1], "cached")
}
