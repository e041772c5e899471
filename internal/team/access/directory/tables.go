package directory

import (
	"context"
	"errors"

	"github.com/erwik/erwik/internal/state/record"
	"github.com/erwik/erwik/storage"
)

const ruleType = "access-rule"

// tables has the records that a state is made of. Packages audit, links and guests have one more each.
type tables struct {
	users     *record.Table[User]
	passwords *record.Table[Password]
	tokens    *record.Table[Token]
	groups    *record.Table[Group]
	rules     *record.Table[Rule]
	removals  *record.Table[removal]
	barriers  *record.Table[barrier]
	epochs    *record.Table[removal]

	activations *record.Table[activation]
	settings    *record.Table[Settings]
	standings   *record.Table[Standing]
	factors     *record.Table[SecondFactor]

	displays  *record.Table[Display]
	languages *record.Table[Language]

	sharing *record.Table[Sharing]
	owners  *record.Table[owner]
}

func openTables(s *storage.Store) tables {
	return tables{
		users:       record.Open[User](s, "access-user"),
		passwords:   record.Open[Password](s, "access-password"),
		tokens:      record.Open[Token](s, "access-token"),
		groups:      record.Open[Group](s, "access-group"),
		rules:       record.Open[Rule](s, ruleType),
		removals:    record.Open[removal](s, "access-removal"),
		barriers:    record.Open[barrier](s, "access-barrier"),
		epochs:      record.Open[removal](s, "access-epoch"),
		activations: record.Open[activation](s, "access-activation"),
		settings:    record.Open[Settings](s, "access-settings"),
		standings:   record.Open[Standing](s, "access-standing"),
		factors:     record.Open[SecondFactor](s, "access-factor"),
		displays:    record.Open[Display](s, "access-display"),
		languages:   record.Open[Language](s, "access-language"),
		sharing:     record.Open[Sharing](s, "access-sharing"),
		owners:      record.Open[owner](s, "access-owner"),
	}
}

func (t tables) close() error {
	return errors.Join(t.users.Close(), t.passwords.Close(), t.tokens.Close(), t.groups.Close(), t.rules.Close(),
		t.removals.Close(), t.barriers.Close(), t.epochs.Close(),
		t.activations.Close(), t.settings.Close(), t.standings.Close(), t.factors.Close(),
		t.displays.Close(), t.languages.Close(), t.sharing.Close(), t.owners.Close())
}

// The writes below replace every version that this node has. Records that are edited have an [Updater] instead.
// A change with an empty note is not listed in the audit log.

// PutPassword sets the password of a user.
func (d *Directory) PutPassword(ctx context.Context, user string, p Password, why record.Note) error {
	return d.passwords.PutNoted(ctx, user, p, why)
}

// PutToken stores a new token.
func (d *Directory) PutToken(ctx context.Context, id string, t Token, why record.Note) error {
	return d.tokens.PutNoted(ctx, id, t, why)
}

// PutRule sets the rule of a folder. The zero rule removes it. [Directory.ActivateRules] precedes the first one.
func (d *Directory) PutRule(ctx context.Context, folder string, r Rule, why record.Note) error {
	return d.rules.PutNoted(ctx, "/"+folder, r, why)
}

// PutDisplay sets the display name of a user.
func (d *Directory) PutDisplay(ctx context.Context, user string, name Display, why record.Note) error {
	return d.displays.PutNoted(ctx, user, name, why)
}

// PutLanguage sets the language of a user.
func (d *Directory) PutLanguage(ctx context.Context, user string, l Language) error {
	return d.languages.Put(ctx, user, l)
}
