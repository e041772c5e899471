package node

import (
	"github.com/erwik/erwik/cluster"
	"github.com/erwik/erwik/cluster/replicated"
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/state/fact"
)

// factKind implements [fact.Kind].
type factKind struct {
	member *cluster.Node
	kind   replicated.Kind
}

func (n *Node) facts(kind replicated.Kind) fact.Kind { return factKind{n.member, kind} }

func (k factKind) Set(key string, value []byte) error { return k.member.Set(k.kind, key, value) }

func (k factKind) Changed() <-chan struct{} { return k.member.ListChanged() }

func (k factKind) List() []fact.Entry {
	return api.Map(k.member.List(k.kind), func(e *replicated.Entry) fact.Entry {
		return fact.Entry{Owner: e.Owner, Key: e.Key, Value: e.Value}
	})
}
