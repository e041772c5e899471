package operator

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"slices"

	"github.com/erwik/erwik/cluster"
	"github.com/erwik/erwik/cluster/mesh"
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/words"
	"github.com/erwik/erwik/internal/route"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/storage/archive"
)

// onRepair takes what the store lacks from the backup in the request's body.
func (n *Node) onRepair(c route.Call) (api.Repaired, error) {
	merged, err := storage.MergeBackup(c.Context(), n.Store, c.R.Body)
	if errors.Is(err, archive.ErrDamaged) {
		err = refuse("Try another backup; the node keeps what it has taken", "%v", err)
	}
	return api.Repaired{
		Commits: merged.Commits, FileBytes: merged.FileBytes, Left: merged.Left,
		Missing: n.Store.Losses().Now().Commits, Incomplete: n.Store.Stats().Incomplete,
	}, err
}

// onAcceptLoss shuts visitors out first if rules are lost, because nobody knows which pages those had closed.
func (n *Node) onAcceptLoss(c route.Call) (accepted api.AcceptedLoss, err error) {
	if c.R.URL.Query().Get("force") != "1" {
		if accepted.Taken, err = n.tryKnownCopies(c.Context()); err != nil {
			return accepted, err
		}
	}
	loss := n.Store.Losses().Now()
	accepted.Commits, accepted.Access = loss.Commits, loss.Access
	if loss.Commits == 0 {
		accepted.Reissued, err = n.reissue(c.Context())
		return accepted, err
	}
	if accepted.Banned, accepted.Unbanned, err = n.repeatBans(c.Context()); err != nil {
		return accepted, err
	}
	if loss.Rules {
		if accepted.Closed, err = n.ShutOutVisitors(c.Context(), c.Principal().Identity); err != nil {
			return accepted, err
		}
	}
	if accepted.Reissued, err = n.reissue(c.Context()); err != nil {
		return accepted, err
	}
	return accepted, n.Store.Losses().Accept()
}

// tryKnownCopies keeps the operator from giving up what is within reach. Afterwards the backups would be pruned, and
// the rule that shuts visitors out would spread to sites that have lost nothing.
func (n *Node) tryKnownCopies(ctx context.Context) (taken int, err error) {
	if !n.Store.Stats().Regressed {
		return 0, nil
	}
	const otherwise = ". To give the saves up all the same, add --force"
	if taken, err = n.takeScheduledBackups(ctx); err != nil {
		return taken, refuse("check its disk, or name an older backup:  erwik repair BACKUP --data DIR"+otherwise,
			"a scheduled backup may have the missing saves, and cannot be read: %v", err)
	}
	holders, err := n.CarriedHolders()
	if len(holders) > 0 {
		return taken, refuse("take a stick there and back"+otherwise, "missing saves are still at %s", words.List(holders))
	}
	return taken, err
}

func (n *Node) takeScheduledBackups(ctx context.Context) (taken int, err error) {
	names, err := n.EarlierBackups()
	for _, name := range names {
		file, err := os.Open(name)
		if err != nil {
			return taken, err
		}
		merged, err := storage.MergeBackup(ctx, n.Store, file)
		file.Close()
		taken += merged.Commits
		if err != nil {
			return taken, fmt.Errorf("%s: %w", name, err)
		}
		if !n.Store.Stats().Regressed {
			break
		}
	}
	return taken, err
}

func (n *Node) repeatBans(ctx context.Context) (banned, unbanned []string, err error) {
	for _, node := range n.Store.Losses().Bans() {
		name := cmp.Or(n.AdmittedName(node), node.String())
		switch err := n.Store.Losses().RepeatBan(ctx, node, name); {
		case errors.Is(err, storage.ErrInvalid):
			unbanned = append(unbanned, name)
		case err != nil:
			return nil, nil, err
		default:
			banned = append(banned, name)
		}
	}
	return banned, unbanned, nil
}

// cannotAdvance reports whether this node leads, and main waits for something that no running node is sending.
func (n *Node) cannotAdvance() bool {
	_, _, leads := n.Quorum.Leading()
	isAhead := func(p cluster.PeerHealth) bool { return p.State == mesh.StateAlive && p.Leads > 0 }
	return leads && n.Main.Blocked() && !slices.ContainsFunc(n.Member.Health().Peers, isAhead)
}
