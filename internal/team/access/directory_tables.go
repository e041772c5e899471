package access

import (
	"errors"

	"github.com/erwik/erwik/internal/state/record"
	"github.com/erwik/erwik/storage"
)

const ruleType = "access-rule"

type tables struct {
	users      *record.Table[user]
	passwords  *record.Table[password]
	tokens     *record.Table[token]
	groups     *record.Table[group]
	rules      *record.Table[rule]
	removals   *record.Table[removal]
	barriers   *record.Table[barrier]
	epochs     *record.Table[removal] // see epoch.go
	activities *record.Table[activity]

	activations *record.Table[activation] // see guard.go
	settings    *record.Table[settings]
	standings   *record.Table[standing]
	factors     *record.Table[secondFactor]
	links       *record.Table[ticket] // see openlinks.go

	displays  *record.Table[display] // see profile.go
	languages *record.Table[language]
}

func openTables(s *storage.Store) tables {
	return tables{
		record.Open[user](s, "access-user"), record.Open[password](s, "access-password"), record.Open[token](s, "access-token"),
		record.Open[group](s, "access-group"), record.Open[rule](s, ruleType), record.Open[removal](s, "access-removal"),
		record.Open[barrier](s, "access-barrier"), record.Open[removal](s, "access-epoch"),
		record.Open[activity](s, "access-activity"),
		record.Open[activation](s, "access-activation"), record.Open[settings](s, "access-settings"),
		record.Open[standing](s, "access-standing"), record.Open[secondFactor](s, "access-factor"),
		record.Open[ticket](s, "access-link"),
		record.Open[display](s, "access-display"), record.Open[language](s, "access-language"),
	}
}

func (t tables) close() error {
	return errors.Join(t.users.Close(), t.passwords.Close(), t.tokens.Close(), t.groups.Close(), t.rules.Close(),
		t.removals.Close(), t.barriers.Close(), t.epochs.Close(), t.activities.Close(),
		t.activations.Close(), t.settings.Close(), t.standings.Close(), t.factors.Close(), t.links.Close(),
		t.displays.Close(), t.languages.Close())
}
