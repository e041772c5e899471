package erase

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/erwik/erwik/internal/lib/task"
	"github.com/erwik/erwik/operate/erase/ledger"
	"github.com/erwik/erwik/operate/erase/pattern"
	"github.com/erwik/erwik/operate/erase/selection"
	"github.com/erwik/erwik/storage"
)

// carryOutAndWait is the step of a loop, which repeats it only while a record is between its stubs and its end.
func (s *Service) carryOutAndWait(ctx context.Context) error {
	if err := s.carryOut(ctx); err != nil || s.isFinishing() {
		return err
	}
	return task.ErrIdle
}

func (s *Service) isFinishing() bool {
	return len(s.recordsFrom(ledger.Stubbed)) > len(s.recordsFrom(ledger.Done))
}

// carryOut takes all records as far as they can go.
func (s *Service) carryOut(ctx context.Context) error {
	if len(s.cfg.Ledger.All()) == 0 {
		return nil
	}
	err := errors.Join(s.stubAll(ctx), s.forget(ctx))
	s.mu.Lock()
	defer s.mu.Unlock()
	s.failure = ""
	if err != nil {
		s.failure = fmt.Sprintf("%.300s", strings.ReplaceAll(err.Error(), "\n", "; "))
	}
	s.failed.Notify()
	return err
}

// stubAll searches for all records before it makes any stub, because one may need the targets of another.
func (s *Service) stubAll(ctx context.Context) error {
	release, err := s.takeTurn(ctx)
	if err != nil {
		return err
	}
	defer release()
	pass := &searchPass{Service: s}
	tried := map[storage.Hash]bool{}
	for before := -1; len(tried) > before; { // a search may add a record
		before = len(tried)
		for _, e := range s.cfg.Ledger.All() {
			if failed := s.overrule(ctx, e); failed != nil {
				err = errors.Join(err, failed)
				continue
			}
			for _, r := range e.Valid() {
				if !tried[r.Commit.Hash] {
					tried[r.Commit.Hash] = true
					err = errors.Join(err, pass.search(ctx, e, r))
				}
			}
		}
	}
	return errors.Join(err, s.stub(ctx))
}

// searchPass holds the erased texts that a node has read, until it makes the stubs.
type searchPass struct {
	*Service
	texts []*pattern.Pattern
}

// search deals with the late copies of a record, or holds it if that would exceed the daily limit. The copies count
// too: otherwise a stolen node could name one common word, and leave the rest to the others.
func (s *searchPass) search(ctx context.Context, e *ledger.Erasure, r *ledger.Record) error {
	p := s.cfg.Ledger.Progress(r)
	if p.Stage >= ledger.Searched {
		return nil
	}
	if r.Upholds && len(r.Targets) == 0 {
		return s.cfg.Ledger.SetProgress(r, ledger.Progress{Stage: ledger.Done})
	}
	whole := s.countWhole(r)
	nothingLeft := whole == 0 && p.Whole > 0 // the stubs have arrived after their record
	if p.Stage == ledger.Held && !nothingLeft {
		return nil
	}
	p.Whole, p.Stage = whole, ledger.Held
	cost := whole - s.countRestorations(e, r)
	if p.Paid {
		cost = 0
	}
	allowance := s.cfg.Ledger.Allowance()
	if r.Held || s.cfg.Ledger.Progress(e.First()).Stage == ledger.Held { // its records go together
		allowance = 0
	}
	exceeds := func() bool { return !p.Confirmed && cost > allowance }
	if exceeds() {
		return s.cfg.Ledger.SetProgress(r, p)
	}
	late, err := s.selectLate(ctx, r)
	if err != nil {
		return fmt.Errorf("look for late copies: %w", err)
	}
	cost += late.Cost()
	if exceeds() {
		return s.cfg.Ledger.SetProgress(r, p)
	}
	if err := s.recordLate(ctx, e, late); err != nil {
		return fmt.Errorf("erase late copies: %w", err)
	}
	if p.Unsaved, err = s.sessionsWith(ctx, late.Pattern); err != nil {
		return fmt.Errorf("end sessions: %w", err)
	}
	if !p.Confirmed {
		p.Cost = cost
	}
	p.Stage, p.Time = ledger.Searched, time.Now()
	return s.cfg.Ledger.SetProgress(r, p)
}

