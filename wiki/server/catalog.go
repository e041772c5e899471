package server

import (
	"bytes"
	"context"
	"fmt"
	"time"

	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/catalog/snapshot"
	"github.com/erwik/erwik/wiki/catalog/stamp"
	"github.com/erwik/erwik/wiki/markdown"
	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/rename"
)

// This file connects the catalog to the store and to the disk.

// stampCommits notes whose heads have changed. It runs inside saves, so no view after a save misses it.
func stampCommits(stamps *stamp.Table, commits []storage.Committed) {
	for i := range commits {
		c := &commits[i]
		if c.MembersChanged || len(c.Moved) > 0 {
			stamps.TouchAll()
		}
		if name, listed := page.ShownPath(c.Path); listed {
			stamps.Touch(stamp.Heads, name)
		}
	}
}

// snapshotEvery is how often the catalog may write a snapshot, besides at Close.
const snapshotEvery = 30 * time.Second

// snapshotIn returns the place of the catalog's snapshot, or nil without a folder.
func (s *Server) snapshotIn(dir string) *snapshot.File {
	if dir == "" {
		return nil
	}
	return &snapshot.File{Dir: dir, Program: snapshot.Program(), Omits: hasServiceList, Log: s.Log, Disk: s.Store.Disk}
}

func (s *Server) saveSnapshot() {
	if err := s.Catalog.SaveSnapshot(); err != nil {
		s.Log.Info("no snapshot of the catalog was written, so the next start takes longer", "reason", err)
	}
}

// hasServiceList reports whether the registry of services needs the text of a page.
func hasServiceList(text []byte) bool {
	return bytes.Contains(text, []byte("services")) && len(markdown.ServiceLists(string(text))) > 0
}

// linksWait is how long a new page waits for the catalog to read the links of earlier saves.
const linksWait = time.Second

// noteLinks remembers the last of some commits after which a page may have links. It runs inside saves.
func (s *Server) noteLinks(commits []storage.Committed) {
	for i := range commits {
		if c := &commits[i]; mayAddLinks(c) && c.Arrival > s.lastLinks.Load() {
			s.lastLinks.Store(c.Arrival)
		}
	}
}

// mayAddLinks is true where it does not know: a ban or a merge can show older texts, and a copy passes no content.
func mayAddLinks(c *storage.Committed) bool {
	if c.MembersChanged || len(c.Moved) > 0 || len(c.Heads) > 1 {
		return true
	}
	return c.Kind == storage.KindPage && (c.Content == nil || markdown.MayHaveLinks(c.Content))
}

// mayBeLinked reports whether any page can have a link that means one of some new names. If none has, their save need
// not wait for the catalog.
func (s *Server) mayBeLinked(ctx context.Context, c page.Creation) (bool, error) {
	if !s.Catalog.IsLoaded() || s.Catalog.Reached() < s.lastLinks.Load() {
		return true, nil
	}
	return s.Catalog.MayBeLinked(ctx, c.Texts)
}

// keepLinks implements [page.Config.KeepLinks].
func (s *Server) keepLinks(ctx context.Context, c page.Creation) error {
	if isLinked, err := s.mayBeLinked(ctx, c); !isLinked || err != nil {
		return err
	}
	if !c.InBulk || !s.Catalog.IsLoaded() {
		s.awaitLinks(ctx)
	}
	changed, err := rename.KeepLinks(ctx, s.Catalog.WithLinks(), c)
	if err != nil {
		return fmt.Errorf("keep the links that a new name would take: %w", err)
	}
	if changed { // so that the creator is told only of those that are left
		s.awaitLinks(ctx)
	}
	return nil
}

func (s *Server) awaitLinks(ctx context.Context) {
	if s.Catalog.Reached() >= s.Pages.Position() {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, linksWait)
	defer cancel()
	_ = s.Catalog.Await(ctx) // a save must not fail because the catalog lags
}
