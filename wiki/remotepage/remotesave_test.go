package remotepage_test

import (
	"context"
	"errors"
	"net"
	"testing"

	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/remotepage"
	"github.com/erwik/erwik/wiki/server"
)

// neighbor is a mesh whose only other node has a receiver.
type neighbor struct {
	receiver *remotepage.Receiver
	refusal  error // of reading through it
}

func (n neighbor) ReadThrough(context.Context, string) (int, []storage.Record, string, error) {
	return 1, nil, "e1", n.refusal
}

func (neighbor) Lenders() []storage.NodeID { return []storage.NodeID{{1}} }

func (n neighbor) OpenStream(context.Context, storage.NodeID, string) (net.Conn, error) {
	near, far := net.Pipe()
	n.receiver.Serve(storage.NodeID{2}, far)
	return near, nil
}

func TestNeighborMergesTheEdit(t *testing.T) {
	wiki, store := openWiki(t, server.Config{})
	receiver := remotepage.NewReceiver(wiki, store)
	defer receiver.Close()
	base := put(t, wiki, "Page", "one\n\ntwo\n\nthree\n")
	put(t, wiki, "Page", "one\n\ntwo\n\n三\n")
	edit := page.Edit{Name: "Page", Text: []byte("一\n\ntwo\n\nthree\n"), Base: []storage.Hash{base}, Author: "bob"}
	wantText := func(when, want string) {
		t.Helper()
		p, err := wiki.Pages.Page(t.Context(), "Page")
		must(t, err)
		if string(p.Text) != want {
			t.Errorf("%s: the page reads %q, want %q", when, p.Text, want)
		}
	}

	unknownRules := remotepage.Sender{Mesh: neighbor{receiver, errors.New("rules are missing")}}
	if _, err := unknownRules.Save(t.Context(), authz.Identity{}, edit); err == nil {
		t.Error("an edit was sent although the page may not be read through the neighbor")
	}
	wantText("after the refusal", "one\n\ntwo\n\n三\n")

	sender := remotepage.Sender{Mesh: neighbor{receiver: receiver}}
	saved, err := sender.Save(t.Context(), authz.Identity{}, edit)
	if err != nil || !saved.Merged {
		t.Fatalf("got %+v, %v; want a merge", saved, err)
	}
	wantText("after the merge", "一\n\ntwo\n\n三\n")

	edit.Text = []byte("uno\n\ntwo\n\nthree\n")
	if _, err := sender.Save(t.Context(), authz.Identity{}, edit); err == nil {
		t.Error("a conflicting edit was saved")
	}
	wantText("after the conflict", "一\n\ntwo\n\n三\n")
}
