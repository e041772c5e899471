package access

import (
	"slices"
	"strings"
	"time"

	"github.com/erwik/erwik/internal/api"
)

// This file maps the groups that a provider or a proxy has claimed to ours, and lets the former expire.

// outsideMark begins the entries of [group.Changes] that stand for an outside name instead of a user. So older
// releases, for which they match nobody, merge them after a partition or a ban just as this one does.
const outsideMark = "="

// outsideNames returns the names that the group has at the provider, sorted.
func (g group) outsideNames() (all []string) {
	for entry := range g.Changes {
		name, isOutside := strings.CutPrefix(entry, outsideMark)
		if isOutside && g.has(entry) {
			all = append(all, name)
		}
	}
	slices.Sort(all)
	return all
}

// indexClaims fills outside, lapsed and nextLapse.
func (s *state) indexClaims(clock func() time.Time) {
	s.outside, s.lapsed = map[string][]string{}, map[string]bool{}
	for id, g := range s.groups {
		for _, name := range g.outsideNames() {
			s.outside[name] = append(s.outside[name], id)
		}
	}
	if s.settings.GroupLifetime == 0 {
		return
	}
	now := clock()
	for id, u := range s.users {
		end := time.Unix(u.ClaimedAt, 0).Add(s.settings.GroupLifetime)
		switch {
		case len(u.Claimed) == 0:
		case !now.Before(end):
			s.lapsed[id] = true
		case s.nextLapse.IsZero() || end.Before(s.nextLapse):
			s.nextLapse = end
		}
	}
}

// isOverdue reports whether claimed groups have expired since the state was made.
func (s *state) isOverdue(clock func() time.Time) bool {
	return !s.nextLapse.IsZero() && !clock().Before(s.nextLapse)
}

// claimsOf returns the names of a user's claimed groups, unless they have expired.
func (s *state) claimsOf(user string) []string {
	if s.lapsed[user] {
		return nil
	}
	return s.users[user].Claimed
}

// groupsCalled returns the IDs of the groups that have a claimed name as an outside name, exactly, and of the
// only one that has it as its own.
func (s *state) groupsCalled(claimed string) []string {
	own := s.groupNames[strings.TrimPrefix(foldName(claimed), "/")] // as Keycloak writes them
	if len(own) != 1 {
		own = nil
	}
	return slices.Concat(own, s.outside[claimed])
}

// proxyGroups splits the groups that a proxy names. Most separate them by commas, and authentik by bars.
func proxyGroups(header string) []string {
	names := strings.FieldsFunc(header, func(r rune) bool { return r == ',' || r == '|' })
	return api.Map(names, strings.TrimSpace)
}
