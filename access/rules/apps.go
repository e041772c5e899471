package rules

import (
	"slices"
	"strings"

	"github.com/erwik/erwik/access/directory"
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/authz"
)

// This file reads the list of those who may use an app. It has the entries of a rule, but never admits visitors.

// ParseAllowed turns the names of users and groups into entries. No names mean all users, apart from external ones.
func (svc *Service) ParseAllowed(names []string) ([]string, error) {
	if len(names) == 0 {
		return []string{directory.Users}, nil
	}
	return read(svc, func(s policy) ([]string, error) {
		entries, err := s.parseList("allow", names)
		if slices.Contains(entries, directory.Everyone) {
			return nil, api.BadRequest("allow", "an app for everyone needs no login; use --external")
		}
		return entries, err
	})
}

// DescribeAllowed returns the present names of some entries, without removed users and groups.
func (svc *Service) DescribeAllowed(entries []string) ([]string, error) {
	return read(svc, func(s policy) ([]string, error) { return s.describeList(entries), nil })
}

// Allows reports whether p is a user whom one of the entries stands for. As in rules, admins need no entry.
func Allows(s *directory.State, p authz.Principal, entries []string) bool {
	if p.User == "" {
		return false
	}
	for entry := range strings.FieldsSeq(p.Entries) {
		if slices.Contains(entries, entry) {
			return true
		}
	}
	return s.User(p.User).Role == api.RoleAdmin
}
