package services

import (
	"encoding/json"
	"iter"

	"github.com/erwik/erwik/storage"
)

// factID names one version of a fact.
type factID struct {
	owner   storage.NodeID
	key     string
	version uint64
}

// factCache decodes each version of a fact once. Its zero value is empty.
type factCache[T any] struct {
	decoded map[factID]cachedFact[T]
	round   uint64
}

type cachedFact[T any] struct {
	value *T     // nil if the fact is invalid
	round uint64 // the last one that listed it
}

// decode yields the valid facts with their values, which callers must not change, and forgets all other facts.
// parse returns nil for a fact that is invalid: it is from a hostile node, or one of another version.
func (c *factCache[T]) decode(facts []Fact, parse func(Fact) *T) iter.Seq2[Fact, *T] {
	return func(yield func(Fact, *T) bool) {
		if c.round++; c.decoded == nil {
			c.decoded = make(map[factID]cachedFact[T])
		}
		for _, f := range facts {
			id := factID{f.Owner, f.Key, f.Version}
			cached, found := c.decoded[id]
			if !found {
				cached.value = parse(f)
			}
			c.decoded[id] = cachedFact[T]{cached.value, c.round}
			if cached.value != nil && !yield(f, cached.value) {
				return
			}
		}
		for id, cached := range c.decoded {
			if cached.round != c.round {
				delete(c.decoded, id)
			}
		}
	}
}

func decodeInstance(f Fact) *announced {
	i := &announced{}
	if json.Unmarshal(f.Value, i) != nil || i.normalize() != nil || keyOf(f.Owner, i.Service, i.ID) != f.Key {
		return nil
	}
	return i
}

func decodeResult(f Fact) *result {
	r := &result{by: f.Owner}
	if json.Unmarshal(f.Value, r) != nil || rank(r.State) < 0 {
		return nil
	}
	return r
}
