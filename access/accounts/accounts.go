// Package accounts creates, changes and removes users, with their profiles, groups and tokens.
//
// Each change is checked against the present records, and noted in the audit log. Whether the actor may make it is
// for the routes to check.
package accounts

import (
	"context"
	"time"

	"github.com/erwik/erwik/access/directory"
	"github.com/erwik/erwik/access/password"
	"github.com/erwik/erwik/internal/api"
)

// docs/reference/limits.md lists these limits.
const (
	maxTokens = 100 // of one user
	maxLabel  = 100 // bytes
)

// Links are those with which people choose a password.
type Links interface {
	// EndForRole ends the links that must not outlast a change of a user's role.
	EndForRole(ctx context.Context, s *directory.State, user string, role api.Role) error
}

// Config configures a [Service].
type Config struct {
	Issuer string // of OpenID Connect; empty without it
	Hasher *password.Hasher
	Links  Links
	Clock  func() time.Time
}

// Service is safe for concurrent use.
type Service struct {
	dir *directory.Directory
	cfg Config
}

// New returns a service, which starts no goroutine.
func New(dir *directory.Directory, cfg Config) *Service { return &Service{dir, cfg} }
