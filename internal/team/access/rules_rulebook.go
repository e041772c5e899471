package access

import (
	"context"
	"maps"
	"reflect"
	"slices"
	"strings"

	"github.com/erwik/erwik/internal/lib/lru"
	"github.com/erwik/erwik/internal/route"
)

// rulebook implements [route.Rulebook]. All rules that it writes lack Own, so they only narrow.
type rulebook struct {
	directory *Directory
	by        route.Principal
	present   *state
	future    *state // with the planned copies; present until there is one
	planned   map[string]plannedRule
}

type plannedRule struct {
	rule
	source string // the folder from which it comes
}

// Rulebook implements [route.Rules].
func (d *Directory) Rulebook(by route.Principal) (route.Rulebook, error) {
	s, err := d.current()
	if err != nil {
		return nil, err
	}
	if len(s.awaited) > 0 {
		return nil, errAwaiting
	}
	return &rulebook{directory: d, by: by, present: s, future: s}, nil
}

func (b *rulebook) HasRules() bool { return len(b.present.governing) > 0 }

// MayCarry also holds if all writers of from may write to, because the records know neither who has edited without a
// login, nor the groups that a proxy has named.
func (b *rulebook) MayCarry(user, from, to string) bool {
	s := b.present
	if _, exists := s.users[user]; exists && s.principal(caller{user: user}).CanWrite(to) {
		return true
	}
	_, before := s.ruleOf(from)
	_, after := s.ruleOf(to)
	return len(s.gainers(after.Read.and(after.Write), before.Read.and(before.Write))) == 0
}

func (b *rulebook) Compare(from, to string) route.ReaderChange {
	s := b.future
	fromFolder, before := s.ruleOf(from)
	toFolder, after := s.ruleOf(to)
	folders := [2]string{fromFolder, toFolder}
	change := route.ReaderChange{From: shownFolder(fromFolder), To: shownFolder(toFolder)}
	if fromFolder == toFolder {
		return change
	}
	if known, found := s.changes.Get(folders); found {
		return known
	}
	change.Gain, change.Lose = s.gainers(before.Read, after.Read), s.gainers(after.Read, before.Read)
	s.changes.Put(folders, change, 1+len(change.Gain)+len(change.Lose))
	return change
}

func newChanges() *lru.Cache[[2]string, route.ReaderChange] {
	return lru.New[[2]string, route.ReaderChange](cachedNames, nil)
}

func (b *rulebook) Readers(name string) []string {
	_, r := b.future.ruleOf(name)
	return b.future.readersOf(r.Read)
}

func (b *rulebook) Folders() []string {
	return slices.DeleteFunc(b.future.rulesIn(""), func(folder string) bool { return !b.by.Reads.Has(folder) })
}

func (b *rulebook) Follow(from, to string) (copies []string, err error) {
	if from == "" || len(b.future.rulesIn(to)) > 0 {
		return nil, nil
	}
	for _, source := range b.present.rulesIn(from) {
		if !b.by.Reads.Has(source) {
			continue
		}
		folder := to + source[len(from):]
		if err := b.plan(folder, b.present.rules[source], source); err != nil {
			return nil, err
		}
		copies = append(copies, folder)
	}
	if len(copies) > 0 {
		b.future = b.future.with(copies, b.planned)
	}
	return copies, nil
}

func (b *rulebook) Hide(old, renamed string) error {
	if !b.by.Can(route.Admin) {
		return b.by.Deny("set the rule of an old name")
	}
	old, renamed = strings.TrimPrefix(old, "-/files/"), strings.TrimPrefix(renamed, "-/files/")
	for _, folder := range append(b.present.rulesIn(old), old) {
		moved := renamed + folder[len(old):]
		if len(b.Compare(folder, moved).Lose) == 0 {
			continue
		}
		source, r := b.future.ruleOf(moved)
		if err := b.plan(folder, r.narrow(b.present.rules[folder], false), source); err != nil {
			return err
		}
	}
	return nil
}

func (b *rulebook) plan(folder string, r rule, source string) error {
	if _, err := b.directory.cfg.ParseFolder(folder); err != nil {
		return err
	}
	if b.planned == nil {
		b.planned = map[string]plannedRule{}
	}
	r.Own = false
	b.planned[folder] = plannedRule{r, source}
	return checkRoom(fullOfRules, len(b.present.governing)+len(b.planned)-1, maxRules)
}

// Save keeps a rule in force that was set since the plan was made.
func (b *rulebook) Save(ctx context.Context) error {
	if len(b.planned) == 0 {
		return nil
	}
	return b.directory.change(func(now *state) error {
		for _, folder := range slices.Sorted(maps.Keys(b.planned)) {
			p := b.planned[folder]
			if !reflect.DeepEqual(now.rules[folder], b.present.rules[folder]) {
				p.rule = p.narrow(now.rules[folder], false)
			}
			why := note(b.by.Identity, "copied the rule for %s to %s, with a move", shownFolder(p.source), folder)
			if err := b.directory.rules.PutNoted(ctx, "/"+folder, p.rule, why); err != nil {
				return err
			}
		}
		return nil
	})
}
