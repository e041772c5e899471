package node

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/url"
	"path"
	"time"

	"github.com/erwik/erwik/access"
	"github.com/erwik/erwik/access/accounts"
	"github.com/erwik/erwik/access/behind"
	"github.com/erwik/erwik/access/copies"
	"github.com/erwik/erwik/access/directory"
	"github.com/erwik/erwik/access/journal"
	"github.com/erwik/erwik/access/receipt"
	"github.com/erwik/erwik/access/sso"
	accessweb "github.com/erwik/erwik/access/web"
	"github.com/erwik/erwik/cluster"
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/internal/lib/i18n"
	"github.com/erwik/erwik/operate/erase/ledger"
	"github.com/erwik/erwik/services/runtime"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/team/notify"
	"github.com/erwik/erwik/wiki/page"
)

// Accounts configures single sign-on, and joins of wikis with accounts.
type Accounts struct {
	OIDC                     accessweb.OIDC
	AuthHeader, GroupsHeader string
	NameHeader               string
	Role                     string
	LogoutURL                string
	Merge                    bool
}

func (s *Config) checkAccounts() error {
	a := &s.Accounts
	issuer, err := url.Parse(a.OIDC.Issuer)
	switch {
	case a.Role != "" && directory.CheckRole(api.Role(a.Role)) != nil:
		return fmt.Errorf("--sso-role %q: want reader, editor or admin", a.Role)
	case a.AuthHeader != "" && len(s.Proxies) == 0:
		return errors.New("--auth-header needs --proxy: only a trusted proxy may name users")
	case a.LogoutURL != "" && !isLink(a.LogoutURL):
		return fmt.Errorf("--sso-logout-url %q: want a URL that begins with https://, http:// or /", a.LogoutURL)
	case a.GroupsHeader != "" && a.AuthHeader == "":
		return errors.New("--auth-groups-header needs --auth-header")
	case a.NameHeader != "" && a.AuthHeader == "":
		return errors.New("--auth-name-header needs --auth-header")
	case (a.OIDC.Issuer == "") != (a.OIDC.ClientID == ""):
		return errors.New("--oidc-issuer and --oidc-client-id need each other")
	case a.OIDC.Issuer == "":
	case err != nil, issuer.Scheme != "https" && issuer.Hostname() != "localhost" && !cluster.Loopback(issuer.Hostname()):
		return fmt.Errorf("--oidc-issuer %q: want a URL that begins with https://", a.OIDC.Issuer)
	}
	return nil
}

func isLink(text string) bool {
	u, err := url.Parse(text)
	return err == nil && (u.Scheme == "https" || u.Scheme == "http" || u.Scheme == "" && path.IsAbs(u.Path))
}

func (n *Node) openAccess() error {
	a := &n.cfg.Accounts
	alone := len(n.store.Members()) == 1 // joins wait for the end of this step
	n.restore.node, n.restore.alone = n, alone
	n.behind = behind.Open(n.cfg.Data, alone, n.log)
	n.onClose(func() error {
		n.stuck() // marks what the node has learned in its last moment
		return nil
	})
	journals := journal.Survey{Self: n.store.Node(), Own: journal.New(n.cfg.Data), Mesh: n.member}
	n.access = access.Open(access.Config{
		Store: n.store, PageName: pageName, ParseFolder: parseFolder,
		SSO: sso.Options{
			Issuer: a.OIDC.Issuer, UserHeader: a.AuthHeader, GroupsHeader: a.GroupsHeader, NameHeader: a.NameHeader, Role: api.Role(a.Role),
		},
		Joining: n.awaitsWiki, Restored: n.restore.lasts, Stuck: n.stuck,
		EverHeld: func(folder string) (bool, error) { return n.wiki.Readers.EverHeld(folder) }, // the wiki opens later
		Audited:  append(notify.RecordPrefixes(), runtime.RecordPrefix, runtime.CommandRecordPrefix, ledger.RecordPrefix),
		Open:     n.cfg.Open, MergeAccounts: a.Merge, Journals: journals, Logger: n.log, Clock: time.Now,
	})
	n.onClose(n.access.Close)
	close(n.accessOpen)
	return n.member.HandleStream(journal.Stream, journals.Serve)
}

