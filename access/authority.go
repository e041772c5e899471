package access

import (
	"context"
	"net/http"

	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/internal/lib/i18n"
)

// Changed implements [authz.Authority].
func (c *Control) Changed() <-chan struct{} { return c.Directory.Changed() }

// Audience implements [authz.Authority].
func (c *Control) Audience(name string) string { return c.Rules.Audience(name) }

// DisplayName implements [authz.Authority]. Namesakes have their logins behind the name.
func (c *Control) DisplayName(userID string) string {
	s, err := c.Directory.Current()
	if err != nil {
		return ""
	}
	return s.Byline(userID)
}

// IsOpen implements [authz.Authority].
func (c *Control) IsOpen() bool { return c.cfg.Open && c.LacksTopRule() }

// LacksTopRule reports whether "/" has no rule, so that the node decides whom it admits.
func (c *Control) LacksTopRule() bool {
	s, err := c.Directory.Current()
	return err == nil && !s.Awaiting() && s.Rule("").Removed()
}

// Unclaimed reports whether the wiki is new, and has never had accounts, so that it may offer to create its first admin.
func (c *Control) Unclaimed() bool {
	s, err := c.Directory.Current()
	if err != nil || s.HasAccounts {
		return false
	}
	return c.Age.IsNew() && c.Directory.AwaitsAdmin(s)
}

// Strip implements [authz.Authority].
func (c *Control) Strip(header http.Header) { c.sso.Strip(header) }

// Rulebook implements [authz.Rules].
func (c *Control) Rulebook(by authz.Principal) (authz.Rulebook, error) { return c.Rules.Rulebook(by) }

// NoteActivity implements [authz.Rules].
func (c *Control) NoteActivity(ctx context.Context, by authz.Identity, topic string, action i18n.Message) error {
	return c.Audit.NoteActivity(ctx, by, topic, action)
}

// NamesUser reports whether a request has the header by which a proxy names a user, whether or not that counts.
func (c *Control) NamesUser(r *http.Request) bool { return c.sso.NamesUser(r) }
