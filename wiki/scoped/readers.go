package scoped

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"

	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/internal/lib/words"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/page"
)

// Readers tells who may read a name, and who would gain or lose that right if text moved. Whatever moves text, a
// summary or a name from one name to another asks [Plan.Compare], through one of the shorthands here.
//
// The nil Readers is a wiki without rules. It is safe for concurrent use.
type Readers struct {
	rules     authz.Rules
	places    Places
	outsiders Outsiders   // may be nil
	folders   FolderStore // may be nil
	by        authz.Principal
}

// Places says what stands under names, hidden or not. A folder includes the page or file of its name.
type Places interface {
	// IsOccupied reports whether a folder has a page or file.
	IsOccupied(folder string) (bool, error)
	// EverHeld is IsOccupied with deleted and renamed ones, whose revisions stay under their names.
	EverHeld(folder string) (bool, error)
}

// NewReaders returns the readers by some rules, which may be nil.
func NewReaders(rules authz.Rules, places Places) *Readers {
	if rules == nil {
		return nil
	}
	return &Readers{rules: rules, places: places}
}

// For returns the readers for a principal's moves. Without it, moves are the node's own, and take all rules along.
func (r *Readers) For(by authz.Principal) *Readers {
	if r == nil {
		return nil
	}
	view := *r
	view.by = by
	return &view
}

// MayWrite reports whether the mover may change a name.
func (r *Readers) MayWrite(name string) bool {
	return r == nil || !r.by.Accounts || r.by.CanWrite(name)
}

// IsOccupied reports whether any page or file, hidden or not, has a name or lies below it. r must not be nil.
func (r *Readers) IsOccupied(name string) (bool, error) { return r.places.IsOccupied(name) }

// EverHeld is [Readers.IsOccupied] with deleted and renamed pages and files.
func (r *Readers) EverHeld(name string) (bool, error) { return r.places.EverHeld(name) }

// Rulebook returns the present rules as the principal may know them. It is nil if r is.
func (r *Readers) Rulebook() (authz.Rulebook, error) {
	if r == nil {
		return nil, nil
	}
	return r.rules.Rulebook(r.by)
}

// Plan begins a move under the present rules.
func (r *Readers) Plan() (*Plan, error) {
	if r == nil {
		return &Plan{}, nil
	}
	book, err := r.rules.Rulebook(r.by)
	if err != nil {
		return nil, err
	}
	if !book.HasRules() {
		book = nil
	}
	return &Plan{book: book, readers: r}, nil
}

// Check returns a *[ChangeError] if somebody may read to who may not read from.
func (r *Readers) Check(from, to string) error {
	plan, err := r.Plan()
	if err != nil {
		return err
	}
	return plan.Check(from, to)
}

// Widens reports whether somebody may read to who may not read from, or the rules are unknown.
func (r *Readers) Widens(from, to string) bool { return r.Check(from, to) != nil }

// MayCarry reports whether the node may save an edit under another name for whoever made or sent it.
func (r *Readers) MayCarry(edit *storage.Commit, to string) bool {
	plan, err := r.Plan()
	if err != nil {
		return false
	}
	from, _ := page.ShownPath(edit.Path)
	return plan.book == nil || plan.book.MayCarry(cmp.Or(UserOf(edit), SenderOf(edit).User), from, to)
}

// IsClosed reports whether some readers of the top of the wiki may not read a name.
func (r *Readers) IsClosed(name string) bool { return r.Widens(name, "") }

// Plan is one move of one or many names, with the rules that it will write. It is not safe for concurrent use.
type Plan struct {
	book    authz.Rulebook // nil without rules
	readers *Readers
	moves   []ruleMove
}

// HasRules reports whether any two names can have different readers.
func (p *Plan) HasRules() bool { return p.book != nil }

// RuledFolders returns the names below the top of the wiki that have a rule, as far as the mover may know them.
func (p *Plan) RuledFolders() []string {
	if p.book == nil {
		return nil
	}
	return slices.DeleteFunc(p.book.Folders(), func(folder string) bool { return folder == "" })
}

// Compare returns who would gain and lose the right to read a text that moves from one name to another.
func (p *Plan) Compare(from, to string) authz.ReaderChange {
	if p.book == nil {
		return authz.ReaderChange{}
	}
	return p.book.Compare(from, to)
}

// Widens reports whether somebody would gain the right to read.
func (p *Plan) Widens(from, to string) bool { return len(p.Compare(from, to).Gain) > 0 }

// Narrows reports whether somebody would lose the right to read. That is more than Widens of the way back, if the new
// name lies in a vacated folder: the save takes its rule from those with whom it was shared.
func (p *Plan) Narrows(from, to string) bool {
	return p.Widens(to, from) || len(p.Compare(from, to).Lose) > 0
}

// Check returns a *[ChangeError] if somebody would gain the right to read.
func (p *Plan) Check(from, to string) error {
	if change := p.Compare(from, to); len(change.Gain) > 0 {
		return &ChangeError{From: from, To: to, Changes: []authz.ReaderChange{change}}
	}
	return nil
}

