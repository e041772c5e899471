package rules

import (
	"slices"
	"strings"

	"github.com/erwik/erwik/access/directory"
	"github.com/erwik/erwik/internal/api"
)

// Audience is who meets a condition of a rule: whoever is in each of its lists. A list has logins, groups with "@",
// and the words [directory.Everyone], [directory.Users] and [directory.Admins], which no user can have as a login.
// There are several lists after concurrent changes, or if a rule inherits. Neither it nor a list is empty.
type Audience [][]string

// String returns the form of the API, such as "@crew,ann and users".
func (a Audience) String() string {
	lists := api.Map(a, func(names []string) string { return strings.Join(names, ",") })
	return strings.Join(lists, " and ")
}

// Description is a rule in the English of the API, and as data for pages that translate it.
type Description struct {
	api.Rule
	Readers, Writers Audience // without the lists that shut out nobody else
}

func (s policy) describeRule(folder string, r directory.Rule) Description {
	text := api.Rule{Folder: directory.ShownFolder(folder), Read: s.audienceOf(r.Read).String(), Write: s.audienceOf(r.Write).String()}
	return Description{Rule: text, Readers: s.audienceOf(s.simplified(r.Read)), Writers: s.audienceOf(s.simplified(r.Write))}
}

// describeStored describes the rights that a folder has with a stored rule.
func (s policy) describeStored(folder string, r directory.Rule) Description {
	rights := r.Under(s.inheritedBy(folder))
	if r.Adds() || r.IsVacated { // nobody has written these lists
		rights.Read, rights.Write = s.simplified(rights.Read), s.simplified(rights.Write)
	}
	shown := s.describeRule(folder, rights)
	shown.IsVacated = r.IsVacated
	if r.Adds() {
		shown.Adds = slices.Compact(s.describeList(r.Added()))
	}
	return shown
}

// inheritedBy returns the stored rights of the folder in which a folder lies.
func (s policy) inheritedBy(folder string) directory.Rule {
	if folder == "" {
		return directory.Rule{}
	}
	_, r := s.RuleOf(parentOf(folder))
	return r
}

func parentOf(folder string) string { return folder[:max(0, strings.LastIndexByte(folder, '/'))] }

func (s policy) audienceOf(c directory.Condition) Audience {
	if len(c) == 0 {
		return Audience{{directory.Everyone}}
	}
	return api.Map(c, s.describeList)
}

func (s policy) describeList(entries []string) []string {
	names := slices.DeleteFunc(api.Map(entries, s.describeEntry), func(name string) bool { return name == "" })
	if len(names) == 0 {
		return []string{directory.Admins}
	}
	slices.Sort(names)
	return names
}

// describeEntry returns "" for a removed user or group.
func (s policy) describeEntry(entry string) string {
	if s.HasGroup(entry) {
		return "@" + s.GroupName(entry)
	}
	if entry == directory.Everyone || entry == directory.Users {
		return entry
	}
	return s.UserName(entry)
}
