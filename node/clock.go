package node

import (
	"time"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/state/blob"
	"github.com/erwik/erwik/operate/clock"
)

func (n *Node) openClocks() error {
	n.clocks = clock.New(clock.Config{
		Peers: func() []clock.Peer {
			return api.Map(peersOf(n.member), func(p blob.Peer) clock.Peer {
				return clock.Peer{Node: p.Node, Name: p.Name, Run: p.Run, Near: p.Near}
			})
		},
		Open: n.member.OpenFastStream,
		Now:  func() time.Time { return time.Now().Add(n.cfg.clockError) },
	})
	n.onClose(n.clocks.Close)
	return n.member.HandleStream(clock.Stream, n.clocks.Serve)
}
