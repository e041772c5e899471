package page

import (
	"cmp"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"slices"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/page/editkind"
)

// Step is a part of a move that is saved as a whole. An empty Step changes nothing. The field After of its
// drafts counts within the step.
type Step []storage.Draft

// MoveStep gives a page another name, and a text there.
func MoveStep(from, to *Page, text []byte) Step {
	return Step{{
		Kind: storage.KindPage, Path: to.Name.Path(), Content: text, Parents: to.Heads,
		From: &storage.Source{Path: from.Name.Path(), Commit: from.Latest.Hash},
	}, {Kind: storage.KindDelete, Path: from.Name.Path(), Parents: from.Heads}}
}

// OtherVersions returns what a page in conflict needs to take all its versions to another name, if a rename takes the one
// with the head moved: copies of the others, which are in conflict there. The deletion of that rename must follow all
// heads, and the copies must be saved no later.
//
// It returns [ErrInConflict] if a version is erased or too long to be shown, or has missed another rename.
func (s *Service) OtherVersions(p *Page, moved storage.Hash, to Name) (Step, error) {
	var copies Step
	for _, v := range p.Versions {
		missed, err := s.caches().lineage.RenamesAfter(v.Commit)
		if err != nil {
			return nil, err
		}
		if len(missed) > 0 || v.Commit.Erased || p.Omitted() > 0 || len(p.Heads) > storage.MaxParents {
			return nil, fmt.Errorf("move %q: %w", p.Name, ErrInConflict)
		}
		if !v.Deleted && !slices.Contains(v.Heads, moved) {
			copies = append(copies, apartCopyOf(v.Commit, to, v.Text))
		}
	}
	return copies, nil
}

// MoveFileStep gives a file another name.
func MoveFileStep(from, to *File) Step {
	return Step{{
		Kind: storage.KindFile, Path: to.Name.Path(), Content: from.Shown.Manifest.Encode(), Parents: to.Heads,
		From: &storage.Source{Path: from.Name.Path(), Commit: from.Shown.Hash},
	}, {Kind: storage.KindDelete, Path: from.Name.Path(), Parents: from.Heads}}
}

// MoveFileVersionsStep gives a file in conflict another name, where all its versions are in conflict again. The rename itself
// takes the one whose bytes have the hash sum. The step is nil if there is none, or if a version is erased or not shown.
func MoveFileVersionsStep(from, to *File, sum [sha256.Size]byte) Step {
	isMoved := func(v *FileVersion) bool { return v.Manifest != nil && v.Manifest.SHA256 == sum }
	i := slices.IndexFunc(from.Versions, isMoved)
	if i < 0 || from.erased || len(from.Versions) >= MaxShown || len(from.Heads) > storage.MaxParents {
		return nil
	}
	step := MoveFileStep(&File{Name: from.Name, Heads: from.Heads, Shown: from.Versions[i]}, to)
	for _, v := range from.Versions {
		if v.Manifest != nil && !isMoved(v) {
			other := fileCopyOf(v, to.Name)
			editkind.MarkApart(&other, v.Commit)
			step = append(step, other)
		}
	}
	return step
}

// EditStep gives a page another text.
func EditStep(p *Page, text []byte) Step {
	return Step{{Kind: storage.KindPage, Path: p.Name.Path(), Content: text, Parents: p.Heads}}
}

// CheckMove returns an error if a page can't move.
//
// Errors: [ErrNoPage], [ErrPageExists], [ErrInConflict].
func CheckMove(from, to *Page) error {
	switch {
	case !from.Live:
		return fmt.Errorf("move %q: %w", from.Name, ErrNoPage)
	case from.Starter:
		return fmt.Errorf("move %q: it comes with the program until a user edits it: %w", from.Name, ErrNoPage)
	case from.Conflict:
		return fmt.Errorf("move %q: %w", from.Name, ErrInConflict)
	case to.Conflict, to.Live && !to.Starter:
		return fmt.Errorf("move %q to %q: %w", from.Name, to.Name, ErrPageExists)
	}
	return nil
}

// maxSteps is how many steps are saved together, and maxStepBytes about their length.
const (
	maxSteps     = 1000
	maxStepBytes = 16 << 20
)

// Move saves steps in their order, many together. The new commits name the old paths. If
// the pages of a step were edited since it was planned, replan plans it again. Drafts without a mark get
// that of kind.
//
// After each such collision, half as many steps are saved together. So a move ends even
// while others edit its pages all the time.
func (s *Service) Move(
	ctx context.Context, kind editkind.Kind, author, summary string, steps []Step, replan func(i int) (Step, error),
) (first *storage.Commit, err error) {
	check := Edit{Author: author, Summary: summary}
	if err := check.check(); err != nil {
		return nil, err
	}
	most, tries := maxSteps, 0
	for done := 0; done < len(steps); {
		var drafts []storage.Draft
		end, size := done, 0
		for ; end < len(steps) && end < done+most && size < maxStepBytes; end++ {
			begin := len(drafts)
			for _, d := range steps[end] {
				if !isVersionCopy(d) {
					d.CheckHeads, d.IfHeads = len(d.After) == 0, headsBefore(d)
					d.Author, d.Message = s.author(check.Author), cmp.Or(d.Message, check.Summary)
				}
				d.After = api.Map(d.After, func(inStep int) int { return begin + inStep })
				if d.CommitterEmail == "" {
					editkind.Mark(&d, kind)
				}
				drafts, size = append(drafts, d), size+len(d.Content)
			}
		}
		if len(drafts) > 0 {
			commits, err := s.store.Save(ctx, drafts...)
			if errors.Is(err, storage.ErrHeadsMoved) && tries < maxTries {
				most, tries = max(1, (end-done)/2), tries+1
				if err := s.replan(steps[done:end], func(i int) (Step, error) { return replan(done + i) }); err != nil {
					return first, err
				}
				continue
			}
			if errors.Is(err, storage.ErrHeadsMoved) {
				err = ErrBusy
			}
			if err != nil {
				return first, fmt.Errorf("move pages: %w", err)
			}
			first = cmp.Or(first, commits[0])
		}
		done, most, tries = end, min(2*most, maxSteps), 0
	}
	if first == nil {
		return nil, fmt.Errorf("move pages: %w", ErrNoPage)
	}
	return first, nil
}

// headsBefore returns the heads on which a draft was planned. They are its parents, unless it names them.
func headsBefore(d storage.Draft) []storage.Hash {
	if d.CheckHeads {
		return d.IfHeads
	}
	return d.Parents
}

// isVersionCopy reports whether a draft is from [Service.OtherVersions]. It keeps its author, and joins the heads.
func isVersionCopy(d storage.Draft) bool {
	return d.Author != storage.Ident{} && d.From == nil && len(d.Parents) == 0
}

// replan plans those steps again whose pages were edited.
func (s *Service) replan(steps []Step, replan func(i int) (Step, error)) error {
	for i, step := range steps {
		for _, d := range step {
			heads, err := s.store.Heads(d.Path)
			if err != nil {
				return fmt.Errorf("read heads of %q: %w", d.Path, err)
			}
			if len(d.After) > 0 || slices.Equal(hashes(heads), headsBefore(d)) {
				continue
			}
			if steps[i], err = replan(i); err != nil {
				return err
			}
			break
		}
	}
	return nil
}
