package directory

import (
	"cmp"
	"context"
	"crypto/sha256"
	"maps"
	"reflect"
	"slices"
	"strings"

	"github.com/erwik/erwik/access/audit"
	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/storage/format"
)

// Rule is stored under "/" and its folder. The zero value is a removed rule.
type Rule struct {
	Read  Condition `json:"read,omitempty"`
	Write Condition `json:"write,omitempty"`
	// Own is false if the rule of the parent folder holds as well.
	Own bool `json:"own,omitempty"`
	// AlsoRead and AlsoWrite are entries that a rule without Own adds to the rule of the parent folder.
	AlsoRead  []string `json:"also_read,omitempty"`
	AlsoWrite []string `json:"also_write,omitempty"`
	// IsVacated says that a move has taken all pages and files away. The rule's readers still get their old addresses,
	// revisions and comments. Whatever is saved there later falls under [Rule.Retired].
	IsVacated bool `json:"vacated,omitempty"`
}

// Addition returns the rule that follows the parent folder, and also admits some readers and writers.
//
// Its lists shut out nobody. They are there because a rule without lists is a removed one, and so that a node of release
// 0.8.0, which ignores the additions, can remove it.
func Addition(readers, writers []string) Rule {
	return Rule{Read: Condition{{Everyone}}, Write: Condition{{Everyone}}, AlsoRead: readers, AlsoWrite: writers}
}

// Condition is met by whoever matches an entry of each list. Entries are Everyone, Users, and IDs.
type Condition [][]string

// Everyone and Users are entries of a [Condition]. Admins only names the empty list, as they meet every condition.
const Everyone, Users, Admins = "everyone", "users", "admins"

// And returns the condition that is met by whoever meets both.
func (c Condition) And(other Condition) Condition {
	both := slices.SortedFunc(slices.Values(slices.Concat(c, other)), slices.Compare)
	return slices.CompactFunc(both, slices.Equal)
}

// MetBy reports whether somebody whom these entries stand for meets the condition.
func (c Condition) MetBy(is []string) bool {
	for _, list := range c {
		if !slices.ContainsFunc(list, func(entry string) bool { return slices.Contains(is, entry) }) {
			return false
		}
	}
	return true
}

// isEveryone reports whether the condition is just the list that shuts out nobody.
func (c Condition) isEveryone() bool { return len(c) == 1 && slices.Equal(c[0], []string{Everyone}) }

// or returns the condition that some entries meet as well.
func (c Condition) or(entries []string) Condition {
	var wider Condition
	for _, list := range c {
		wider = append(wider, slices.Compact(slices.Sorted(slices.Values(slices.Concat(list, entries)))))
	}
	return wider
}

func (r Rule) narrow(other Rule, _ bool) Rule { return r.And(other) }

// And returns the rule that gives only what both give.
func (r Rule) And(other Rule) Rule {
	both := Rule{Read: r.Read.And(other.Read), Write: r.Write.And(other.Write), Own: r.Own && other.Own}
	both.IsVacated = r.IsVacated || other.IsVacated
	if r.Adds() && other.Adds() {
		both.AlsoWrite = common(r.AlsoWrite, other.AlsoWrite)
		both.AlsoRead = common(r.Added(), other.Added())
	}
	return both
}

func common(a, b []string) (both []string) {
	for _, entry := range a {
		if slices.Contains(b, entry) {
			both = append(both, entry)
		}
	}
	return both
}

// Adds reports whether the rule adds entries to that of the parent folder.
func (r Rule) Adds() bool { return !r.Own && !r.Removed() && len(r.AlsoRead)+len(r.AlsoWrite) > 0 }

// Added returns the readers and writers whom the rule adds to that of the parent folder.
func (r Rule) Added() []string {
	if !r.Adds() {
		return nil
	}
	return slices.Concat(r.AlsoRead, r.AlsoWrite)
}

// Retired returns the rule that shuts out the same people, but admits nobody beyond the parent folder.
func (r Rule) Retired() Rule {
	if r.Read.isEveryone() && r.Write.isEveryone() {
		return Rule{}
	}
	return Rule{Read: r.Read, Write: r.Write}
}

