package rules

import (
	"context"
	"maps"
	"reflect"
	"slices"

	"github.com/erwik/erwik/access/audit"
	"github.com/erwik/erwik/access/directory"
	"github.com/erwik/erwik/internal/authz"
)

// rulebook implements [authz.Rulebook]. The rules that it writes lack Own, so they only narrow; see Keep for the exception.
type rulebook struct {
	service *Service
	by      authz.Principal
	present policy
	future  policy // with the planned copies; present until there is one
	planned map[string]plannedRule
}

type plannedRule struct {
	rule   directory.Rule
	source string // the folder from which it comes
}

// Rulebook returns the present rules for a caller. It fails while the node cannot know them.
func (svc *Service) Rulebook(by authz.Principal) (authz.Rulebook, error) {
	s, err := svc.dir.Current()
	if err != nil {
		return nil, err
	}
	if s.Awaiting() && !(s.HasLost() && by.Can(authz.Operate)) { // the operator may have to correct them
		return nil, s.WhyAwaiting()
	}
	return svc.rulebookOf(svc.policyOf(s), by), nil
}

func (svc *Service) rulebookOf(s policy, by authz.Principal) *rulebook {
	return &rulebook{service: svc, by: by, present: s, future: s}
}

func (b *rulebook) HasRules() bool { return b.present.RuleCount() > 0 }

// MayCarry also holds if all writers of from may write to, because the records know neither who has edited without a
// login, nor the groups that a proxy has named.
func (b *rulebook) MayCarry(user, from, to string) bool {
	s := b.present
	if s.HasUser(user) && s.principal(Caller{User: user}).CanWrite(to) {
		return true
	}
	_, before := s.RuleOf(from)
	_, after := s.RuleOf(to)
	return len(s.gainers(after.Read.And(after.Write), before.Read.And(before.Write))) == 0
}

func (b *rulebook) Compare(from, to string) authz.ReaderChange {
	s := b.future
	fromFolder, before := s.RuleOf(from)
	toFolder, after := s.RuleOf(to)
	folders := [2]string{fromFolder, toFolder}
	change := authz.ReaderChange{From: directory.ShownFolder(fromFolder), To: directory.ShownFolder(toFolder)}
	if fromFolder == toFolder {
		return change
	}
	if known, found := s.changes.Get(folders); found {
		return changeKnownTo(b.by, known)
	}
	change.Gain, change.Lose = s.newReaders(from, s, to), s.gainers(after.Read, before.Read)
	s.changes.Put(folders, change, 1+len(change.Gain)+len(change.Lose))
	return changeKnownTo(b.by, change)
}

func (b *rulebook) Readers(name string) []string {
	_, r := b.future.RuleOf(name)
	return knownTo(b.by, b.future.readersOf(r.Read))
}

func (b *rulebook) Folders() []string {
	return slices.DeleteFunc(b.future.RulesIn(""), func(folder string) bool { return !b.by.Reads.Has(folder) })
}

func (b *rulebook) Follow(from, to string) (copies []string, err error) {
	if from == "" || len(b.future.RulesIn(to)) > 0 {
		return nil, nil
	}
	copied := map[string]directory.Rule{}
	for _, source := range b.present.RulesIn(from) {
		if !b.by.Reads.Has(source) {
			continue
		}
		folder := to + source[len(from):]
		if err := b.checkReserve(folder); err != nil && b.present.Sharing.Personal { // otherwise folders move as they always have
			return nil, err
		}
		if err := b.plan(folder, b.present.Rule(source), source); err != nil {
			return nil, err
		}
		copies = append(copies, folder)
		copied[folder] = b.planned[folder].rule
	}
	if len(copies) > 0 {
		b.future = b.future.withRules(copied)
	}
	return copies, nil
}

func (b *rulebook) Keep(from, to string) (planned bool, err error) {
	r := b.present.Rule(from)
	if r.Removed() || !b.present.Rule(to).Removed() {
		return false, nil
	}
	if err := b.checkReserve(to); err != nil {
		return false, err
	}
	if err := b.plan(to, r, from); err != nil {
		return false, err
	}
	mayWiden, err := b.mayWiden(to, r)
	if err != nil {
		return false, err
	}
	r.Own = r.Own && mayWiden
	b.planned[to] = plannedRule{r, from}
	b.future = b.future.withRules(map[string]directory.Rule{to: r})
	return true, nil
}

func (b *rulebook) Narrow(from, to string) error {
	if err := b.checkReserve(to); err != nil {
		return err
	}
	readers := b.present.Rule(from).Read
	if err := b.plan(to, directory.Rule{Read: readers, Write: readers}, from); err != nil {
		return err
	}
	b.future = b.future.withRules(map[string]directory.Rule{to: b.planned[to].rule})
	return nil
}

// checkReserve keeps the last rules for admins. Each rename leaves one behind, so an editor could take them all.
func (b *rulebook) checkReserve(folder string) error {
	if !b.by.Accounts || b.by.Can(authz.Admin) {
		return nil
	}
	return b.present.checkRoomOfEditors(folder)
}

// mayWiden reports whether a rename may give a name more readers than it has. That would open what was deleted there.
func (b *rulebook) mayWiden(name string, r directory.Rule) (bool, error) {
	if b.present.checkOwnersRule(b.by, name, r) != nil || b.service.cfg.EverHeld == nil {
		return false, nil
	}
	held, err := b.service.cfg.EverHeld(name)
	return !held, err
}

func (b *rulebook) plan(folder string, r directory.Rule, source string) error {
	if _, err := b.service.cfg.ParseFolder(folder); err != nil {
		return err
	}
	if b.planned == nil {
		b.planned = map[string]plannedRule{}
	}
	r.Own = false
	b.planned[folder] = plannedRule{r, source}
	return directory.CheckRoom(directory.FullOfRules, b.present.RuleCount()+len(b.planned)-1, directory.MaxRules)
}

// Save keeps a rule in force that was set since the plan was made.
func (b *rulebook) Save(ctx context.Context) error {
	if len(b.planned) == 0 {
		return nil
	}
	return b.service.change(func(now policy) error {
		for _, folder := range slices.Sorted(maps.Keys(b.planned)) {
			p := b.planned[folder]
			if !reflect.DeepEqual(now.Rule(folder), b.present.Rule(folder)) {
				p.rule = p.rule.And(now.Rule(folder))
			}
			why := audit.Note(b.by.Identity, "copied the rule for %s to %s, with a move", directory.ShownFolder(p.source), folder)
			if err := b.service.dir.PutRule(ctx, folder, p.rule, why); err != nil {
				return err
			}
		}
		return nil
	})
}
