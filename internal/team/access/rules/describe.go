package rules

import (
	"cmp"
	"slices"
	"strings"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/team/access/directory"
)

func (s policy) describeRule(folder string, r directory.Rule) api.Rule {
	describe := func(c directory.Condition) string {
		return cmp.Or(strings.Join(api.Map(c, s.describeList), " and "), directory.Everyone)
	}
	return api.Rule{Folder: directory.ShownFolder(folder), Read: describe(r.Read), Write: describe(r.Write)}
}

func (s policy) describeList(entries []string) string {
	names := slices.DeleteFunc(api.Map(entries, s.describeEntry), func(name string) bool { return name == "" })
	slices.Sort(names)
	return cmp.Or(strings.Join(names, ","), directory.Admins)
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
