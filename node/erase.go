package node

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strings"
	"time"

	"github.com/erwik/erwik/access/directory"
	"github.com/erwik/erwik/cluster/replicated"
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/internal/state/blob"
	"github.com/erwik/erwik/operate/erase"
	"github.com/erwik/erwik/operate/erase/ledger"
	"github.com/erwik/erwik/operate/erase/selection"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/team/comment"
	"github.com/erwik/erwik/wiki/gitmain"
	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/search"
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
		Reports: n.facts(replicated.KindErasures), Logger: n.log,
		Sessions: n.together, Backups: eraseBackups{n}, Mirrors: eraseMirrors{n}, BoundsFiles: n.cfg.boundsFiles(),
		FetchChunk: n.member.FetchChunk,
		Audit:      n.access.Audit.NoteActivity,
		Forget:     func(ctx context.Context) error { return done.ask(ctx, n.parts(), n.store.Erased()) },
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

func (e *erasures) outdates(backup time.Time) bool {
	return e.ledger.Outdates(backup, e.ledger.All()...)
}

// eraseBackups implements [erase.Backups], also without a schedule.
type eraseBackups struct{ node *Node }

func (b eraseBackups) Existing() []time.Time {
	if b.node.backups == nil {
		return nil
	}
	return b.node.backups.Existing()
}

func (b eraseBackups) Files(isWanted func(time.Time) bool) []string {
	if b.node.backups == nil {
		return nil
	}
	return b.node.backups.Files(isWanted)
}

// eraseMirrors implements [erase.Mirrors].
type eraseMirrors struct{ node *Node }

func (m eraseMirrors) All(ctx context.Context) []string { return m.node.surveyOfCopies().All(ctx) }

func (m eraseMirrors) Outdated() []string {
	if m.node.main == nil {
		return nil
	}
	return m.node.main.OutdatedMirrors()
}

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

// AllCommits gives the name that a file has left its revisions under that name.
func (w eraseWiki) AllCommits(path string) ([]storage.Hash, error) {
	all, err := w.node.wiki.Pages.AllCommits(page.Name(pageName(path)))
	if _, isFile := page.FileOfPath(path); isFile && isVacant(err) {
		return w.History(path)
	}
	return all, err
}

// isVacant reports whether an error of [page.Service.AllCommits] says that no page has the name.
func isVacant(err error) bool {
	_, moved := errors.AsType[*page.EditError](err)
	return moved || errors.Is(err, page.ErrNoPage)
}

func (w eraseWiki) History(path string) ([]storage.Hash, error) {
	all, err := w.node.wiki.Pages.AllCommits(page.Name(pageName(path)))
	if err != nil && !isVacant(err) {
		return nil, err
	}
	revisions, err := w.node.store.Revisions(path)
	for _, r := range revisions {
		all = append(all, r.Hash)
	}
	slices.SortFunc(all, storage.Hash.Compare)
	return slices.Compact(all), err
}

func (w eraseWiki) PageNames(path string) ([]string, error) {
	pages, name := w.node.wiki.Pages, pageName(path)
	present := cmp.Or(string(pages.RenamedTo(page.Name(name))), name)
	names, err := pages.OldNames(present)
	names = append(names, name, present)
	slices.Sort(names)
	return slices.Compact(names), err
}

func (w eraseWiki) Widens(from, to string) bool {
	return w.node.wiki.Readers.Widens(pageName(from), pageName(to))
}

func (w eraseWiki) GuestLinks(by authz.Principal, folder string) ([]api.GuestLink, error) {
	return w.node.guests.Visible(by, folder)
}

func (w eraseWiki) Accounts(isWanted func(string) bool) ([]string, error) {
	return directory.UsersWith(w.node.store, isWanted)
}

// Search counts no page as indexed unless it has all results.
func (w eraseWiki) Search(ctx context.Context, phrase string) (paths map[string]bool, indexed uint64) {
	index := w.node.wiki.Search
	paths, indexed = map[string]bool{}, index.Position()
	quoted := `"` + strings.ReplaceAll(phrase, `"`, " ") + `"`
	found, err := index.Search(ctx, search.Query{Text: quoted, Limit: search.MaxFound})
	for _, hit := range found.Items {
		paths[page.Name(hit.Path).Path()] = true
	}
	if err != nil || found.Total > search.MaxFound {
		return paths, 0
	}
	return paths, min(indexed, index.Position()) // another erasure may have emptied it
}

func (w eraseWiki) HasPhrase(ctx context.Context, text []byte, phrase string) bool {
	return w.node.wiki.Search.HasPhrase(ctx, text, phrase)
}

func (w eraseWiki) DocumentText(path string, commit storage.Hash) (text string, isWhole bool) {
	if w.node.documents == nil {
		return "", false
	}
	return w.node.documents.TextOf(path, commit)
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

func (g eraseGit) Plan(ctx context.Context, commits []storage.Hash, erasure api.GitErasure) (api.MainRewrite, []storage.Hash, error) {
	return splitRewrite(g.PlanErasure(ctx, commits, erasure))
}

func (g eraseGit) Prepare(ctx context.Context, commits []storage.Hash, erasure api.GitErasure) (api.MainRewrite, []storage.Hash, error) {
	return splitRewrite(g.PrepareErasure(ctx, commits, erasure))
}

func splitRewrite(r gitmain.Rewrite, err error) (api.MainRewrite, []storage.Hash, error) {
	return api.MainRewrite{Dropped: r.Dropped, Kept: r.Kept, Files: r.Files}, r.Pushes, err
}

// eraseMesh implements [erase.Mesh].
type eraseMesh struct{ uniqueNames }

func (m eraseMesh) Peers() []storage.NodeID {
	return api.Map(peersOf(m.Node), func(p blob.Peer) storage.NodeID { return p.Node })
}
