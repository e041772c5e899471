package node

import (
	"context"
	"net/http"
	"path/filepath"

	"github.com/erwik/erwik/cluster"
	"github.com/erwik/erwik/cluster/replicated"
	"github.com/erwik/erwik/cluster/routing"
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/internal/coedit"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/team/together"
	"github.com/erwik/erwik/wiki/server"
)

// openTogether reads the journals of the sessions in which people write together.
func (n *Node) openTogether() (err error) {
	pages := &teamWiki{Node: n}
	n.together, err = together.Open(together.Config{
		Self: n.store.Node(), Dir: filepath.Join(n.cfg.Data, together.FolderName), Secret: n.operatorKey, Logger: n.log,
		Pages: n.wiki.Pages.ForSessions(), Locator: pages, People: togetherPeople{pages},
		Mesh: togetherMesh{n.member}, Facts: n.facts(replicated.KindTogether),
		KeepFor:  n.cfg.keepSessions,
		IsErased: func(h storage.Hash) bool { return n.store.Erased().Has(h) },
		Announce: func(pages []string) { n.wiki.Announce("together", pages) },
		SubscribeChanges: func(r *http.Request) (func() []byte, func()) {
			return server.SubscribeChanges(n.wiki.Server, r)
		},
	})
	if err == nil {
		n.onClose(n.together.Close)
	}
	return err
}

func (n *Node) startTogether() error {
	n.together.Start()
	return n.member.HandleStream(together.Stream, n.together.Serve)
}

func (n *Node) togetherPart() part {
	return part{
		name:     "together",
		stores:   []stored{inDirectory(askedByPart, together.FolderName)},
		findings: func() []api.Finding { return n.together.Findings() },
		forget:   func(ctx context.Context) error { return n.together.Forget(ctx) },
		leaving:  n.togetherLeaving,
		backup: func(_ context.Context, b *backupPlan) error {
			return together.Supplement(&b.Supplement, filepath.Join(n.cfg.Data, together.FolderName))
		},
	}
}

type togetherMesh struct{ *cluster.Node }

func (m togetherMesh) IsDistant(node storage.NodeID) bool {
	path := m.PathTo(node)
	return path.Distant || path.Cost >= routing.Slow
}

type togetherPeople struct{ *teamWiki }

// MayWrite takes a writer without a login for one with the edit token. Their own node knows better, and checks too.
func (p togetherPeople) MayWrite(w coedit.Writer, page string) bool {
	by := p.access.Identify(nil, authz.Credentials{EditToken: true, Unlocked: true})
	if w.User != "" {
		by = p.access.PrincipalOf(w.User)
	}
	return by.CanWrite(page) && by.CanRead(page)
}

func (p togetherPeople) RightsChanged() <-chan struct{} { return p.wiki.RightsChanged() }
