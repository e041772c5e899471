package directory

import (
	"slices"
	"strings"
	"time"

	"github.com/erwik/erwik/internal/api"
)

// This file maps the groups that a provider or a proxy has claimed to ours, and lets the former expire.

// OutsideMark begins the entries of [Group.Changes] that stand for an outside name instead of a user. So older
// releases, for which they match nobody, merge them after a partition or a ban just as this one does.
const OutsideMark = "="

// OutsideNames returns the names that the group has at the provider, sorted.
func (g Group) OutsideNames() (all []string) {
	for entry := range g.Changes {
		name, isOutside := strings.CutPrefix(entry, OutsideMark)
		if isOutside && g.Has(entry) {
			all = append(all, name)
		}
	}
	slices.Sort(all)
	return all
}

// indexClaims fills outside, expired and nextExpiry.
func (s *State) indexClaims(clock func() time.Time) {
	s.outside, s.expired = map[string][]string{}, map[string]bool{}
	for id, g := range s.groups {
		for _, name := range g.OutsideNames() {
			s.outside[name] = append(s.outside[name], id)
		}
	}
	if s.Settings.GroupLifetime == 0 {
		return
	}
	now := clock()
	for id, u := range s.users {
		end := time.Unix(u.ClaimedAt, 0).Add(s.Settings.GroupLifetime)
		switch {
		case len(u.Claimed) == 0:
		case !now.Before(end):
			s.expired[id] = true
		case s.nextExpiry.IsZero() || end.Before(s.nextExpiry):
			s.nextExpiry = end
		}
	}
}

// isOverdue reports whether claimed groups have expired since the state was made.
func (s *State) isOverdue(clock func() time.Time) bool {
	return !s.nextExpiry.IsZero() && !clock().Before(s.nextExpiry)
}

// claimsOf returns the names of a user's claimed groups, unless they have expired.
func (s *State) claimsOf(user string) []string {
	if s.expired[user] {
		return nil
	}
	return s.users[user].Claimed
}

// GroupsOfClaim returns the IDs of the groups that have a claimed name as an outside name, exactly, and of the
// only one that has it as its own.
func (s *State) GroupsOfClaim(claimed string) []string {
	own := s.groupNames[strings.TrimPrefix(FoldName(claimed), "/")] // as Keycloak writes them
	if len(own) != 1 {
		own = nil
	}
	return slices.Concat(own, s.outside[claimed])
}

// SplitProxyGroups splits the groups that a proxy names. Most separate them by commas, and authentik by bars.
func SplitProxyGroups(header string) []string {
	names := strings.FieldsFunc(header, func(r rune) bool { return r == ',' || r == '|' })
	return api.Map(names, strings.TrimSpace)
}

// ClaimsExpired reports whether the groups that a provider has claimed for a user are too old to count.
func (s *State) ClaimsExpired(user string) bool { return s.expired[user] }
