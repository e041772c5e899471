// This file lets a node that is still copying accept an edit whose base has not arrived: a neighbor that
// has the base merges and saves it. The sender checks the author's rights, and the neighbor trusts it as any member.

package remotepage

import (
	"context"
	"errors"
	"fmt"
	"net"
	"time"

	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/internal/lib/jsonline"
	"github.com/erwik/erwik/internal/lib/task"
	"github.com/erwik/erwik/internal/rpc"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/server"
)

// SaveStream carries one edit as a line of JSON, and one line back.
const SaveStream = "erwik-save"

const (
	saveTime = 10 * time.Second
	maxSaves = 4                       // that a node works on at the same time
	maxEdit  = 2*page.MaxText + 64<<10 // bytes of JSON
)

// request is an edit whose author the sender has authorized.
type request struct {
	Page     string         `json:"page"`
	Text     []byte         `json:"text,omitempty"`
	Delete   bool           `json:"delete,omitempty"`
	Base     []storage.Hash `json:"base"`
	Beside   bool           `json:"beside,omitempty"`
	Ask      bool           `json:"ask,omitempty"`
	Ends     bool           `json:"ends_conflict,omitempty"`
	Author   string         `json:"author,omitempty"`
	Summary  string         `json:"summary,omitempty"`
	User     string         `json:"user,omitempty"`
	UserName string         `json:"user_name,omitempty"`
}

type response struct {
	Error     string         `json:"error,omitempty"`
	Commit    storage.Hash   `json:"commit,omitzero"`
	Heads     []storage.Hash `json:"heads,omitempty"`
	Created   bool           `json:"created,omitempty"`
	Merged    bool           `json:"merged,omitempty"`
	Unchanged bool           `json:"unchanged,omitempty"`
	SameLine  bool           `json:"same_line,omitempty"`
	Warnings  []string       `json:"warnings,omitempty"`
}

// Mesh leads to the neighbors that have all that this node lacks.
type Mesh interface {
	rpc.Mesh
	ReadThrough(ctx context.Context, path string) (heads int, records []storage.Record, from string, err error)
	Lenders() []storage.NodeID
}

// Sender passes edits to a neighbor.
type Sender struct{ Mesh Mesh }

// Save has a neighbor save an edit. Of the result's commit, only the hash is set.
func (s Sender) Save(ctx context.Context, by authz.Identity, e page.Edit) (page.Saved, error) {
	// Only a page that may be read through a neighbor is under rules that this node knows.
	heads, _, _, err := s.Mesh.ReadThrough(ctx, e.Name.Path())
	lenders := s.Mesh.Lenders()
	if err != nil || heads == 0 || len(lenders) == 0 {
		return page.Saved{}, errors.Join(errors.New("no neighbor lends the page"), err)
	}
	edit := request{
		Page: string(e.Name), Text: e.Text, Delete: e.Delete, Base: e.Base, Beside: e.Mode == page.Beside, Ask: e.Ask,
		Ends: e.EndsConflict, Author: e.Author, Summary: e.Summary, User: by.User, UserName: by.Name,
	}
	got, err := rpc.Call[response](ctx, s.Mesh, lenders[0], SaveStream, edit, rpc.Limits{Time: saveTime})
	if err != nil {
		return page.Saved{}, err
	}
	if got.Error != "" {
		return page.Saved{}, fmt.Errorf("the neighbor refused the edit: %.200s", got.Error)
	}
	return page.Saved{
		Name: e.Name, Commit: &storage.Commit{Hash: got.Commit}, Heads: got.Heads,
		Created: got.Created, Merged: got.Merged, Unchanged: got.Unchanged, SameLine: got.SameLine, Warnings: got.Warnings,
	}, nil
}

// Receiver saves the edits of copying neighbors. Close it before the wiki.
type Receiver struct {
	wiki  *server.Server
	store *storage.Store
	tasks *task.Group
	slots chan struct{}
}

// NewReceiver returns a receiver for a wiki and its store.
func NewReceiver(wiki *server.Server, store *storage.Store) *Receiver {
	return &Receiver{wiki, store, task.NewGroup(context.Background()), make(chan struct{}, maxSaves)}
}

// Close waits for the running saves, and admits no more.
func (r *Receiver) Close() error { return r.tasks.Close() }

// Serve takes over a stream of another node.
func (r *Receiver) Serve(_ storage.NodeID, conn net.Conn) {
	if !r.tasks.Go(func(ctx context.Context) { r.serve(ctx, conn) }) {
		conn.Close()
	}
}

// serve takes a slot before it reads, unlike [rpc.Handle], so that waiting edits take no memory.
func (r *Receiver) serve(ctx context.Context, conn net.Conn) {
	ctx, cancel := context.WithTimeout(ctx, saveTime)
	defer cancel()
	conn = rpc.Bind(ctx, conn)
	defer conn.Close()
	select {
	case r.slots <- struct{}{}:
		defer func() { <-r.slots }()
	case <-ctx.Done():
		return
	}
	lines := jsonline.NewLimited(conn, maxEdit)
	result, err := r.save(ctx, lines)
	if err != nil {
		result = response{Error: err.Error()}
	}
	_ = jsonline.Send(lines, result) // the sender reports a failure
}

func (r *Receiver) save(ctx context.Context, lines *jsonline.Conn) (response, error) {
	e, err := jsonline.Receive[request](lines)
	if err != nil {
		return response{}, err
	}
	name, err := page.ParseName(e.Page)
	if err != nil {
		return response{}, err
	}
	by := authz.Credentials{Unlocked: true}.Principal()
	by.Identity, by.Accounts = authz.Identity{User: e.User, Name: e.UserName}, true
	mode := page.Merge
	if e.Beside {
		mode = page.Beside
	}
	saved, err := r.wiki.For(by).Pages.Save(ctx, page.Edit{
		Name: name, Text: e.Text, Delete: e.Delete, Base: e.Base, Mode: mode, Ask: e.Ask, EndsConflict: e.Ends,
		Author: e.Author, Summary: e.Summary,
		Allow: func(heads []storage.Hash, _ bool) error { return r.checkUnmoved(name, heads) },
	})
	if err != nil {
		return response{}, err
	}
	return response{
		Commit: saved.Commit.Hash, Heads: saved.Heads,
		Created: saved.Created, Merged: saved.Merged, Unchanged: saved.Unchanged, SameLine: saved.SameLine, Warnings: saved.Warnings,
	}, nil
}

// checkUnmoved keeps an edit from following a move: its sender has checked the rights for one name only.
func (r *Receiver) checkUnmoved(name page.Name, heads []storage.Hash) error {
	for _, head := range heads {
		c, err := r.store.Commit(head)
		if err != nil {
			return err
		}
		if c.Path != name.Path() {
			return errors.New("the page was moved")
		}
	}
	return nil
}