// countWhole returns how many targets have content to lose, here or when they arrive.
func (s *Service) countWhole(r *ledger.Record) (count int) {
	for _, h := range slices.DeleteFunc(r.Commits(), s.cfg.Store.Erased().IsStub) {
		if c, err := s.cfg.Store.Commit(h); err != nil || c.Kind != storage.KindDelete {
			count++
		}
	}
	return count
}

func (s *searchPass) selectLate(ctx context.Context, r *ledger.Record) (*selection.Selection, error) {
	if err := s.cfg.Wiki.SaveTemporaryFiles(ctx); err != nil { // they are late edits
		s.cfg.Logger.Warn("save the files under temporary names", "err", err) // the erasure is done only when this succeeds
	}
	late, err := s.selector.Late(ctx, r, s.texts)
	if err != nil {
		return nil, err
	}
	if late.Pattern != nil {
		s.texts = append(s.texts, late.Pattern)
	}
	for _, push := range late.UnseenPushes {
		goes, err := s.cfg.Git.MustErasePush(ctx, push, forGit(late))
		if goes && err == nil {
			err = late.Add(push)
		}
		if err != nil {
			return nil, err
		}
	}
	return late, nil
}

func (s *Service) recordLate(ctx context.Context, e *ledger.Erasure, late *selection.Selection) error {
	if len(late.Targets) > late.Counts[storage.KindRecord] {
		if err := s.addLatePushes(ctx, late); err != nil {
			return err
		}
	}
	if err := late.Clean(ctx, e.First().Commit.Author.Name); err != nil {
		return err
	}
	if len(late.Targets) == 0 && len(late.Review) == 0 {
		return nil
	}
	return s.cfg.Ledger.AddLate(ctx, e, withDuplicates(s.cfg.Store, late.Value))
}

// recordsFrom returns the valid records that have reached a stage.
func (s *Service) recordsFrom(stage ledger.Stage) (all []*ledger.Record) {
	for _, e := range s.cfg.Ledger.All() {
		all = append(all, e.Valid()...)
	}
	return slices.DeleteFunc(all, func(r *ledger.Record) bool { return s.cfg.Ledger.Progress(r).Stage < stage })
}

// stub also looks at records that are done: a repair, or a ban that was lifted, may have brought contents back.
func (s *Service) stub(ctx context.Context) error {
	records := s.recordsFrom(ledger.Searched)
	var whole []storage.Hash
	for _, r := range records {
		whole = append(whole, slices.DeleteFunc(r.Commits(), s.cfg.Store.Erased().IsStub)...)
	}
	if err := s.cfg.Store.Erase(ctx, whole); err != nil {
		return err
	}
	for _, r := range records {
		p := s.cfg.Ledger.Progress(r)
		if p.Stage != ledger.Searched {
			continue
		}
		p.Stage, p.Time = ledger.Stubbed, time.Now()
		p.Backups = s.existingBackups()
		if err := s.cfg.Ledger.SetProgress(r, p); err != nil {
			return err
		}
	}
	return nil
}

// forget asks the parts only if this node had some of the content.
func (s *Service) forget(ctx context.Context) error {
	due, err := s.cfg.Store.Unpurged()
	if err == nil && len(due) > 0 {
		err = s.cfg.Forget(ctx)
	}
	if err == nil {
		err = s.cfg.Store.MarkPurged(due)
	}
	if err != nil || len(s.awaitedMirrors()) > 0 {
		return err
	}
	for _, r := range s.recordsFrom(ledger.Stubbed) {
		p := s.cfg.Ledger.Progress(r)
		if p.Stage == ledger.Done {
			continue
		}
		p.Stage = ledger.Done
		if err := s.cfg.Ledger.SetProgress(r, p); err != nil {
			return err
		}
	}
	return nil
}
