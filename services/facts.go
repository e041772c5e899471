package services

import (
	"encoding/json"
	"fmt"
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
// It calls invalid once for each version that parse refuses.
func (c *factCache[T]) decode(facts []Fact, parse func(Fact) (*T, error), invalid func(Fact, error)) iter.Seq2[Fact, *T] {
	return func(yield func(Fact, *T) bool) {
		if c.round++; c.decoded == nil {
			c.decoded = make(map[factID]cachedFact[T])
		}
		for _, f := range facts {
			id := factID{f.Owner, f.Key, f.Version}
			cached, found := c.decoded[id]
			if !found {
				var err error
				if cached.value, err = parse(f); err != nil {
					invalid(f, err)
				}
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

func decodeInstance(f Fact) (*announced, error) {
	i := &announced{}
	if err := json.Unmarshal(f.Value, i); err != nil {
		return nil, fmt.Errorf("decode instance: %w", err)
	}
	if err := i.normalize(); err != nil {
		return nil, fmt.Errorf("instance %.64q of %.64q: %w", i.ID, i.Service, err)
	}
	if keyOf(f.Owner, i.Service, i.ID) != f.Key {
		return nil, fmt.Errorf("instance %q of %q has the key of another one", i.ID, i.Service)
	}
	return i, nil
}

func decodeResult(f Fact) (*result, error) {
	r := &result{by: f.Owner}
	if err := json.Unmarshal(f.Value, r); err != nil {
		return nil, fmt.Errorf("decode health check: %w", err)
	}
	if rank(r.State) < 0 {
		return nil, fmt.Errorf("health check of %.64q has the unknown state %.32q", r.Address, r.State)
	}
	return r, nil
}
