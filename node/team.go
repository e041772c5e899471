package node

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strings"
	"time"

	"github.com/erwik/erwik/cluster/replicated"
	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/internal/route"
	"github.com/erwik/erwik/team/agent"
	"github.com/erwik/erwik/team/claim"
	"github.com/erwik/erwik/team/comment"
	"github.com/erwik/erwik/team/notify"
	"github.com/erwik/erwik/team/presence"
	"github.com/erwik/erwik/team/setting"
	"github.com/erwik/erwik/team/watch"
	"github.com/erwik/erwik/team/work"
	"github.com/erwik/erwik/wiki/markdown"
)

// team holds the features by which people work together on pages.
type team struct {
	comments *comment.Board
	mentions *comment.PageMentions
	watches  *watch.Lists
	sender   *notify.Sender
	editors  *presence.Tracker
	claims   *claim.Table
	settings setting.Table
}

func (n *Node) openTeam() (err error) {
	pages, t := &teamWiki{Node: n}, &n.team
	t.comments, t.watches = comment.Open(n.store, pages, peopleOf(n)), watch.Open(n.store, pages)
	t.mentions = comment.OpenPageMentions(n.store, pages, peopleOf(n))
	t.settings = setting.Open(n.store)
	t.editors = presence.New(presence.Config{
		Self: n.store.Node(), Wiki: pages, Facts: n.facts(replicated.KindEditors), Distant: n.member.Distant, Logger: n.log,
		DisplayName: pages.Byline, KnownOn: pages.KnownOn,
		Announce: func(pages []string) { n.wiki.Announce("editors", pages) },
	})
	t.claims = claim.New(claim.Config{Self: n.store.Node(), Wiki: claimWiki{pages}, Facts: n.facts(replicated.KindClaims), NameOf: n.member.NameOf, Logger: n.log})
	n.onClose(func() error {
		return errors.Join(t.comments.Close(), t.mentions.Close(), t.watches.Close(), t.settings.Close())
	})
	t.sender, err = notify.Open(notify.Config{
		Store: n.store, Wiki: pages, Mail: n.cfg.Mail, NoWebhooks: n.cfg.NoWebhooks, Logger: n.log,
		Site: n.brand.Name, URL: strings.TrimSuffix(cmp.Or(n.cfg.URLs...), "/"),
		Rules: func() (authz.Rulebook, error) { return n.access.Rulebook(authz.Principal{}) },
	})
	if err == nil {
		n.wiki.Readers.SetOutsiders(outsiders{n})
		t.comments.Added, t.mentions.Added = t.sender.Add, t.sender.Add
		n.onClose(t.sender.Close)
	}
	return err
}

func (n *Node) teamRoutes() []route.Route {
	t := &n.team
	return slices.Concat(
		t.comments.Routes(), t.watches.Routes(), n.accessWeb.NamingUnconfirmed(t.sender.Routes()),
		t.editors.Routes(), t.settings.Routes(), work.Overview{Wiki: workWiki{&teamWiki{n}}}.Routes(),
		t.mentions.Routes(), agent.Routes(n.wiki, markdown.Blocks, n.cfg.Version),
	)
}

func (n *Node) startTeam() error {
	n.run(n.team.sender.Run, n.team.editors.Run, n.team.claims.Run, func(ctx context.Context) { n.team.mentions.Run(ctx, n.log) })
	n.wiki.EveryWhileWatched(time.Second, func() { n.wiki.Announce("comments", n.team.comments.TakeChanged()) })
	if s, err := n.access.Directory.Current(); err == nil && s.UserCount() > 0 { // their inboxes need them
		n.wiki.PrepareRecentEdits()
	}
	return nil
}

func (s *Config) checkMail() error {
	if s.Mail.Server != "" && len(s.URLs) == 0 {
		return errors.New("--smtp needs --url, for the links in mails")
	}
	return s.Mail.Check()
}