// CheckWrite returns an error unless the mover may change a name.
func (p *Plan) CheckWrite(name string) error {
	if p.readers == nil || !p.readers.by.Accounts {
		return nil
	}
	return p.readers.by.CheckWrite(name)
}

// HasRule reports whether a name has a rule of its own.
func (p *Plan) HasRule(name string) bool { return p.Compare(name, name).From == shown(name) }

func errOccupied() error {
	return &page.EditError{Field: "to", Why: "the page's rule would also hold for what is there already"}
}

// Copy plans the rule of a duplicate. That has the writers of its folder, and no other readers. With the original's rule,
// it has only those among them who may read that.
func (p *Plan) Copy(from, to string, withRule bool) error {
	if p.book == nil {
		return nil
	}
	occupied, err := p.IsOccupied(to)
	switch {
	case err != nil:
		return err
	case !occupied && len(p.BeyondFolder(to)) > 0:
		return &page.EditError{Field: "to", Why: "it has an access rule that lets more people read than its folder does"}
	case !withRule || !p.HasRule(from) || p.HasRule(to) || !p.Widens(from, to):
		return nil
	case occupied:
		return errOccupied()
	}
	return p.book.Narrow(from, to)
}

// BeyondFolder names who may read a page, but not the folder in which it lies.
func (p *Plan) BeyondFolder(name string) []string {
	return p.Compare(page.Name(name).Folder(), name).Gain
}

// Save writes the planned rules. Call it before the first page moves.
func (p *Plan) Save(ctx context.Context) error {
	if p.book == nil {
		return nil
	}
	return p.book.Save(ctx)
}

// ErrChange is what each [ChangeError] is.
var ErrChange = errors.New("other access rules hold at the new name, so the move changes who can read")

// ChangeError refuses to move text until somebody confirms that its readers change.
type ChangeError struct {
	From, To string
	Changes  []authz.ReaderChange // one for each pair of rules
	IsRename bool                 // otherwise the text is an edit, an old revision or a template
	// Left are the files that would stay behind.
	Left []string
	// HasOpenSubpages says that pages below From stay, and have readers whom it loses.
	HasOpenSubpages bool
	// Webhooks are the IDs of those that would tell of the closed page.
	Webhooks []string
	// GuestsLeave and GuestsReturn are the pages whose guest links may be suspended, and may work again.
	GuestsLeave, GuestsReturn []string
	// Shared are files that would go to fewer readers, although pages that stay use them too.
	Shared []string
	// KeptOpen are the new names whose own rules admit people who may not read the closed folder that they come into.
	KeptOpen Exposure
	// OpenedPast are the new names whose rules would also show the revisions of what has stood there before.
	OpenedPast Exposure
	// Opened are the other pages and the files that gain readers.
	Opened []string
	// Writers says who gains and loses the right to edit, once for each pair of rules.
	Writers []authz.ReaderChange
}

// Narrows reports whether somebody would lose the right to read.
func (e *ChangeError) Narrows() bool {
	for _, change := range e.Changes {
		if len(change.Lose) > 0 {
			return true
		}
	}
	return false
}

// Widens reports whether anybody would get a text or a name that they do not get now.
func (e *ChangeError) Widens() bool {
	gains := slices.ContainsFunc(e.Changes, func(change authz.ReaderChange) bool { return len(change.Gain) > 0 })
	return gains || len(e.Webhooks)+len(e.GuestsReturn)+len(e.KeptOpen.Names)+len(e.OpenedPast.Names)+len(e.Opened) > 0
}

// KeepsReaders reports whether the same people, guests and webhooks get the text afterwards.
func (e *ChangeError) KeepsReaders() bool {
	return len(e.Changes)+len(e.Webhooks)+len(e.GuestsReturn)+len(e.OpenedPast.Names) == 0
}

// Is makes it an [ErrChange].
func (e *ChangeError) Is(target error) bool { return target == ErrChange }

// Problem describes it for the API.
func (e *ChangeError) Problem() (status int, code, next string) {
	return http.StatusConflict, "readers_change", `if that is intended, send "confirm": true`
}

func shown(name string) string { return strings.TrimPrefix(name, page.FilesFolder) }

// Steps returns [ChangeError.Command], preceded by what must be done before it can succeed.
func (e *ChangeError) Steps(ctx context.Context, pages *page.Service) string {
	if p, err := pages.Page(ctx, page.Name(e.From)); err == nil && !p.File && p.Conflict {
		return "first resolve the conflict of " + words.Quote(e.From) + ", then run:  " + e.Command()
	}
	return e.Command()
}

// Command returns the command that confirms a rename.
func (e *ChangeError) Command() string {
	if strings.HasPrefix(e.From, page.FilesFolder) {
		return fmt.Sprintf("erwik file mv %s %s --yes", words.Quote(shown(e.From)), words.Quote(shown(e.To)))
	}
	return fmt.Sprintf("erwik page mv %s %s --yes", words.Quote(e.From), words.Quote(e.To))
}
