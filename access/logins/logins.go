// Package logins logs people in, by a password and a second factor or by single sign-on, and ends their logins.
//
// A login is a ticket in a cookie, which every member accepts. The package also has what restricts logins: the limits
// on guessing, the wiki's settings, and suspensions.
//
// factor.go makes and checks the codes of a second factor.
package logins

import (
	"context"
	"log/slog"
	"time"

	"github.com/erwik/erwik/access/directory"
	"github.com/erwik/erwik/access/journal"
	"github.com/erwik/erwik/access/password"
	"github.com/erwik/erwik/access/sso"
	"github.com/erwik/erwik/access/ticket"
	"github.com/erwik/erwik/internal/lib/lru"
)

// SingleSignOn turns confirmed identities into users.
type SingleSignOn interface {
	// Provision returns the ID of the user with an identity. It runs inside a change of the directory.
	Provision(ctx context.Context, s *directory.State, c sso.Claims) (user string, err error)
	// HasAdmin reports whether an admin can log in at this node without a password.
	HasAdmin(s *directory.State) bool
}

// Config configures a [Service].
type Config struct {
	Signer *ticket.Signer
	Hasher *password.Hasher
	SSO    SingleSignOn
	// Journals list logins and used codes.
	Journals journal.Survey
	Logger   *slog.Logger
	Clock    func() time.Time
}

// Service is safe for concurrent use.
type Service struct {
	dir         *directory.Directory
	cfg         Config
	attempts    *attempts
	sessions    *lru.Cache[string, ticket.Ticket] // cookies whose signatures were verified
	uses        *lru.Cache[string, ticket.Ticket] // the same for the cookies of the idle timeout
	appSessions *lru.Cache[string, ticket.Ticket] // the same for those of apps
	noted       *lru.Cache[string, time.Time]     // when noteLock last logged a lock
}

// New returns a service, which starts no goroutine.
func New(dir *directory.Directory, cfg Config) *Service {
	return &Service{
		dir:         dir,
		cfg:         cfg,
		attempts:    newAttempts(),
		sessions:    lru.New[string, ticket.Ticket](cachedLogins, nil),
		uses:        lru.New[string, ticket.Ticket](cachedLogins, nil),
		appSessions: lru.New[string, ticket.Ticket](cachedLogins, nil),
		noted:       lru.New[string, time.Time](cachedLogins, nil),
	}
}
