package node

import (
	"cmp"
	"context"
	"errors"
	"net"
	"time"

	"github.com/erwik/erwik/access/prefetch"
	"github.com/erwik/erwik/cluster"
	"github.com/erwik/erwik/operate/carry"
	"github.com/erwik/erwik/operate/carry/medium"
	"github.com/erwik/erwik/operate/erase"
	"github.com/erwik/erwik/operate/erase/ledger"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/merge"
	"github.com/erwik/erwik/wiki/page"
)

// carrier connects package carry to the node.
type carrier struct {
	node      *Node
	service   *carry.Service
	host      *medium.Host
	endVisits context.CancelFunc
}

// carryErasures implements [carry.Erasures].
type carryErasures struct {
	*ledger.Ledger
	*erase.Service
}

func (c *carrier) open() error {
	n := c.node
	rules := &prefetch.Carried{Store: n.store, Directory: n.access.Directory}
	erasures := carryErasures{n.erasures.ledger, n.erasures.service}
	c.service = carry.New(carry.Config{
		Store: n.store, Mesh: n.member, Greeter: greeter{n}, Rules: rules, Erasures: erasures, AwaitDecision: c.awaitDecision,
		MergeHeads: c.mergeHeads, CountUnresolved: c.countUnresolved, Now: func() time.Time { return time.Now().Add(n.cfg.clockError) },
	})
	c.host = &medium.Host{Visit: c.service.Visit}
	c.host.Life, c.endVisits = context.WithCancel(context.Background())
	return rules.Reload()
}

// decisionTime is how long a stick waits for a decision about main.
const decisionTime = 5 * time.Second

// awaitDecision does not make a node build main that has not needed it so far.
func (c *carrier) awaitDecision(ctx context.Context) {
	n := c.node
	if n.main == nil || n.quorum.Unavailable() != nil || n.gitStatus().Deferred {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, decisionTime)
	defer cancel()
	_ = n.main.Refresh(ctx) // otherwise it goes with the next stick
}

// mergingTime is how long a stick waits for automatic merges.
const mergingTime = 30 * time.Second

func (c *carrier) mergeHeads(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, mergingTime)
	defer cancel()
	pages := c.pages()
	for after := ""; ; {
		diverged, err := c.node.store.Diverged(after, page.MaxList)
		if err != nil || len(diverged) == 0 {
			return err
		}
		for _, p := range diverged {
			after = p.Path
			name, isPage := page.NameOfPath(p.Path)
			if !isPage {
				continue
			}
			if _, err := pages.MergeHeads(ctx, name); err != nil && !errors.Is(err, storage.ErrHeadsMoved) {
				return err
			}
		}
	}
}

// countingTime is how long a stick waits for the count of conflicts and merges to check.
const countingTime = 30 * time.Second

func (c *carrier) countUnresolved(ctx context.Context) (conflicts, toCheck int, err error) {
	ctx, cancel := context.WithTimeout(ctx, countingTime)
	defer cancel()
	pages := c.pages()
	if conflicts, err = countPages(ctx, pages.Conflicts); err != nil {
		return 0, 0, err
	}
	toCheck, err = countPages(ctx, pages.WithWarnings)
	return conflicts, toCheck, err
}

// pages also works under [Offline].
func (c *carrier) pages() *page.Service {
	if c.node.wiki == nil {
		return page.NewService(page.Config{Store: c.node.store})
	}
	return c.node.wiki.Pages
}

func countPages(ctx context.Context, list func(context.Context, string, int) ([]*page.Page, string, error)) (count int, err error) {
	const batch = 16 // each may hold megabytes
	for cursor := ""; ; {
		pages, next, err := list(ctx, cursor, batch)
		count += len(pages)
		if err != nil || next == "" {
			return count, err
		}
		cursor = next
	}
}

// Offline opens only what a stick needs of a node that does not run, without a network or a quorum, and calls use.
// Without a name in cfg, the node keeps its last one. If it runs, the error is [storage.ErrLocked].
func Offline(cfg Config, use func(*carry.Service) error) error {
	return offline(cfg, func(n *Node) error { return use(n.carrier.service) })
}

func offline(cfg Config, use func(*Node) error) (err error) {
	cfg.Join, cfg.Damaged = nil, nil
	if cfg.Name == "" {
		if cfg.Name, err = lastName(cfg.Data); err != nil {
			return err
		}
	}
	n := newNode(cfg)
	close(n.opened)
	defer func() { err = errors.Join(err, n.Close()) }()
	steps := []func() error{n.openStore, n.erasures.hide, n.carrier.openMesh, n.openCapabilities, n.openAccess, n.erasures.open, n.carrier.open}
	for _, step := range steps {
		if err := step(); err != nil {
			return err
		}
	}
	return use(n)
}

func lastName(dir string) (string, error) {
	store, err := storage.Open(storage.Config{Dir: dir})
	if err != nil {
		return "", ExplainData(dir, err)
	}
	name, err := storedName(store)
	return cmp.Or(name, store.Name()), errors.Join(err, store.Close())
}

func (c *carrier) openMesh() (err error) {
	n := c.node
	n.member, err = cluster.Open(cluster.Config{
		Store: n.store, Dir: n.cfg.Data, Name: n.cfg.Name, Version: n.cfg.Version, MergeRules: merge.RulesVersion,
		PageName: pageName, Capabilities: n.cfg.capabilities, Removals: n.openRemovals(),
		Dial: func(context.Context, string) (net.Conn, error) { return nil, errors.New("the node is stopped") },
	})
	if err != nil {
		return err
	}
	n.onClose(func() error {
		n.member.Close()
		return nil
	})
	return n.noteName()
}
