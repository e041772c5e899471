package together

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/coedit"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/team/together/journal"
)

// This file keeps the journals, and accounts for them to doctor, backups and erasures.

// holdTime is how long a host that has restarted gives the mesh to tell it of a takeover. Changes that it took before
// hearing of that would end in a conflict.
const holdTime = 8 * time.Second

func (s *Service) loadJournals() error {
	files, err := os.ReadDir(s.cfg.Dir)
	if err != nil && !errors.Is(err, os.ErrNotExist) {
		return fmt.Errorf("read the journals of sessions: %w", err)
	}
	for _, file := range files {
		s.loadJournal(file.Name())
	}
	return nil
}

// loadJournal never keeps the node from starting: the writers' browsers have the text too. A file that is
// unreadable stays for a day, for whoever wants to search it.
func (s *Service) loadJournal(id string) {
	path := filepath.Join(s.cfg.Dir, id)
	if len(id) != sessionIDSize { // a crash has cut off its replacement
		_ = os.Remove(path)
		return
	}
	loaded, err := journal.Load(path)
	if err != nil && loaded.Log == nil && loaded.File != nil && time.Since(loaded.Modified) > s.cfg.KeepFor {
		_ = loaded.File.Remove() // else the next start does
		return
	}
	if err != nil {
		s.cfg.Logger.Warn("cannot read all of a session's journal", "file", path, "err", err)
		s.damaged[id] = err
	}
	if loaded.Log == nil {
		return
	}
	r := s.newRoom(id, term{Number: loaded.Term, Host: s.cfg.Self})
	r.origin, r.journal = loaded.Origin, loaded.File
	r.setLog(loaded.Log)
	r.isHost = true
	if loaded.Log.IsFinished() && time.Since(loaded.Modified) > saveEvery {
		r.emptySince = loaded.Modified
	}
	if len(s.cfg.Mesh.CountedMembers()) > 1 {
		r.holdUntil = time.Now().Add(holdTime)
	}
	s.rooms[id] = r
}

// writeJournal makes or replaces the journal, with so many bytes of recent entries.
func (r *room) writeJournal(recentBytes int) error {
	header := journal.Header{Term: r.term.Number, Origin: r.origin, Snapshot: r.log.Snapshot(recentBytes)}
	file, err := journal.Write(filepath.Join(r.cfg.Dir, r.id), header)
	if err != nil {
		return fmt.Errorf("write the journal of a session: %w", err)
	}
	r.journal = file
	return nil
}

func (r *room) dropJournal() {
	if r.journal == nil {
		return
	}
	if err := r.journal.Remove(); err != nil {
		r.cfg.Logger.Warn("cannot remove a session's journal", "err", err)
	}
	r.journal = nil
}

// Forget ends the sessions whose text may hold what is erased. The journals of all others lose their past entries,
// which have text that was deleted since.
func (s *Service) Forget(context.Context) (err error) {
	for _, r := range s.allRooms() {
		err = errors.Join(err, r.forget())
	}
	files, readErr := os.ReadDir(s.cfg.Dir)
	if errors.Is(readErr, os.ErrNotExist) {
		return err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, file := range files {
		isReplacement := len(file.Name()) != sessionIDSize
		if s.rooms[file.Name()] == nil && !isReplacement {
			err = errors.Join(err, os.RemoveAll(filepath.Join(s.cfg.Dir, file.Name())))
			delete(s.damaged, file.Name())
		}
	}
	return errors.Join(err, readErr)
}

// Unsaved returns the pages whose text in a session at this node is wanted, and has unsaved changes.
func (s *Service) Unsaved(isWanted func(text string) bool) (pages []string) {
	for _, r := range s.allRooms() {
		r.mu.Lock()
		if r.log != nil && len(r.log.Unsaved()) > 0 && isWanted(r.log.Text()) {
			pages = append(pages, r.log.Page())
		}
		r.mu.Unlock()
	}
	slices.Sort(pages)
	return pages
}

// forget takes mu itself.
func (r *room) forget() error {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.log == nil {
		return nil
	}
	if errors.Is(r.cfg.Pages.Check(r.log.Draft()), coedit.ErrErased) {
		r.close(endErased)
		return nil
	}
	if slices.ContainsFunc(r.log.Bases(), r.cfg.IsErased) {
		r.log.ForgetRecent()
	}
	if r.journal == nil {
		return nil
	}
	return r.writeJournal(0)
}

// Findings reports the journals that are damaged, and the sessions whose text cannot be saved.
func (s *Service) Findings() (all []api.Finding) {
	const about = "together"
	for _, r := range s.allRooms() {
		r.mu.Lock()
		if r.isHost && r.problem == problemFailed {
			all = append(all, api.Finding{
				About: about, Level: api.LevelAct, Text: fmt.Sprintf("what people write together in %q cannot be stored", r.log.Page()),
				Do: "read the node's log, and check its disk",
			})
		}
		r.mu.Unlock()
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, id := range slices.Sorted(maps.Keys(s.damaged)) {
		all = append(all, api.Finding{
			About: about, Level: api.LevelNote, Text: fmt.Sprintf("%s: %v", filepath.Join(s.cfg.Dir, id), s.damaged[id]),
			Do: "ask those who wrote together to open the editor again: their browsers have the text",
		})
	}
	return all
}

// UnsavedPages names the pages for which the journals in a folder have more than is saved.
func UnsavedPages(dir string) (pages []string, err error) {
	files, err := os.ReadDir(dir)
	if err != nil && !errors.Is(err, os.ErrNotExist) {
		return nil, err
	}
	for _, file := range files {
		if page := journal.UnsavedPage(filepath.Join(dir, file.Name())); page != "" {
			pages = append(pages, page)
		}
	}
	return pages, nil
}

// Supplement says what a backup lacks of the journals in a folder. It also works while the node is stopped.
func Supplement(extra *storage.Supplement, dir string) error {
	pages, err := UnsavedPages(dir)
	if err != nil {
		return err
	}
	if len(pages) > 0 {
		const why = "people are writing together, and have not saved yet"
		extra.Lacks = append(extra.Lacks, storage.BackupItem{Kind: "unsaved text", Count: len(pages), Names: pages, Why: why, Expected: true})
	}
	return nil
}