func (n *Node) openAccessWeb() error {
	s := &n.cfg
	personal := n.newPersonal()
	survey := n.surveyOfCopies()
	survey.IsEmpty = func(folder string) bool { return hasNoPage(n.wiki.Pages, folder) && !personal.IsParent(folder) }
	receipts := receipt.Collector{Store: n.store, Mesh: accessMesh{n.member}}
	var err error
	if n.gate, err = n.newGate(); err != nil {
		return err
	}
	n.accessWeb = accessweb.New(accessweb.Config{
		Accounts: n.access.Accounts, Logins: n.access.Logins, Invitations: n.access.Invitations,
		Rules: n.access.Rules, Guests: n.guests, Personal: personal, Apps: n.gate, Audit: n.access.Audit, Age: n.access.Age,
		OIDC: s.Accounts.OIDC, URL: cmp.Or(s.URLs...), EditToken: s.EditToken != "",
		Open: s.Open, InFarm: s.hosted(), Renewing: n.services.Renewing,
		Brand:     n.brand,
		LogoutURL: s.Accounts.LogoutURL,
		Warnings: func(ctx context.Context, folder string) []string {
			return append(survey.Warnings(ctx, folder), n.team.sender.Warnings(folder)...)
		},
		Belongings: func(by authz.Principal) authz.Belongings { return n.wiki.For(by).Catalog.Belongings() },
		Heading:    func(by authz.Principal, name string) string { return n.wiki.For(by).Catalog.Heading(page.Name(name)) },
		Contents: func(by authz.Principal, folder string, isWanted, isHidden func(string) bool) (authz.Contents, error) {
			return n.contentsOf(by, folder, isWanted, isHidden)
		},
		Outside:     outside(n.Addr()),
		Webhooks:    outsiders{n}.Webhooks,
		Unconfirmed: receipts.Missing,
	})
	return errors.Join(n.member.HandleStream(copies.Stream, survey.Serve), n.member.HandleStream(receipt.Stream, receipts.Serve))
}

func hasNoPage(pages *page.Service, folder string) bool {
	below, _, err := pages.Pages(folder+"/", "", 1)
	return err == nil && len(below) == 0 && !pages.Exists(folder)
}

// awaitsWiki reports whether this node is empty, and has not yet joined the mesh that it was told to.
func (n *Node) awaitsWiki() bool { return !n.member.Joined() && n.store.Stats().Commits == 0 }

// stuck reports whether this node has learned of commits that it cannot store.
func (n *Node) stuck() bool { return n.behind.Stuck(n.member.Behind(), n.store.RefusesCommits) }

func parseFolder(folder string) (string, error) {
	name, err := page.ParseName(folder)
	if invalid, ok := errors.AsType[*page.NameError](err); ok {
		err = api.BadRequest("folder", "%q is refused: %s", fmt.Sprintf("%.100s", folder), i18n.Text(invalid.Why))
	}
	return string(name), err
}

// people gives other features the accounts together with their rights.
type people struct {
	*accounts.Service
	*teamWiki
}

func peopleOf(n *Node) people { return people{n.access.Accounts, &teamWiki{n}} }

// greeter holds joins back until the accounts are open, because the mesh opens first.
type greeter struct{ *Node }

func (g greeter) Greeting(ctx context.Context) (json.RawMessage, error) {
	select {
	case <-g.accessOpen:
		return g.access.Directory.Greeting()
	case <-ctx.Done():
		return nil, ctx.Err()
	}
}

// Accept follows Greeting on both sides of a join.
func (g greeter) Accept(ctx context.Context, peer storage.NodeID, greeting json.RawMessage) error {
	return g.access.Directory.Accept(ctx, peer, greeting)
}

// LacksTopRule reports whether "/" has no rule, so that [Config.Open] decides whom the node admits.
func (n *Node) LacksTopRule() bool { return n.access.LacksTopRule() }

// SetupLink returns a link that creates the first admin, or "". Only the node that has founded a wiki offers one.
// More people may read a log than a terminal, so a link for that is made only while the wiki is new.
func (n *Node) SetupLink(origin string, forLog bool) (string, error) {
	if n.cfg.joins() || forLog && !n.access.Unclaimed() {
		return "", nil
	}
	return n.accessWeb.SetupLink(origin)
}

// Found creates the data directory of a new wiki without starting it, and returns a link that creates its first admin.
// The link begins with origin.
func Found(ctx context.Context, cfg Config, origin string) (link string, err error) {
	err = offline(cfg, func(n *Node) error {
		code, _, err := n.access.Invitations.Invite(ctx, authz.Identity{}, api.InvitationRequest{})
		link = accessweb.InvitationLink(origin, code)
		return err
	})
	return link, err
}

// MustPrecede implements carry.Greeter.
func (greeter) MustPrecede(greeting json.RawMessage) bool { return directory.MustPrecede(greeting) }

// HoldsRules lets the mesh check that a neighbor's page is under no rule that has yet to arrive.
func (g greeter) HoldsRules(greeting json.RawMessage) bool {
	select {
	case <-g.accessOpen:
		return g.access.Directory.Holds(greeting)
	default:
		return false
	}
}

func (n *Node) surveyOfCopies() copies.Survey {
	survey := copies.Survey{Self: n.store.Node(), Own: api.Map(n.cfg.Mirrors, copies.Mirror), Mesh: n.member}
	folders, _ := n.cfg.sharedFolders() // openFolders reports the error
	for _, f := range folders {
		survey.Own = append(survey.Own, copies.Folder(f.dir, string(f.prefix)))
	}
	return survey
}
