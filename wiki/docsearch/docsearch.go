// Package docsearch searches inside the attached documents of a node.
//
// It has three layers, each of which can be made again from the one before:
//
//   - The list has the current version of each document, in memory. Every question first brings it up to date, and
//     shows only what it lists. So no answer depends on how far the worker has come in removing things.
//   - The shelf has the text of each content in a file. It outlasts renames and crashes, so a content is read once.
//   - The index has the words of each version. It is rebuilt from the shelf after a crash, damage or an erasure.
//
// One worker fills the shelf and the index. It reads only chunks that the node has. Without documents, it creates
// nothing on the disk.
package docsearch

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"path/filepath"
	"sync"
	"sync/atomic"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/doctext"
	"github.com/erwik/erwik/internal/lib/task"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/page"
)

// Reader extracts the text of documents, as package doctext describes.
type Reader interface {
	Extract(ctx context.Context, format doctext.Format, file io.ReaderAt, size int64) (doctext.Text, error)
	LeavesOutPDFs() bool
}

// Config configures a [Service]. All fields are required.
type Config struct {
	// Dir gets the folders "texts" and "index". Others may keep their own there.
	Dir    string
	Store  *storage.Store
	Reader Reader
	// Disk returns the space of the file system that holds Dir.
	Disk func() storage.Disk
	// PagesLag reports whether many pages wait for their own index. They come first.
	PagesLag func() bool
	Logger   *slog.Logger
}

// Service implements [filesearch.Finder]. Make one with [New].
type Service struct {
	cfg   Config
	list  *list
	shelf shelf
	wake  task.Signal

	// writing is held to change the disk, so that nothing erased is written after Forget.
	writing  sync.Mutex
	erasures string // the tag of the erasures that the disk was last cleaned of
	isClean  bool   // it has been cleaned since the start
	index    atomic.Pointer[openIndex]
}

// New returns a service that must not be used before [Service.Follow].
func New(cfg Config) *Service {
	return &Service{cfg: cfg, shelf: shelf(filepath.Join(cfg.Dir, "texts"))}
}

// Follow makes the service follow the files of pages, until [Service.Close]. [Service.Run] reads them.
func (s *Service) Follow(pages *page.Service) {
	s.list = newList(s.cfg.Store, pages, s.wake.Notify)
}

// Close closes the index, so that the next start can use it. Run must have returned.
func (s *Service) Close() error {
	s.list.close()
	if index := s.index.Swap(nil); index != nil {
		return index.Close()
	}
	return nil
}

// Forget removes from the disk all that is not from a current document, and so all that is erased. It does not wait
// for a document that is being read.
func (s *Service) Forget(context.Context) error {
	defer s.wake.Notify()
	return s.write(s.sweep)
}

// write calls change while the list is current, the disk has nothing that is erased, and nobody else changes it.
func (s *Service) write(change func() error) error {
	s.writing.Lock()
	defer s.writing.Unlock()
	erasures, err := s.list.refresh()
	if err != nil {
		return err
	}
	if !s.isClean || erasures != s.erasures {
		s.erasures, s.isClean = erasures, false
		if err := errors.Join(s.dropOtherIndexes(), s.sweep()); err != nil {
			return fmt.Errorf("remove the text of former documents: %w", err)
		}
		s.isClean = true
	}
	return change()
}

// sweep removes the texts that no current document has.
func (s *Service) sweep() error { return s.shelf.keepOnly(s.list.contents()) }

// Findings says which documents are left out for a reason that lies with the node.
func (s *Service) Findings() (all []api.Finding) {
	note := func(text, do string) {
		all = append(all, api.Finding{Level: api.LevelNote, About: "documents", Text: text, Do: do})
	}
	if s.cfg.Reader.LeavesOutPDFs() {
		note("search leaves out the text of PDFs, because this node has too little memory to read them",
			"search at another node, or give this one more memory and restart it")
	}
	if waiting := s.list.countUnsettled(func(*document) bool { return true }); waiting > 0 && !s.hasRoom() {
		note(fmt.Sprintf("the disk has no room to spare for the text of documents; not searched: %d", waiting), "free some space")
	}
	exceeds := func(d *document) bool {
		return d.obstacle.Failure == doctext.Time || d.obstacle.Failure == doctext.Memory
	}
	if count := s.list.countUnsettled(exceeds); count > 0 {
		note(fmt.Sprintf("documents that took too much time or memory to read, and will be tried again: %d", count), "")
	}
	return all
}
