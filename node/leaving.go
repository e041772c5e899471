package node

import (
	"context"
	"fmt"
	"net/http"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/internal/diskspace/missing"
	"github.com/erwik/erwik/internal/lib/words"
	"github.com/erwik/erwik/internal/route"
	"github.com/erwik/erwik/internal/state/blob"
	"github.com/erwik/erwik/operate/leave"
	"github.com/erwik/erwik/services/broker/retain"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/team/together"
	"github.com/erwik/erwik/wiki/page"
)

// This file asks all parts whether the node's machine can be wiped.

// maxMissingNames is how many files a warning names.
const maxMissingNames = 3

// openLeaving lets the node ask others what they hold, and answers them.
func (n *Node) openLeaving() error {
	n.leaving = leave.New(leave.Config{
		Store: n.store, Blobs: n.blobs, Open: n.member.OpenFastStream, IsSmall: n.lacksRoom, Journals: n.keptJournals,
		FetchMissing: n.member.FetchMissing,
		Peers: func() []leave.Peer {
			return api.Map(peersOf(n.member), func(p blob.Peer) leave.Peer {
				return leave.Peer{Node: p.Node, Name: n.describedName(p.Node), Near: p.Near}
			})
		},
		NameOfPath: func(path string) string {
			name, _ := page.ShownPath(path) // the store lists only pages and files
			return name
		},
	})
	n.onClose(n.leaving.Close)
	return n.member.HandleStream(leave.Stream, n.leaving.Serve)
}

// keptJournals reads the disk, so that it also works without a broker.
func (n *Node) keptJournals() ([]leave.Journal, error) {
	journals, err := retain.Journals(filepath.Join(n.cfg.Data, topicsName))
	return api.Map(journals, func(j retain.Journal) leave.Journal {
		return leave.Journal{
			ID: j.ID, Dir: filepath.Join(topicsName, j.ID), Pattern: j.Pattern, Own: j.Node == n.store.Node(),
			Last: j.Last, Messages: j.Entries, Damaged: j.Damaged > 0 || j.Pattern == "",
		}
	}), err
}

func (n *Node) leavingRoute() route.Route {
	return route.Route{
		Method: http.MethodGet, Path: route.V1 + "network/safe-to-remove", Summary: "Asks the other nodes whether this one can be wiped without loss.",
		Permission: authz.Monitor, Limit: route.Costly, Handler: route.Returns(func(c route.Call) (api.Leaving, error) {
			if p := c.Principal(); !p.Can(authz.ReadAll) { // it names pages and files
				return api.Leaving{}, p.Deny("read all pages")
			}
			c.NoStore()
			return n.checkLeaving(c.Context())
		}),
	}
}

// checkLeaving asks each part, and then the other nodes for the commits, files and messages. In that order, an upload or
// a synced file that its part no longer names is a commit by the time that the logs are read.
func (n *Node) checkLeaving(ctx context.Context) (api.Leaving, error) {
	ofParts := n.runningUploads()
	for _, p := range n.parts() {
		if p.leaving == nil {
			continue
		}
		reliance, err := p.leaving(ctx)
		if err != nil {
			return api.Leaving{}, fmt.Errorf("%s: %w", p.name, err)
		}
		ofParts.Add(reliance)
	}
	result, err := n.leaving.Check(ctx)
	if err != nil {
		return api.Leaving{}, err
	}
	all := result.Reliance
	all.Add(ofParts)
	verdict := api.Leaving{
		Node: n.store.Node(), Name: n.describedName(n.store.Node()), Safe: len(all.OnlyHere) == 0, ReliesOn: []string{},
		OnlyHere: append([]api.OnlyHere{}, all.OnlyHere...),
		Unheard:  n.unheardMembers(result.Unheard),
		Notes:    append([]api.Finding{}, all.Notes...),
	}
	if verdict.Safe {
		n.leaving.NoteYes()
		verdict.Notes = append(verdict.Notes, n.bans().RecentAmong(all.On, time.Now())...)
		verdict.ReliesOn = slices.Compact(slices.Sorted(slices.Values(api.Map(all.On, n.describedName))))
	}
	return verdict, nil
}

func (n *Node) runningUploads() api.Reliance {
	count := n.uploading.Load()
	if count == 0 {
		return api.Reliance{}
	}
	return api.Reliance{OnlyHere: []api.OnlyHere{{
		Kind: api.OnlyHereUploads, Count: uint64(count), Text: "this node is receiving " + words.Count(count, "file"), Do: leave.Wait, Passes: true,
	}}}
}

