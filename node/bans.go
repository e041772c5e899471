package node

import (
	"fmt"
	"time"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/node/doctor"
	"github.com/erwik/erwik/storage"
)

func (n *Node) bans() doctor.Bans {
	return doctor.Bans{Store: n.store, Secret: n.cfg.Secret, Members: n.member.CountedMembers, NameOf: n.describedName}
}

// noteSecret lets doctor tell later whether the shared secret was changed after a ban.
func (n *Node) noteSecret() error {
	if err := n.bans().NoteSecret(time.Now()); err != nil { // as on a full disk; doctor then warns after any ban
		n.log.Warn("store since when this node takes its shared secret", "err", err)
	}
	return nil
}

// bansPart reports what is left to do after a ban. Its renewals are the secrets among this node's settings.
func (n *Node) bansPart() part {
	return part{
		name:      "bans",
		stores:    []stored{inDatabase(ofThisNode, "shared-secret/")},
		noContent: "times",
		findings:  func() []api.Finding { return n.bans().Findings() },
		renewals: func(e storage.BanExposure) ([]api.Renewal, error) {
			all := n.bans().Renewals(e)
			if n.cfg.EditToken != "" {
				all = append(all, api.Renewal{What: "the edit token; restart every node with a new one", Command: "erwik token secret"})
			}
			return all, nil
		},
	}
}

// renewals asks each part what a thief could use despite a ban.
func (n *Node) renewals(e storage.BanExposure) (all []api.Renewal, err error) {
	for _, p := range n.parts() {
		if p.renewals == nil {
			continue
		}
		some, err := p.renewals(e)
		if err != nil {
			return all, fmt.Errorf("%s: %w", p.name, err)
		}
		all = append(all, some...)
	}
	return all, nil
}
