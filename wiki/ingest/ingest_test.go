package ingest

import (
	"cmp"
	"context"
	"encoding/hex"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/page/editkind"
)

// The versions of one page. The wiki and the source change different paragraphs of the original.
const (
	original = "The pump stands in the shed.\n\nOil it in spring.\n\nThe key hangs by the door.\n"
	inWiki   = "The pump stands in the barn.\n\nOil it in spring.\n\nThe key hangs by the door.\n"
	inSource = "The pump stands in the shed.\n\nOil it in spring.\n\nThe key hangs by the gate.\n"
	merged   = "The pump stands in the barn.\n\nOil it in spring.\n\nThe key hangs by the gate.\n"
	deleted  = "(deleted)"
)

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

// wiki has imported the original as the page Pump.
type wiki struct {
	t     *testing.T
	store *storage.Store
	pages *page.Service
}

func newWiki(t *testing.T) wiki {
	store := must(storage.Open(storage.Config{Dir: "data", FS: vfs.NewMem()}))
	t.Cleanup(func() { store.Close() })
	w := wiki{t, store, page.NewService(page.Config{Store: store})}
	w.wantImport(api.ImportOptions{}, original, api.ImportCreated)
	return w
}

func (w wiki) wantImport(options api.ImportOptions, text string, want api.ImportOutcome) {
	w.t.Helper()
	batch := Batch{Store: w.store, Pages: w.pages, Options: options}
	got := must(batch.Apply(w.t.Context(), []api.ImportItem{{Path: "Pump", Text: text, Author: "ann"}}))[0]
	if got.Outcome != want {
		w.t.Errorf("import with %+v: got %s (%s), want %s", options, got.Outcome, got.Detail, want)
	}
}

func (w wiki) edit(text string) {
	must(w.pages.Save(w.t.Context(), page.Edit{Name: "Pump", Text: []byte(text), Delete: text == deleted, Mode: page.OnTop, Author: "bob"}))
}

// wantVersions compares the texts of the heads at path with want, in any order.
func (w wiki) wantVersions(path string, want ...string) {
	w.t.Helper()
	got := api.Map(must(w.store.Heads(path)), func(head storage.Head) string {
		if head.Kind == storage.KindDelete {
			return deleted
		}
		return string(must(w.store.Content(head.Hash)))
	})
	slices.Sort(got)
	slices.Sort(want)
	if !slices.Equal(got, want) {
		w.t.Errorf("%s has the versions %q, want %q", path, got, want)
	}
}

func TestSecondImportLosesNoWork(t *testing.T) {
	var same api.ImportOptions
	overwrite, other := api.ImportOptions{Overwrite: true}, api.ImportOptions{Source: "other"}
	clashing := strings.Replace(original, "shed", "cellar", 1)
	for name, c := range map[string]struct {
		edit, text string
		options    api.ImportOptions
		outcome    api.ImportOutcome
		versions   []string
	}{
		"only the source has changed":      {"", inSource, same, api.ImportUpdated, []string{inSource}},
		"only the wiki has changed":        {inWiki, original, same, api.ImportUnchanged, []string{inWiki}},
		"both have changed":                {inWiki, inSource, same, api.ImportMerged, []string{merged}},
		"both have changed one word":       {inWiki, clashing, same, api.ImportConflict, []string{inWiki, clashing}},
		"the source has the wiki's edit":   {inWiki, merged, same, api.ImportUpdated, []string{merged}},
		"a similar page of another source": {"", inSource, other, api.ImportConflict, []string{original, inSource}},
		"deleted in the wiki":              {deleted, inSource, same, api.ImportKeptDeleted, []string{deleted}},
		"overwritten on request":           {inWiki, inSource, overwrite, api.ImportOverwritten, []string{inSource}},
		"an empty file overwrites nothing": {"", "\n", overwrite, api.ImportFailed, []string{original}},
	} {
		t.Run(name, func(t *testing.T) {
			w := newWiki(t)
			if c.edit != "" {
				w.edit(c.edit)
			}
			dryRun := c.options
			dryRun.DryRun = true
			w.wantImport(dryRun, c.text, c.outcome)
			w.wantVersions("Pump.md", cmp.Or(c.edit, original))
			w.wantImport(c.options, c.text, c.outcome)
			w.wantVersions("Pump.md", c.versions...)
		})
	}
}

