package node

import (
	"context"
	"errors"
	"slices"
	"strings"
	"time"

	"github.com/erwik/erwik/cluster/replicated"
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/operate/erase"
	"github.com/erwik/erwik/internal/operate/erase/ledger"
	"github.com/erwik/erwik/internal/operate/erase/selection"
	"github.com/erwik/erwik/internal/state/blob"
	"github.com/erwik/erwik/internal/state/capability"
	"github.com/erwik/erwik/internal/team/comment"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/gitmain"
	"github.com/erwik/erwik/wiki/page"
)

// erasures connects package erase to the node.
type erasures struct {
	node    *Node
	ledger  *ledger.Ledger
	service *erase.Service
}

// hide comes before anything reads a page.
func (e *erasures) hide() (err error) {
	if e.ledger, err = ledger.Open(e.node.store, e.node.log); err == nil {
		e.node.onClose(e.ledger.Close)
	}
	return err
}

func (e *erasures) open() (err error) {
	n, done := e.node, forgotten{}
	e.service, err = erase.New(erase.Config{
		Store: n.store, Ledger: e.ledger, Wiki: eraseWiki{node: n}, Git: eraseGit{n.main}, Mesh: eraseMesh{uniqueNames{n.member}},
		Reports: n.facts(replicated.KindErasures), Capabilities: n.capabilities, Logger: n.log,
		Sessions: n.together,
		Audit:    n.access.Audit.NoteActivity, Backups: e.backupsBefore,
		Forget: func(ctx context.Context) error { return done.ask(ctx, n.parts(), n.store.Erased()) },
	})
	if err != nil {
		return err
	}
	return n.member.HandleStream(erase.Stream, e.service.Serve)
}

// start comes after all parts are open, and so ends before any of them.
func (e *erasures) start() error {
	e.node.run(e.service.Run)
	return nil
}

func (e *erasures) backupsBefore(t time.Time) []string {
	if e.node.backups == nil {
		return nil
	}
	return e.node.backups.Before(t)
}

func (e *erasures) destroyedAt() time.Time { return e.ledger.DestroyedAt(e.ledger.All()...) }

// eraseWiki implements [erase.Wiki].
type eraseWiki struct {
	comment.Stored
	node *Node
}

func (w eraseWiki) CarryRules(ctx context.Context, pages ...string) error {
	return w.node.access.Directory.CarryRules(ctx, pages...)
}

func (eraseWiki) NameOf(path string) string { return pageName(path) }

func (eraseWiki) PathOf(name string) (string, error) {
	if file, found := strings.CutPrefix(name, page.FilesFolder); found {
		parsed, err := page.ParseFileName(file)
		return parsed.Path(), err
	}
	parsed, err := page.ParseName(name)
	return parsed.Path(), err
}

func (w eraseWiki) AllCommits(path string) ([]storage.Hash, error) {
	name, _ := page.NameOfPath(path)
	return w.node.wiki.Pages.AllCommits(name)
}

func (w eraseWiki) History(path string) ([]storage.Hash, error) {
	revisions, err := w.node.store.Revisions(path)
	all := api.Map(revisions, func(r storage.Revision) storage.Hash { return r.Hash })
	if name, isPage := page.NameOfPath(path); isPage && w.node.wiki.Pages.IsLive(name) {
		renamed, otherErr := w.AllCommits(path)
		all, err = append(all, renamed...), errors.Join(err, otherErr)
	}
	slices.SortFunc(all, storage.Hash.Compare)
	return slices.Compact(all), err
}

func (eraseWiki) View(ctx context.Context, g selection.Graph, heads []storage.Hash) (selection.View, error) {
	v, err := page.ViewOf(ctx, g, heads)
	if err != nil {
		return selection.View{}, err
	}
	return selection.View{Live: v.Live, Merged: v.Merged, Conflict: v.Conflict, Text: v.Text}, nil
}

// eraseGit implements [erase.Git].
type eraseGit struct{ *gitmain.Main }

func (g eraseGit) Plan(ctx context.Context, commits []storage.Hash, holds erase.Holds) (api.MainRewrite, []storage.Hash, error) {
	return splitRewrite(g.PlanErasure(ctx, commits, holds))
}

func (g eraseGit) Prepare(ctx context.Context, commits []storage.Hash, holds erase.Holds) (api.MainRewrite, []storage.Hash, error) {
	return splitRewrite(g.PrepareErasure(ctx, commits, holds))
}

func splitRewrite(r gitmain.Rewrite, err error) (api.MainRewrite, []storage.Hash, error) {
	return api.MainRewrite{Dropped: r.Dropped, Kept: r.Kept, Files: r.Files}, r.Pushes, err
}

// eraseMesh implements [erase.Mesh].
type eraseMesh struct{ uniqueNames }

func (m eraseMesh) Peers() []storage.NodeID {
	return api.Map(peersWith(m.Node, capability.Erase), func(p blob.Peer) storage.NodeID { return p.Node })
}
