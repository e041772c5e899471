package cluster

import (
	"time"

	"github.com/erwik/erwik/cluster/internal/join"
	"github.com/erwik/erwik/storage"
)

// ErrVersion means that the other side of a join runs a release that cannot talk to this one.
var ErrVersion = join.ErrVersion

// NewSecret returns a random secret that the nodes of a mesh can share.
func NewSecret() string { return join.NewSecret() }

// Token lets one node join another.
type Token struct {
	Node   storage.NodeID // node that may see the secret; zero means any
	Secret string
}

// String returns the text that `erwik token` prints.
func (t Token) String() string { return join.Token(t).String() }

// ParseToken reads the text of a token. Any other text is a shared secret, which takes some
// 50 ms unless [NewSecret] has made it.
func ParseToken(text string) (Token, error) {
	token, err := join.ParseToken(text)
	return Token(token), err
}

// IssueToken creates a token for a number of nodes, and stores it in dir. The running
// node finds it there.
func IssueToken(dir string, node storage.NodeID, ttl time.Duration, uses int, now time.Time) (Token, error) {
	token, err := join.IssueToken(dir, node, ttl, uses, now)
	return Token(token), err
}

// newJoiner returns the part of the node that joins others, and admits them.
func (n *Node) newJoiner() *join.Joiner {
	return join.New(n.ctx, join.Config{
		Store: n.cfg.Store, Dir: n.cfg.Dir, Name: n.cfg.Name, Secret: n.cfg.Secret, Join: n.cfg.Join,
		Greeter: n.cfg.Greeter, Node: host{n}, Logger: n.log, Lookup: n.cfg.lookup,
	})
}
