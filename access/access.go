// Package access connects the parts of access control, and tells the routes who is calling and with which rights.
//
// Users, groups, tokens and rules are records, so every node decides alone, also during a partition. The parts are
// packages below this one. Each imports only those in lower rows:
//
//	invitations  guests  personal  apps
//	logins  accounts  rules
//	sso
//	links
//	ticket  password
//	directory
//	audit  age
//
// A part that calls one of the three upper rows declares a small interface for it, which [Open] fills. Packages guests
// and personal also need the wiki, and apps the runtime, so the node opens them.
package access

import (
	"cmp"
	"errors"
	"log/slog"
	"slices"
	"time"

	"github.com/erwik/erwik/access/accounts"
	"github.com/erwik/erwik/access/age"
	"github.com/erwik/erwik/access/audit"
	"github.com/erwik/erwik/access/directory"
	"github.com/erwik/erwik/access/invitations"
	"github.com/erwik/erwik/access/journal"
	"github.com/erwik/erwik/access/logins"
	"github.com/erwik/erwik/access/password"
	"github.com/erwik/erwik/access/rules"
	"github.com/erwik/erwik/access/sso"
	"github.com/erwik/erwik/access/ticket"
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/storage"
)

// Config configures a [Control].
type Config struct {
	Store *storage.Store
	// PageName returns the name of the page or file at a commit's path, or "".
	PageName func(path string) string
	// ParseFolder returns a valid name of a folder in its normal form.
	ParseFolder func(string) (string, error)
	// EverHeld reports whether a page or file has ever had a name, or lain below it. Nil means always.
	EverHeld func(folder string) (bool, error)
	SSO      sso.Options
	// Audited begin the paths of other features' records, whose notes the audit log lists too.
	Audited []string
	// Journals list logins and used codes.
	Journals journal.Survey
	// Open admits everybody where no rule says otherwise; see [rules.Config].
	Open bool
	// MergeAccounts allows a join although both wikis have accounts.
	MergeAccounts bool
	// Joining, Restored and Stuck run for each request; see [directory.Doubts]. Nil means never.
	Joining, Restored, Stuck func() bool
	// HashMemory is the cost of a password's hash in KiB. Zero means [password.Memory]; only tests may differ.
	HashMemory uint32
	Logger     *slog.Logger
	Clock      func() time.Time
}

// Control is the access control of one node. It and its parts are safe for concurrent use.
type Control struct {
	Directory   *directory.Directory
	Accounts    *accounts.Service
	Logins      *logins.Service
	Invitations *invitations.Service
	Rules       *rules.Service
	Audit       *audit.Log
	Age         *age.Wiki

	cfg   Config
	sso   *sso.Service
	links *invitations.Links
}

// The wiki gets only an Authority, and asks it at run time whether it has rules.
var (
	_ authz.Authority = (*Control)(nil)
	_ authz.Rules     = (*Control)(nil)
)

// Open follows the records of a store until Close. It must run before the node's first commit.
func Open(cfg Config) *Control {
	c := &Control{cfg: cfg, Age: age.Open(cfg.Store, cfg.Clock, cfg.Logger)}
	// The store calls its watchers in order, so the log has an entry before the directory announces the change.
	c.Audit = audit.Open(cfg.Store, cfg.Clock, append([]string{directory.RecordPrefix}, cfg.Audited...))
	c.Directory = directory.Open(directory.Config{
		Store: cfg.Store, PageName: cfg.PageName,
		SingleSignOn: cfg.SSO.Enabled(), MergeAccounts: cfg.MergeAccounts, Joining: cfg.Joining, Restored: cfg.Restored, Stuck: cfg.Stuck,
		Logger: cfg.Logger, Clock: cfg.Clock,
	})
	signer := ticket.NewSigner(cfg.Store, cfg.Clock)
	hasher := password.NewHasher(cmp.Or(cfg.HashMemory, password.Memory))
	c.links = invitations.OpenLinks(c.Directory, cfg.Store, cfg.Clock)
	c.sso = sso.New(c.Directory, sso.Config{Options: cfg.SSO, Links: c.links, Logger: cfg.Logger, Clock: cfg.Clock})
	c.Accounts = accounts.New(c.Directory, accounts.Config{Issuer: cfg.SSO.Issuer, Hasher: hasher, Links: c.links, Clock: cfg.Clock})
	c.Rules = rules.New(c.Directory, rules.Config{
		ParseFolder: cfg.ParseFolder, EverHeld: cfg.EverHeld,
		ProxyGroups: cfg.SSO.GroupsHeader != "", Open: cfg.Open,
	})
	c.Logins = logins.New(c.Directory, logins.Config{
		Signer: signer, Hasher: hasher, SSO: c.sso, Journals: cfg.Journals, Logger: cfg.Logger, Clock: cfg.Clock,
	})
	c.Invitations = invitations.New(c.Directory, invitations.Config{
		Links: c.links, Signer: signer, Hasher: hasher, Accounts: c.Accounts, Logins: c.Logins, Rules: c.Rules,
	})
	return c
}

// Close must be called after the last save of a page, and before the store is closed.
func (c *Control) Close() error {
	return errors.Join(c.Directory.Close(), c.links.Close(), c.Audit.Close())
}

// Findings returns what an admin should settle after a partition, a ban or a join.
func (c *Control) Findings() []api.Finding {
	s, err := c.Directory.Current()
	conflicts, rulesErr := c.Rules.ConflictFindings()
	err = cmp.Or(err, rulesErr)
	if err != nil {
		return []api.Finding{directory.Finding(api.LevelAct, err.Error(), "restart the node")}
	}
	return slices.Concat(
		s.Findings(), conflicts, c.sso.LockOutFindings(s), c.cfg.Journals.Own.Findings(), c.Rules.UnusedFindings(s),
	)
}
