package access

import (
	"cmp"
	"slices"
	"strings"

	"github.com/erwik/erwik/internal/api"
)

func (s *state) describeRule(folder string, r rule) api.Rule {
	describe := func(c condition) string {
		return cmp.Or(strings.Join(api.Map(c, s.describeList), " and "), everyone)
	}
	return api.Rule{Folder: shownFolder(folder), Read: describe(r.Read), Write: describe(r.Write)}
}

func (s *state) describeList(entries []string) string {
	names := slices.DeleteFunc(api.Map(entries, s.describeEntry), func(name string) bool { return name == "" })
	slices.Sort(names)
	return cmp.Or(strings.Join(names, ","), admins)
}

// describeEntry returns "" for a removed user or group.
func (s *state) describeEntry(entry string) string {
	if _, isGroup := s.groups[entry]; isGroup {
		return "@" + s.groupName(entry)
	}
	if entry == everyone || entry == users {
		return entry
	}
	return s.userName(entry)
}
