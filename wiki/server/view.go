package server

import (
	"context"
	"io"
	"net/http"
	"time"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/internal/lib/task"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/folder"
	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/scoped"
	"github.com/erwik/erwik/wiki/search"
)

// For returns the server as a principal may use it: what it may not read is missing from Store, Pages,
// Catalog, Federated and [Server.Find], and what it may not write is refused. Handlers get nothing else.
//
// Store goes by the name under which a commit was saved. Pages also checks the present name of its page, so old
// revisions that a handler shows must come from there.
func (s *Server) For(p authz.Principal) *Server {
	whole := s.whole
	if !p.Accounts {
		return whole
	}
	store := scopedStore{scoped.New(whole.Store, p), whole.Store}
	var visible func(name string) bool
	if p.Reads != nil {
		visible = p.Reads.Has
	}
	pages := whole.Pages.Through(store, visible, p.CheckWrite)
	readers := whole.Readers.For(p)
	catalog := whole.Catalog.Within(pages, p.Reads, p.Writes)
	catalog.Readers = readers

	// A field that is not named here stays empty, so a new one shows nothing until somebody has decided that it may.
	view := &Server{
		// These are filtered. Search cannot be, so handlers call Find.
		Principal: p,
		Store:     store,
		Pages:     pages,
		Catalog:   catalog,
		Readers:   readers,
		Federated: whole.Federated.Within(p.Reads),
		Folders:   noFolders,

		// These can name pages, so whoever uses one checks the principal.
		MeshEvents: whole.MeshEvents,
		PageEvents: whole.PageEvents,
		NodeEvents: whole.NodeEvents,
		Doctor:     whole.Doctor,
		Backup:     whole.Backup,
		BackupWith: whole.BackupWith,
		Order:      whole.Order,
		ReadRemote: whole.ReadRemote,
		SaveRemote: whole.SaveRemote,
		shared:     whole.shared,

		// These are about the node and the mesh.
		Mesh:     whole.Mesh,
		Topology: whole.Topology,
		Node:     whole.Node,
		NodeName: whole.NodeName,
		Version:  whole.Version,
		Git:      whole.Git,
		OnMain:   whole.OnMain,

		// These are settings and tools.
		Private:    whole.Private,
		HasSession: whole.HasSession,
		Team:       whole.Team,
		LineBreaks: whole.LineBreaks,
		Created:    whole.Created,
		Credits:    whole.Credits,
		Markdown:   whole.Markdown,
		Metrics:    whole.Metrics,
		Limits:     whole.Limits,
		Guard:      whole.Guard,
		Log:        whole.Log,
		ShowError:  whole.ShowError,
	}
	whole.shareNodeInfo(view)
	if p.Reads == nil { // the states of folders name files
		view.Folders = whole.Folders
	}
	if p.Can(authz.Read) {
		view.Services = whole.Services
		view.Registry = whole.Registry
	}
	return view
}

func noFolders() []folder.Status { return nil }

type scopedStore struct {
	page.Store
	unnamed
}

// unnamed is the part of [Store] that takes no name of a page or file.
type unnamed interface {
	FileChunks
	Node() storage.NodeID
	Stats() storage.Stats
	Vector() map[storage.LogID]uint64
	Backup(ctx context.Context, w io.Writer) error
}

// Find searches the pages that the principal may read.
func (s *Server) Find(ctx context.Context, query string, skip, limit int) (results []search.Result, total int, err error) {
	if s.Principal.Reads == nil {
		return s.whole.Search.Search(ctx, query, skip, limit)
	}
	return s.whole.Search.SearchVisible(ctx, query, skip, limit, s.Principal.Reads.Has)
}

// FindHits is [Server.Find] with all that [search.Index.Find] tells. The type of the result is internal, and may change
// in any release.
func (s *Server) FindHits(ctx context.Context, query string, skip, limit int) (api.SearchResponse, error) {
	if s.Principal.Reads == nil {
		return s.whole.Search.Find(ctx, query, skip, limit, nil)
	}
	return s.whole.Search.Find(ctx, query, skip, limit, s.Principal.Reads.Has)
}

// FindCurrentFirst is [Server.FindHits] with the archived pages behind all others, and marked.
func (s *Server) FindCurrentFirst(ctx context.Context, query string, skip, limit int) (api.SearchResponse, error) {
	var visible func(string) bool
	if s.Principal.Reads != nil {
		visible = s.Principal.Reads.Has
	}
	return s.whole.Search.FindCurrentFirst(ctx, query, skip, limit, visible, s.Catalog.Archived())
}

// Audience returns a text that is equal for names with the same readers, and empty if everybody may read.
func (s *Server) Audience(name string) string {
	if s.Guard.authority == nil {
		return ""
	}
	return s.Guard.authority.Audience(name)
}

// DisplayName returns what people call a user, or "" if there is only the login. See also [Server.RightsChanged].
func (s *Server) DisplayName(userID string) string {
	if s.Guard.authority == nil {
		return ""
	}
	return s.Guard.authority.DisplayName(userID)
}

// IsNewAndOpen reports whether pages should say that everybody can edit: the wiki is new, and has neither access rules
// nor an edit token.
func (s *Server) IsNewAndOpen() bool {
	return !s.Guard.HasEditToken() && s.Guard.authority != nil && s.Guard.authority.IsNewAndOpen()
}

// isOccupied reports whether any page or file has a name or lies below it.
func (s *Server) isOccupied(folder string) (bool, error) {
	pages := s.whole.Pages
	if pages.Exists(folder) || pages.Exists(page.FilesFolder+folder) {
		return true, nil
	}
	if s.whole.Catalog.Count(folder) > 0 { // also pages that come with the program
		return true, nil
	}
	for after := ""; ; {
		below, next, err := pages.Pages(folder+"/", after, 1)
		if err != nil || len(below) > 0 {
			return len(below) > 0, err
		}
		if after = next; next == "" {
			break
		}
	}
	for after := ""; ; {
		files, next, err := pages.Files(folder+"/", after, 1)
		if err != nil || len(files) > 0 || next == "" {
			return len(files) > 0, err
		}
		after = next
	}
}

// RightsChanged is closed when anybody's rights may have changed.
func (s *Server) RightsChanged() <-chan struct{} {
	if s.Guard.authority == nil {
		return nil
	}
	return s.Guard.authority.Changed()
}

// commitWait is how long the event of a commit waits for the commit itself.
const commitWait = 5 * time.Second

// mayReceive reports whether the caller of a stream may get an event, by its present rights.
func (s *Server) mayReceive(r *http.Request, e Event) bool {
	p := s.Guard.Identify(r)
	if !p.Accounts || p.Can(authz.Admin) {
		return true
	}
	switch e := e.(type) {
	case changeEvent:
		return p.CanRead(string(e.name))
	case announcement:
		return p.CanRead(e.page)
	case interface{ Commit() (storage.Hash, bool) }:
		if hash, isCommit := e.Commit(); isCommit { // its name may be cut, and its rule still on the way
			c := s.awaitCommit(r.Context(), hash)
			return c != nil && s.Guard.Identify(r).CanRead(ShownPath(c.Path))
		}
	}
	return true
}

func (s *Server) awaitCommit(ctx context.Context, hash storage.Hash) *storage.Commit {
	ctx, cancel := context.WithTimeout(ctx, commitWait)
	defer cancel()
	for ; ctx.Err() == nil; task.Sleep(ctx, 20*time.Millisecond) {
		if c, err := s.whole.Store.Commit(hash); err == nil {
			return c
		}
	}
	return nil
}
