package sso

import (
	"fmt"
	"slices"
	"time"

	"github.com/erwik/erwik/access/directory"
)

// renewalsPerLifetime bounds how often logins that change nothing write a user's record.
const renewalsPerLifetime = 4

// needsRenewal reports whether a login should store that the provider still claims a user's groups.
// Without a lifetime only changes are stored, so people may have to log in again when one is first set.
func needsRenewal(s *directory.State, u directory.User, now time.Time) bool {
	age := now.Sub(time.Unix(u.ClaimedAt, 0)).Abs() // the clock of another node may have been ahead
	lifetime := s.Settings.GroupLifetime
	return lifetime > 0 && len(u.Claimed) > 0 && age >= lifetime/renewalsPerLifetime
}

// groupsToKeep returns the claimed names for a user's record. While they are few, it keeps those without a
// group too, so that a new group has its members at once.
func (svc *Service) groupsToKeep(s *directory.State, c Claims) []string {
	names := slices.Compact(slices.Sorted(slices.Values(c.Groups)))
	names = slices.DeleteFunc(names, func(name string) bool { return len(name) > directory.MaxSubject }) // no group has it
	if len(names) > directory.MaxNamed {
		names = slices.DeleteFunc(names, func(name string) bool { return len(s.GroupsOfClaim(name)) == 0 })
	}
	if len(names) > directory.MaxNamed {
		svc.warnAboutClaim(c, "groups", fmt.Sprintf("%d of them exist here, and only the first %d count", len(names), directory.MaxNamed))
		names = names[:directory.MaxNamed]
	}
	return names
}
