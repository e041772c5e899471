package access

import (
	"cmp"
	"crypto/sha256"
	"maps"
	"reflect"
	"slices"
	"strings"

	"github.com/erwik/erwik/internal/route"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/storage/format"
)

// rule is stored under "/" and its folder. The zero value is a removed rule.
type rule struct {
	Read  condition `json:"read,omitempty"`
	Write condition `json:"write,omitempty"`
	// Own is false if the rule of the parent folder holds as well.
	Own bool `json:"own,omitempty"`
}

// condition is met by whoever matches an entry of each list. Entries are everyone, users, and IDs.
type condition [][]string

const everyone, users, admins = "everyone", "users", "admins"

func (c condition) and(other condition) condition {
	both := slices.SortedFunc(slices.Values(slices.Concat(c, other)), slices.Compare)
	return slices.CompactFunc(both, slices.Equal)
}

func (c condition) metBy(is []string) bool {
	for _, list := range c {
		if !slices.ContainsFunc(list, func(entry string) bool { return slices.Contains(is, entry) }) {
			return false
		}
	}
	return true
}

func (r rule) narrow(other rule, _ bool) rule {
	return rule{r.Read.and(other.Read), r.Write.and(other.Write), r.Own && other.Own}
}

func (r rule) removed() bool { return len(r.Read) == 0 }

// entries returns all whom a rule names.
func (r rule) entries() []string { return slices.Concat(r.Read.and(r.Write)...) }

func shownFolder(folder string) string { return cmp.Or(folder, "/") }

// indexRules fills governing.
func (s *state) indexRules() {
	for _, folder := range slices.Sorted(maps.Keys(s.rules)) { // parents first
		if r := s.rules[folder]; r.Own {
			s.governing[folder] = r
		} else if !r.removed() {
			_, inherited := s.ruleOf(folder)
			s.governing[folder] = r.narrow(inherited, false)
		}
	}
}

// ruleOf returns the rule that governs a page, file or folder. The zero rule lets everybody in.
func (s *state) ruleOf(name string) (folder string, r rule) {
	for folder := range route.Folders(name) {
		if r, found := s.governing[folder]; found {
			return folder, r
		}
	}
	return "", rule{}
}

// rulesIn returns the folders with a rule that are a folder or lie below it, parents first.
func (s *state) rulesIn(folder string) (found []string) {
	for name := range s.governing {
		if folder == "" || name == folder || strings.HasPrefix(name, folder+"/") {
			found = append(found, name)
		}
	}
	slices.Sort(found)
	return found
}

// with returns a state in which the folders have their planned rules.
func (s *state) with(folders []string, planned map[string]plannedRule) *state {
	next := *s
	next.rules, next.governing, next.changes = maps.Clone(s.rules), map[string]rule{}, newChanges()
	for _, folder := range folders {
		next.rules[folder] = planned[folder].rule
	}
	next.indexRules()
	return &next
}

// isCopy reports whether the rule of a folder is as a move has written it. A rule that is left of concurrent
// or revoked versions can look the same, but has no note of its own.
func (d *Directory) isCopy(folder string, r rule) (noted bool, err error) {
	stored, err := d.rules.Get("/" + folder)
	if err != nil || r.Own || len(stored.Revoked) > 0 {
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