// unheardMembers returns those that cannot be asked what they hold, and the rest of those that were asked in vain.
func (n *Node) unheardMembers(inVain []api.Unheard) []api.Unheard {
	all := []api.Unheard{}
	reachable, peers := n.member.Reachable(), peersOf(n.member)
	for _, id := range n.member.CountedMembers() {
		why := "it cannot be reached"
		switch {
		case id == n.store.Node() || slices.ContainsFunc(peers, func(p blob.Peer) bool { return p.Node == id }):
			continue
		case n.member.IsCarried(id):
			why = "only sticks reach it"
		case slices.Contains(reachable, id):
			why = "it has only just come; try again"
		}
		all = append(all, api.Unheard{Name: n.describedName(id), Why: why})
	}
	all = append(all, inVain...)
	slices.SortStableFunc(all, func(a, b api.Unheard) int { return strings.Compare(a.Name, b.Name) })
	return slices.CompactFunc(all, func(a, b api.Unheard) bool { return a.Name == b.Name })
}

func (n *Node) volumesLeaving(ctx context.Context) (api.Reliance, error) {
	return n.runtime.Volumes.Reliance(ctx)
}

// quorumLeaving says what git needs if the voters that stay are no majority. Decisions and pushes are commits, so the
// node on which the wiki relies has them.
func (n *Node) quorumLeaving(context.Context) (api.Reliance, error) {
	status, reachable := n.quorum.Status(), n.member.Reachable()
	staying := slices.DeleteFunc(slices.Clone(status.Voters), func(id storage.NodeID) bool {
		return id == n.store.Node() || !slices.Contains(reachable, id)
	})
	if !status.Voter || 2*len(staying) > len(status.Voters) {
		return api.Reliance{}, nil
	}
	note := api.Finding{
		Level: api.LevelNote, About: "git",
		Text: "this node has the only vote, so clones get no new edits after its stop. Pages are not affected",
		Do:   "stop it and forget it, and a node with all files takes over. If  erwik doctor  there still advises it, run  erwik network recover --data DIR",
	}
	if len(status.Voters) > 1 {
		note.Text = "most voters would be away without this node, so clones get no new edits after its stop. Pages are not affected"
		note.Do = "start the other voters. If they are gone, forget them. Then " + note.Do
	}
	return api.Reliance{Notes: []api.Finding{note}}, nil
}

func (n *Node) foldersLeaving(ctx context.Context) (result api.Reliance, err error) {
	for _, f := range n.folders {
		lines, err := f.OnlyHere(ctx, leave.WaitOrCheck)
		if err != nil {
			return result, err
		}
		result.OnlyHere = append(result.OnlyHere, lines...)
	}
	return result, nil
}

func (n *Node) notificationsLeaving(ctx context.Context) (api.Reliance, error) {
	lines, err := n.team.sender.OnlyHere(ctx, leave.Wait)
	return api.Reliance{OnlyHere: lines}, err
}

func (n *Node) togetherLeaving(context.Context) (api.Reliance, error) {
	pages, err := together.UnsavedPages(filepath.Join(n.cfg.Data, together.FolderName))
	if len(pages) == 0 {
		return api.Reliance{}, err
	}
	return api.Reliance{OnlyHere: []api.OnlyHere{{
		Kind: api.OnlyHereUnsaved, Count: uint64(len(pages)), Names: api.SomeNames(pages),
		Text: "people are writing together in " + words.List(pages), Do: "let them finish. Then " + leave.Wait, Passes: true,
	}}}, err
}

// missingFilesWarning is for an operator who removes another node, or is empty if no file is missing here.
func (n *Node) missingFilesWarning() string {
	names, err := missing.Paths(n.store, maxMissingNames+1)
	if err != nil {
		return "it is not known whether files are missing at this node: " + err.Error()
	}
	if len(names) == 0 {
		return ""
	}
	list := strings.Join(names[:min(len(names), maxMissingNames)], ", ")
	if len(names) > maxMissingNames {
		list += " and others"
	}
	return "it may have the only copy of files that are missing at this node: " + list +
		". Keep its disk until another node has them; while it is a member,  erwik network safe-to-remove  tells that there"
}