func TestImportFollowsARename(t *testing.T) {
	w := newWiki(t)
	head := must(w.store.Heads("Pump.md"))[0].Hash
	must(w.pages.Move(t.Context(), editkind.Move, "bob", "", []page.Step{{
		{Kind: storage.KindPage, Path: "Well.md", Content: []byte(original), From: &storage.Source{Path: "Pump.md", Commit: head}},
		{Kind: storage.KindDelete, Path: "Pump.md", Parents: []storage.Hash{head}},
	}}, nil))
	w.wantImport(api.ImportOptions{}, inSource, api.ImportUpdated)
	w.wantVersions("Well.md", inSource)
	w.wantVersions("Pump.md", deleted)
}

func TestImportBringsNoErasedTextBack(t *testing.T) {
	w := newWiki(t)
	imported := must(w.store.Heads("Pump.md"))[0].Hash
	w.edit(inWiki)
	w.store.Hide(map[storage.Hash]storage.Erasure{imported: {}})
	overwrite := api.ImportOptions{Overwrite: true}
	w.wantImport(overwrite, original, api.ImportKeptDeleted)
	w.wantImport(api.ImportOptions{}, inSource, api.ImportKeptDeleted)
	w.wantVersions("Pump.md", inWiki)
	w.wantImport(overwrite, merged, api.ImportOverwritten)
}

// racingStore lets somebody else save between the plan of an import and its first commit.
type racingStore struct {
	page.Store
	interfere func()
}

func (s racingStore) Save(ctx context.Context, drafts ...storage.Draft) ([]*storage.Commit, error) {
	s.interfere()
	return s.Store.Save(ctx, drafts...)
}

func TestEditDuringAnImportIsMerged(t *testing.T) {
	w := newWiki(t)
	batch := Batch{Store: racingStore{w.store, sync.OnceFunc(func() { w.edit(inWiki) })}, Pages: w.pages}
	results := must(batch.Apply(t.Context(), []api.ImportItem{{Path: "Pump", Text: inSource}, {Path: "../Bad"}, {Path: "New", Text: "a"}}))
	got := api.Map(results, func(r api.ImportResult) api.ImportOutcome { return r.Outcome })
	if want := []api.ImportOutcome{api.ImportMerged, api.ImportFailed, api.ImportCreated}; !slices.Equal(got, want) {
		t.Errorf("got the outcomes %v, want %v", got, want)
	}
	w.wantVersions("Pump.md", merged)
}

func TestImportedFileReplacesOnlyItsOwnVersion(t *testing.T) {
	w := newWiki(t)
	manifestOf := func(content string) *storage.Manifest {
		return must(w.store.Upload(t.Context(), strings.NewReader(content), 100)).Manifest()
	}
	wantImport := func(content string, want api.ImportOutcome, versions int) {
		t.Helper()
		batch := Batch{Store: w.store, Pages: w.pages, Upload: manifestOf(content)}
		item := api.ImportItem{Path: "a.txt", SHA256: hex.EncodeToString(batch.Upload.SHA256[:])}
		got := must(batch.Apply(t.Context(), []api.ImportItem{item}))[0].Outcome
		if heads := must(w.pages.File("a.txt")).Heads; got != want || len(heads) != versions {
			t.Errorf("%s: got %s with %d versions, want %s with %d", content, got, len(heads), want, versions)
		}
	}
	wantImport("first", api.ImportCreated, 1)
	wantImport("second", api.ImportUpdated, 1)
	must(w.pages.SaveFile(t.Context(), page.FileEdit{Name: "a.txt", Manifest: manifestOf("uploaded"), Mode: page.OnTop}))
	wantImport("second", api.ImportUnchanged, 1)
	wantImport("third", api.ImportConflict, 2)
}
