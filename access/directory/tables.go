package directory

import (
	"context"
	"errors"
	"sync"

	"github.com/erwik/erwik/internal/state/record"
	"github.com/erwik/erwik/storage"
)

const ruleType = "access-rule"

// tables has the records that a state is made of. Packages audit, links and guests have one more each.
type tables struct {
	users       *view[User]
	groups      *view[Group] // without removed ones, as are tokens
	passwords   *view[Password]
	tokens      *view[Token]
	removals    *view[removal] // hands its keys on to removed
	epochs      *view[removal]
	rules       *view[Rule]
	activations *view[activation]
	settings    *view[Settings]
	standings   *view[Standing]
	factors     *view[SecondFactor]
	displays    *view[Display]
	languages   *view[Language]
	sharing     *view[Sharing]
	owners      *view[owner]
	views       []anyView // all of the above

	barriers *record.Table[barrier]
	store    *storage.Store

	// The directory's folding guards the rest, and what the views have combined.
	likeness likenessKeys
	removed  *sync.Map // only grows, because a revoked removal still counts
	pending  pending
	carried  pending
	indexed  *State // nil if outdated
	version  uint64 // of indexed
}

// The types of the records whose history is read too.
const (
	userType     = "access-user"
	passwordType = "access-password"
	tokenType    = "access-token"
	factorType   = "access-factor"
)

func openTables(store *storage.Store) *tables {
	t := &tables{store: store, barriers: record.Open[barrier](store, "access-barrier"), removed: &sync.Map{}}
	t.users = addView(t, userType, User{})
	t.groups = addView(t, "access-group", Group{})
	t.passwords = addView(t, passwordType, Password{})
	t.tokens = addView(t, tokenType, Token{})
	t.removals = addView(t, "access-removal", removal{}) // after all that can be removed
	t.removals.onChange = t.noteRemoval
	t.epochs = addView(t, "access-epoch", removal{})
	t.rules = addView(t, ruleType, Rule{Read: Condition{{}}, Write: Condition{{}}})
	t.activations = addView(t, "access-activation", activation{})
	t.settings = addView(t, "access-settings", damagedSettings)
	t.standings = addView(t, "access-standing", Standing{Suspended: true})
	t.factors = addView(t, factorType, SecondFactor{Void: true})
	t.displays = addView(t, "access-display", Display{})
	t.languages = addView(t, "access-language", Language{})
	t.sharing = addView(t, "access-sharing", Sharing{NoGuests: true})
	t.owners = addView(t, "access-owner", owner{})
	return t
}

// tablesOf returns the tables of a directory. No field or method of Directory names their type, because each package
// that uses a Directory would then compile the generic code of all tables again. So would one that inlines this.
//
//go:noinline
func tablesOf(d *Directory) *tables { return d.tables.(*tables) }

func (t *tables) Close() error {
	err := t.barriers.Close()
	for _, v := range t.views {
		err = errors.Join(err, v.Close())
	}
	return err
}

// The writes below replace every version that this node has. Records that are edited have an [Updater] instead.
// A change with an empty note is not listed in the audit log.

// PutPassword sets the password of a user.
func (d *Directory) PutPassword(ctx context.Context, user string, p Password, why record.Note) error {
	return tablesOf(d).passwords.PutNoted(ctx, user, p, why)
}

// PutToken stores a new token.
func (d *Directory) PutToken(ctx context.Context, id string, t Token, why record.Note) error {
	return tablesOf(d).tokens.PutNoted(ctx, id, t, why)
}

// PutRule sets the rule of a folder. The zero rule removes it.
func (d *Directory) PutRule(ctx context.Context, folder string, r Rule, why record.Note) error {
	if !r.Removed() {
		if err := d.cfg.Store.MarkRestricted(); err != nil { // first, so that the loss of this rule is noticed
			return err
		}
	}
	return tablesOf(d).rules.PutNoted(ctx, "/"+folder, r, why)
}

// PutDisplay sets the display name of a user.
func (d *Directory) PutDisplay(ctx context.Context, user string, name Display, why record.Note) error {
	return tablesOf(d).displays.PutNoted(ctx, user, name, why)
}

// PutLanguage sets the language of a user.
func (d *Directory) PutLanguage(ctx context.Context, user string, l Language) error {
	return tablesOf(d).languages.Put(ctx, user, l)
}
