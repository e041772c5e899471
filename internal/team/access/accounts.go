// Package accounts creates, changes and removes users, with their profiles, groups and tokens.
//
// Each change is checked against the present records, and noted in the audit log. Whether the actor may make it is
// for the routes to check.

package access

import (
	"context"
	"time"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/team/access/directory"
	"github.com/erwik/erwik/internal/team/access/password"
)

// docs/LIMITS.md lists these limits.
const (
	maxTokens = 100 // of one user
	maxLabel  = 100 // bytes
)

// Links are those with which people choose a password.
type AccountsLinks interface {
	// EndForRole ends the links that must not outlast a change of a user's role.
	EndForRole(ctx context.Context, s *directory.State, user string, role api.Role) error
}

// Config configures a [Service].
type AccountsConfig struct {
	Issuer string // of OpenID Connect; empty without it
	Hasher *password.Hasher
	Links  AccountsLinks
	Clock  func() time.Time
}

// Service is safe for concurrent use.
type AccountsService struct {
	dir *directory.Directory
	cfg AccountsConfig
}

// New returns a service, which starts no goroutine.
func NewAccounts(dir *directory.Directory, cfg AccountsConfig) *AccountsService {
	return &AccountsService{dir, cfg}
}
