package rules

import (
	"slices"

	"github.com/erwik/erwik/access/directory"
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/internal/lib/lru"
)

// cachedPairs is for how many pairs of rules a comparison of writers is kept. Each looks at all users.
const cachedPairs = 4096

// writers implements [authz.Writers].
type writers struct {
	rules  policy
	widens *lru.Cache[[2]string, bool] // by the folders of two rules
}

func (b *rulebook) Writers() authz.Writers {
	return writers{b.future, lru.New[[2]string, bool](cachedPairs, nil)}
}

// Widens counts all whom a rule admits, also readers and future members of groups. So a promotion to editor changes
// no page.
func (w writers) Widens(from, to string) bool {
	fromFolder, before := w.rules.RuleOf(from)
	toFolder, after := w.rules.RuleOf(to)
	if fromFolder == toFolder {
		return false
	}
	folders := [2]string{fromFolder, toFolder}
	widens, known := w.widens.Get(folders)
	if !known {
		widens = len(w.rules.gainers(before.Read.And(before.Write), after.Read.And(after.Write))) > 0
		w.widens.Put(folders, widens, 1)
	}
	return widens
}

func (b *rulebook) CompareWriters(from, to string) authz.ReaderChange {
	s := b.future
	fromFolder, before := s.RuleOf(from)
	toFolder, after := s.retired().RuleOf(to)
	change := authz.ReaderChange{From: directory.ShownFolder(fromFolder), To: directory.ShownFolder(toFolder)}
	if fromFolder == toFolder {
		return change
	}
	wrote, writes := before.Read.And(before.Write), after.Read.And(after.Write)
	change.Gain = s.gainersAmong(wrote, writes, s.roleMayEdit)
	change.Lose = s.gainersAmong(writes, wrote.And(after.Read), s.roleMayEdit)
	return changeKnownTo(b.by, change)
}

// roleMayEdit reports whether the person for whom the entries in is stand is not a user with the role reader.
func (s policy) roleMayEdit(is []string) bool {
	return !slices.ContainsFunc(is, func(id string) bool { return s.HasUser(id) && s.User(id).Role == api.RoleReader })
}
