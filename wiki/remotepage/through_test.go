package remotepage_test

import (
	"context"
	"errors"
	"net/http/httptest"
	"testing"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/api/nodeinfo"
	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/remotepage"
	"github.com/erwik/erwik/wiki/server"
)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func openWiki(t *testing.T, cfg server.Config) (*server.Server, *storage.Store) {
	store, err := storage.Open(storage.Config{Dir: t.TempDir(), Name: "e1"})
	must(t, err)
	t.Cleanup(func() { store.Close() })
	cfg.Store = store
	wiki, err := server.New(cfg)
	must(t, err)
	t.Cleanup(func() { wiki.Close() })
	return wiki, store
}

func put(t *testing.T, wiki *server.Server, name page.Name, text string) storage.Hash {
	t.Helper()
	saved, err := wiki.Pages.Save(t.Context(), page.Edit{Name: name, Text: []byte(text), Mode: page.OnTop, Author: "ann"})
	must(t, err)
	return saved.Commit.Hash
}

// lend answers as a neighbor with this store does.
func lend(store *storage.Store) server.ReadRemote {
	return func(_ context.Context, path string) (int, []storage.Record, string, error) {
		heads, err := store.Heads(path)
		if err != nil {
			return 0, nil, "", err
		}
		var records []storage.Record
		for _, head := range heads {
			record, err := store.Record(head.Hash)
			if err != nil {
				return 0, nil, "", err
			}
			records = append(records, record)
		}
		return len(records), records, "source", nil
	}
}

func silent(context.Context, string) (int, []storage.Record, string, error) {
	return 0, nil, "", errors.New("no answer")
}

func copying() *api.Copy { return &api.Copy{Held: 1, Missing: 99} }

func TestRead(t *testing.T) {
	source, sourceStore := openWiki(t, server.Config{})
	put(t, source, "Page", "old\n")
	put(t, source, "Page", "new\n")
	for name, c := range map[string]struct {
		cfg        server.Config
		page       page.Name
		text, from string
		outdated   bool
	}{
		"whole":               {cfg: server.Config{ReadRemote: lend(sourceStore)}, page: "Own", text: "own\n"},
		"lent":                {server.Config{ReadRemote: lend(sourceStore), NodeInfo: nodeinfo.Source{Copying: copying}}, "Page", "new\n", "source", false},
		"nowhere":             {server.Config{ReadRemote: lend(sourceStore), NodeInfo: nodeinfo.Source{Copying: copying}}, "None", "", "", false},
		"only here":           {server.Config{ReadRemote: lend(sourceStore), NodeInfo: nodeinfo.Source{Copying: copying}}, "Own", "own\n", "", true},
		"no answer":           {server.Config{ReadRemote: silent, NodeInfo: nodeinfo.Source{Copying: copying}}, "Own", "own\n", "", true},
		"no answer, not here": {server.Config{ReadRemote: silent, NodeInfo: nodeinfo.Source{Copying: copying}}, "Page", "", "", true},
	} {
		wiki, _ := openWiki(t, c.cfg)
		put(t, wiki, "Own", "own\n")
		w := httptest.NewRecorder()
		got, err := remotepage.Read(wiki.View, w, httptest.NewRequest("GET", "/", nil), c.page)
		must(t, err)
		marked := w.Header().Get(remotepage.OutdatedHeader) != ""
		if string(got.Text) != c.text || got.From != c.from || got.Outdated != c.outdated || marked != c.outdated {
			t.Errorf("%s: %q from %q, outdated %v, marked %v", name, got.Text, got.From, got.Outdated, marked)
		}
	}
}

// TestSaveOfOldText: the copy has come as far as a text to which the edit returns. That is no "unchanged".
func TestSaveOfOldText(t *testing.T) {
	refuse := func(context.Context, authz.Identity, page.Edit) (page.Saved, error) {
		return page.Saved{}, errors.New("no answer")
	}
	wiki, _ := openWiki(t, server.Config{NodeInfo: nodeinfo.Source{Copying: copying}, SaveRemote: refuse})
	put(t, wiki, "Page", "old\n")
	edit := page.Edit{Name: "Page", Text: []byte("old\n"), Base: []storage.Hash{{1}}}
	if _, err := remotepage.Save(t.Context(), wiki.View, edit); !errors.Is(err, page.ErrUnknownBase) {
		t.Errorf("got %v, want an unknown base", err)
	}
}
