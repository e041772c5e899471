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

// rulebook implements [authz.Rulebook].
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
	toFolder, after := s.retired().RuleOf(to)
	folders := [2]string{fromFolder, toFolder}
	change := authz.ReaderChange{From: directory.ShownFolder(fromFolder), To: directory.ShownFolder(toFolder)}
	if fromFolder == toFolder {
		return change
	}
	if known, found := s.changes.Get(folders); found {
		return changeKnownTo(b.by, known)
	}
	change.Gain, change.Lose = s.newReaders(from, s.retired(), to), s.gainers(after.Read, before.Read)
	s.changes.Put(folders, change, 1+len(change.Gain)+len(change.Lose))
	return changeKnownTo(b.by, change)
}

func (b *rulebook) Readers(name string) []string {
	_, r := b.future.retired().RuleOf(name)
	return knownTo(b.by, b.future.readersOf(r.Read))
}

func (b *rulebook) Folders() []string {
	return slices.DeleteFunc(b.future.RulesIn(""), func(folder string) bool { return !b.by.Reads.Has(folder) })
}

func (b *rulebook) IsVacated(folder string) bool { return b.present.Rule(folder).IsVacated }

func (b *rulebook) Follow(from, to string, onlyNarrows bool) (planned bool, err error) {
	r, there := b.future.Rule(from), b.future.Rule(to)
	r.IsVacated = false
	if onlyNarrows || !b.mayWiden(from, to, r) {
		r = r.Retired()
	}
	isChosen := (there.Own || there.Adds()) && !there.IsVacated
	if r.Removed() || isChosen {
		return false, nil
	}
	if there.Removed() && b.present.Sharing.Personal { // owners can make rules, and each rename leaves one behind
		if err := b.checkReserve(to); err != nil {
			return false, err
		}
	}
	return true, b.plan(to, r, from)
}

// mayWiden reports whether a rule may admit people beyond its new folder. An owner chooses the rules of a personal folder
// and no others, so a rule crosses that folder's border whole only if the mover could set it.
func (b *rulebook) mayWiden(from, to string, r directory.Rule) bool {
	before, _ := b.present.OwnerOf(from)
	after, _ := b.present.OwnerOf(to)
	return !b.by.Accounts || before == after || b.present.checkOwnersRule(b.by, to, r) == nil
}

func (b *rulebook) NewReaders(name string) []string {
	return knownTo(b.by, b.present.newReaders(name, b.future, name))
}

func (b *rulebook) Narrow(from, to string) error {
	if err := b.checkReserve(to); err != nil {
		return err
	}
	readers := b.present.EffectiveRule(from).Read
	return b.plan(to, directory.Rule{Read: readers, Write: readers}, from)
}

// checkReserve keeps the last rules for admins. Each rename leaves one behind, so an editor could take them all.
func (b *rulebook) checkReserve(folder string) error {
	if !b.by.Accounts || b.by.Can(authz.Admin) {
		return nil
	}
	return b.present.checkRoomOfEditors(folder)
}

func (b *rulebook) plan(folder string, r directory.Rule, source string) error {
	if _, err := b.service.cfg.ParseFolder(folder); err != nil {
		return err
	}
	if b.planned == nil {
		b.planned = map[string]plannedRule{}
	}
	b.planned[folder] = plannedRule{r, source}
	b.future = b.future.withRules(map[string]directory.Rule{folder: r})
	return directory.CheckRoom(directory.FullOfRules, b.future.RuleCount()-1, max(directory.MaxRules, b.present.RuleCount()))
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

// Vacate leaves out the rules of personal folders and of their parent, which belong to an account and to the setting.
func (b *rulebook) Vacate(ctx context.Context, folders []string) error {
	return b.service.change(func(now policy) error {
		for _, folder := range folders {
			r := now.Rule(folder)
			personal, _ := now.OwnerOf(folder)
			if r.Removed() || r.IsVacated || folder == personal || folder == now.Sharing.Parent {
				continue
			}
			r.IsVacated = true
			why := audit.Note(b.by.Identity, "marked the rule for %s as that of an old name, with a move", folder)
			if err := b.service.dir.PutRule(ctx, folder, r, why); err != nil {
				return err
			}
		}
		return nil
	})
}