// Under returns the rights that a rule gives in a folder whose parent is governed by inherited.
func (r Rule) Under(inherited Rule) Rule {
	if r.IsVacated {
		retired := r.Retired().Under(inherited)
		r.IsVacated = false
		return Rule{Read: r.Under(inherited).Read, Write: retired.Read.And(retired.Write)}
	}
	if r.Own {
		return Rule{Read: r.Read, Write: r.Write, Own: true}
	}
	rights := Rule{Read: inherited.Read, Write: inherited.Write}
	if r.Adds() {
		if len(r.AlsoRead) > 0 { // the parent's writers may include these readers, who could not read there
			rights.Write = rights.Write.And(rights.Read)
		}
		rights.Read, rights.Write = rights.Read.or(r.Added()), rights.Write.or(r.AlsoWrite)
	}
	if !r.Read.isEveryone() {
		rights.Read = rights.Read.And(r.Read)
	}
	if !r.Write.isEveryone() {
		rights.Write = rights.Write.And(r.Write)
	}
	return rights
}

// Removed reports whether the folder has no rule of its own.
func (r Rule) Removed() bool { return len(r.Read) == 0 }

// Entries returns all whom a rule names.
func (r Rule) Entries() []string { return append(slices.Concat(r.Read.And(r.Write)...), r.Added()...) }

// ShownFolder returns the name of a folder for people, who write the whole wiki as "/".
func ShownFolder(folder string) string { return cmp.Or(folder, "/") }

// indexRules fills governing.
func (s *State) indexRules() {
	for _, folder := range slices.Sorted(maps.Keys(s.rules)) { // parents first
		if r := s.rules[folder]; !r.Removed() {
			_, inherited := s.RuleOf(folder)
			s.governing[folder] = r.Under(inherited)
		}
	}
}

// RuleOf returns the rule that governs a page, file or folder. The zero rule lets in all whom a node admits.
func (s *State) RuleOf(name string) (folder string, r Rule) {
	for folder := range authz.Folders(name) {
		if r, found := s.governing[folder]; found {
			return folder, r
		}
	}
	return "", Rule{}
}

// RulesIn returns the folders with a rule that are a folder or lie below it, parents first.
func (s *State) RulesIn(folder string) (found []string) {
	for name := range s.governing {
		if folder == "" || name == folder || strings.HasPrefix(name, folder+"/") {
			found = append(found, name)
		}
	}
	slices.Sort(found)
	return found
}

// WithRules returns a state in which some folders have other rules. It keeps its Version, so cache nothing by that.
func (s *State) WithRules(rules map[string]Rule) *State {
	next := *s
	next.rules, next.governing = maps.Clone(s.rules), map[string]Rule{}
	maps.Copy(next.rules, rules)
	next.indexRules()
	return &next
}

// UsersOnly returns the rule that lets all users read and write, and no visitor.
func UsersOnly() Rule { return Rule{Read: Condition{{Users}}, Write: Condition{{Users}}, Own: true} }

// WithDefault returns a state in which a rule stands above that of "/", and so governs where no other does. It keeps
// its Version, so cache nothing by that.
func (s *State) WithDefault(r Rule) *State {
	next := *s
	next.governing = map[string]Rule{"": r}
	next.indexRules()
	return &next
}

// ClosesAtNextUser reports whether a new user would be the first, in a wiki without a rule for "/".
func (s *State) ClosesAtNextUser() bool { return !s.hadUsers && s.Rule("").Removed() && !s.Awaiting() }

// CloseBeforeFirstUser gives "/" the rule [UsersOnly] if [State.ClosesAtNextUser]. People expect accounts to keep
// visitors out. Call it before a new user is written, so that no crash leaves an open wiki with an account.
func (d *Directory) CloseBeforeFirstUser(ctx context.Context, s *State, by authz.Identity) error {
	if !s.ClosesAtNextUser() {
		return nil
	}
	d.cfg.Logger.Info("the first account closes the wiki: it now admits only users, at every node")
	return d.PutRule(ctx, "", UsersOnly(), audit.Note(by, "closed the wiki to visitors, with its first account"))
}

// IsCopiedRule reports whether the rule of a folder is as a move or a dialog has written it. A rule that is left of concurrent
// or revoked versions can look the same, but has no note of its own.
func (d *Directory) IsCopiedRule(folder string, r Rule) (noted bool, err error) {
	stored, err := tablesOf(d).rules.Get("/" + folder)
	if err != nil || len(stored.Revoked) > 0 {
		return false, err
	}
	versions := map[[sha256.Size]byte]bool{}
	for _, v := range stored.Versions() {
		versions[v.ID] = reflect.DeepEqual(v.Value, r)
	}
	err = d.cfg.Store.RecordCommits(format.RecordPath(ruleType, stored.Key), func(c storage.Revision, content []byte) error {
		noted = noted || c.Message != "" && versions[sha256.Sum256(content)]
		return nil
	})
	return noted, err
}
