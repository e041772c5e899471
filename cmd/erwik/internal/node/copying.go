package node

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"time"

	"github.com/erwik/erwik/internal/route"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/page"
)

// saveStream carries one edit from a copying node to a neighbor that has its base, and the result back.
const saveStream = "erwik-save"

const (
	remoteSaveTime = 10 * time.Second
	maxRemoteSaves = 4                       // that a node works on at the same time
	maxRemoteEdit  = 2*page.MaxText + 64<<10 // bytes of JSON
)

// remoteEdit is an edit whose author the sender has authorized.
type remoteEdit struct {
	Page     string         `json:"page"`
	Text     []byte         `json:"text,omitempty"`
	Delete   bool           `json:"delete,omitempty"`
	Base     []storage.Hash `json:"base"`
	Beside   bool           `json:"beside,omitempty"`
	Author   string         `json:"author,omitempty"`
	Summary  string         `json:"summary,omitempty"`
	User     string         `json:"user,omitempty"`
	UserName string         `json:"user_name,omitempty"`
}

type remoteSaved struct {
	Error     string         `json:"error,omitempty"`
	Commit    storage.Hash   `json:"commit,omitzero"`
	Heads     []storage.Hash `json:"heads,omitempty"`
	Created   bool           `json:"created,omitempty"`
	Merged    bool           `json:"merged,omitempty"`
	Unchanged bool           `json:"unchanged,omitempty"`
	SameLine  bool           `json:"same_line,omitempty"`
}

// saveRemote has a neighbor save an edit. Of the result's commit, only the hash is set.
func (n *Node) saveRemote(ctx context.Context, by route.Identity, e page.Edit) (page.Saved, error) {
	// Only a page that may be read through a neighbor is under rules that this node knows.
	heads, _, _, err := n.member.ReadThrough(ctx, e.Name.Path())
	lenders := n.member.Lenders()
	if err != nil || heads == 0 || len(lenders) == 0 {
		return page.Saved{}, errors.Join(errors.New("no neighbor lends the page"), err)
	}
	ctx, cancel := context.WithTimeout(ctx, remoteSaveTime)
	defer cancel()
	conn, err := n.member.OpenStream(ctx, lenders[0], saveStream)
	if err != nil {
		return page.Saved{}, err
	}
	defer conn.Close()
	defer context.AfterFunc(ctx, func() { conn.Close() })()
	err = json.NewEncoder(conn).Encode(remoteEdit{
		Page: string(e.Name), Text: e.Text, Delete: e.Delete, Base: e.Base, Beside: e.Beside,
		Author: e.Author, Summary: e.Summary, User: by.User, UserName: by.Name,
	})
	if err != nil {
		return page.Saved{}, err
	}
	var got remoteSaved
	if err := json.NewDecoder(io.LimitReader(conn, maxRemoteEdit)).Decode(&got); err != nil {
		return page.Saved{}, err
	}
	if got.Error != "" {
		return page.Saved{}, fmt.Errorf("the neighbor refused the edit: %.200s", got.Error)
	}
	return page.Saved{
		Name: e.Name, Commit: &storage.Commit{Hash: got.Commit}, Heads: got.Heads,
		Created: got.Created, Merged: got.Merged, Unchanged: got.Unchanged, SameLine: got.SameLine,
	}, nil
}

// serveRemoteSaves saves the edits of copying neighbors.
func (n *Node) serveRemoteSaves() error {
	slots := make(chan struct{}, maxRemoteSaves)
	running, stop := context.WithCancel(context.Background())
	n.onClose(func() error {
		stop()
		for range maxRemoteSaves { // waits for the running saves, and admits no more
			slots <- struct{}{}
		}
		return nil
	})
	return n.member.HandleStream(saveStream, func(from storage.NodeID, conn net.Conn) {
		defer conn.Close()
		ctx, cancel := context.WithTimeout(running, remoteSaveTime)
		defer cancel()
		defer context.AfterFunc(ctx, func() { conn.Close() })()
		select {
		case slots <- struct{}{}:
			defer func() { <-slots }()
		case <-ctx.Done():
			return
		}
		result, err := n.saveForNeighbor(ctx, conn)
		if err != nil {
			result = remoteSaved{Error: err.Error()}
		}
		if err := json.NewEncoder(conn).Encode(result); err != nil {
			n.log.Debug("answer the edit of a neighbor", "node", from.Short(), "err", err)
		}
	})
}

func (n *Node) saveForNeighbor(ctx context.Context, request io.Reader) (remoteSaved, error) {
	var e remoteEdit
	if err := json.NewDecoder(io.LimitReader(request, maxRemoteEdit)).Decode(&e); err != nil {
		return remoteSaved{}, err
	}
	name, err := page.ParseName(e.Page)
	if err != nil {
		return remoteSaved{}, err
	}
	by := route.Credentials{Unlocked: true}.Principal()
	by.Identity, by.Accounts = route.Identity{User: e.User, Name: e.UserName}, true
	saved, err := n.wiki.For(by).Pages.Save(ctx, page.Edit{
		Name: name, Text: e.Text, Delete: e.Delete, Base: e.Base, Beside: e.Beside, Author: e.Author, Summary: e.Summary,
		Allow: func(heads []storage.Hash, _ bool) error { return n.checkUnmoved(name, heads) },
	})
	if err != nil {
		return remoteSaved{}, err
	}
	return remoteSaved{
		Commit: saved.Commit.Hash, Heads: saved.Heads,
		Created: saved.Created, Merged: saved.Merged, Unchanged: saved.Unchanged, SameLine: saved.SameLine,
	}, nil
}

// checkUnmoved keeps an edit from following a move: its sender has checked the rights for one name only.
func (n *Node) checkUnmoved(name page.Name, heads []storage.Hash) error {
	for _, head := range heads {
		c, err := n.store.Commit(head)
		if err != nil {
			return err
		}
		if c.Path != name.Path() {
			return errors.New("the page was moved")
		}
	}
	return nil
}

// HoldsRules lets the mesh check that a neighbor's page is under no rule that has yet to arrive.
func (g greeter) HoldsRules(greeting json.RawMessage) bool {
	select {
	case <-g.accessOpen:
		return g.access.Holds(greeting)
	default:
		return false
	}
}
