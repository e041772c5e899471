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

func (r Rule) narrow(other Rule, _ bool) Rule { return r.And(other) }

// And returns the rule that gives only what both give.
func (r Rule) And(other Rule) Rule {
	return Rule{r.Read.And(other.Read), r.Write.And(other.Write), r.Own && other.Own}
}

// Removed reports whether the folder has no rule of its own.
func (r Rule) Removed() bool { return len(r.Read) == 0 }

// Entries returns all whom a rule names.
func (r Rule) Entries() []string { return slices.Concat(r.Read.And(r.Write)...) }

// ShownFolder returns the name of a folder for people, who write the whole wiki as "/".
func ShownFolder(folder string) string { return cmp.Or(folder, "/") }

// indexRules fills governing.
func (s *State) indexRules() {
	for _, folder := range slices.Sorted(maps.Keys(s.rules)) { // parents first
		if r := s.rules[folder]; r.Own {
			s.governing[folder] = r
		} else if !r.Removed() {
			_, inherited := s.RuleOf(folder)
			s.governing[folder] = r.And(inherited)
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
