package node

import (
	"cmp"
	"context"
	"errors"
	"net/http"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/erwik/erwik/cluster"
	"github.com/erwik/erwik/cluster/replicated"
	"github.com/erwik/erwik/internal/route"
	"github.com/erwik/erwik/internal/team/agent"
	"github.com/erwik/erwik/internal/team/comment"
	"github.com/erwik/erwik/internal/team/notify"
	"github.com/erwik/erwik/internal/team/presence"
	"github.com/erwik/erwik/internal/team/setting"
	"github.com/erwik/erwik/internal/team/watch"
	"github.com/erwik/erwik/storage"
)

// team holds the features by which people work together on pages.
type team struct {
	comments *comment.Board
	watches  *watch.Lists
	sender   *notify.Sender
	editors  *presence.Tracker
	settings setting.Table
}

// openTeam runs before the wiki opens, and startTeam after it.
func (n *Node) openTeam() (err error) {
	pages, t := &teamWiki{Node: n}, &n.team
	t.comments, t.watches = comment.Open(n.store, pages), watch.Open(n.store, pages)
	t.editors, t.settings = presence.New(editorEntries{n.member, n.store.Node()}), setting.Open(n.store)
	n.onClose(func() error { return errors.Join(t.comments.Close(), t.watches.Close(), t.settings.Close()) })
	t.sender, err = notify.Open(notify.Config{
		Store: n.store, Wiki: pages, Mail: n.cfg.Mail, NoWebhooks: n.cfg.NoWebhooks, Logger: n.log,
		Site: cmp.Or(n.cfg.Site, "erwik"), URL: strings.TrimSuffix(cmp.Or(n.cfg.URLs...), "/"),
	})
	if err == nil {
		t.comments.Added = t.sender.Add
		n.onClose(t.sender.Close)
	}
	return err
}

func (n *Node) teamRoutes() []route.Route {
	t, wiki := &n.team, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) { n.wiki.ServeHTTP(w, r) })
	return slices.Concat(t.comments.Routes(), t.watches.Routes(), t.sender.Routes(), t.editors.Routes(), t.settings.Routes(), agent.Routes(wiki, n.cfg.Version))
}

func (n *Node) startTeam() error {
	ctx, cancel := context.WithCancel(context.Background())
	var sending sync.WaitGroup
	sending.Go(func() { n.team.sender.Run(ctx) })
	n.onClose(func() error {
		cancel()
		sending.Wait()
		return nil
	})
	n.wiki.Every(time.Second, func() {
		if err := n.team.editors.Tick(time.Now()); err != nil {
			n.log.Warn("share who is editing", "err", err)
		}
		if n.wiki.NodeEvents.Readers() > 0 {
			n.wiki.Announce("editors", n.team.editors.TakeChanged())
			n.wiki.Announce("comments", n.team.comments.TakeChanged())
		}
	})
	return nil
}

func (s *Config) checkMail() error {
	if s.Mail.Server != "" && len(s.URLs) == 0 {
		return errors.New("--smtp needs --url, for the links in mails")
	}
	return s.Mail.Check()
}

// editorEntries implements [presence.Mesh].
type editorEntries struct {
	*cluster.Node
	self storage.NodeID
}

func (m editorEntries) Share(value []byte) error { return m.Set(replicated.KindEditors, "", value) }

func (m editorEntries) Others() (values [][]byte) {
	for _, e := range m.List(replicated.KindEditors) {
		if e.Owner != m.self {
			values = append(values, e.Value)
		}
	}
	return values
}
