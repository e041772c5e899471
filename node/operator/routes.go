// Package operator serves the calls that only the operator of a node may make: bans, removals, the recovery of the
// quorum, repairs, and decisions about synced folders. It also keeps the key by which the operator is known.
package operator

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"net/http"
	"slices"
	"strings"

	"github.com/erwik/erwik/cluster"
	"github.com/erwik/erwik/cluster/quorum"
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/internal/lib/i18n"
	"github.com/erwik/erwik/internal/route"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/folder"
	"github.com/erwik/erwik/wiki/gitmain"
	"github.com/erwik/erwik/wiki/server"
)

// Node is the parts of a node on which the operator's calls act.
type Node struct {
	// RevokeErasures follows a ban, and returns the erasures that no longer count.
	RevokeErasures func(context.Context) ([]string, error)

	// Renewals lists what the thief of some nodes could use despite their ban.
	Renewals func(storage.BanExposure) ([]api.Renewal, error)
	// IsSecretUnknown reports whether this node cannot tell if that thief has a shared secret which others take.
	IsSecretUnknown func(storage.BanExposure) bool
	// ListedName returns the name that commands take. DescribedName also names a node that is in no list.
	ListedName, DescribedName func(storage.NodeID) string

	Store   *storage.Store
	Member  *cluster.Node
	Quorum  *quorum.Quorum
	Main    *gitmain.Main
	Folders []*folder.Folder
	// Restrictions returns the access rules that restrict reading.
	Restrictions func() ([]authz.Restriction, error)
	// ShutOutVisitors closes all folders that visitors can read, and returns them.
	ShutOutVisitors func(context.Context, authz.Identity) ([]string, error)
	// EarlierBackups returns the files of the scheduled backups that may have lost commits.
	EarlierBackups func() ([]string, error)
	// CarriedHolders names the members whose last stick has shown that they have lost commits of this node.
	CarriedHolders func() ([]string, error)
	// AdmittedName returns the name under which a node has joined, or "".
	AdmittedName func(storage.NodeID) string
	// ForgetWarning says what is lost with a node, or is empty.
	ForgetWarning func(storage.NodeID) string
	// MissingFilesWarning is the part of that which also holds for a ban.
	MissingFilesWarning func() string
}

// Routes returns the calls. Each needs the permission [authz.Operate].
func (n *Node) Routes() []route.Route {
	acceptLoss := operatorRoute("repair/accept-loss", "Goes on without the saves that are lost.", route.Returns(n.onAcceptLoss))
	acceptLoss.Query = []route.Param{route.String("force", "1 does not look for them in scheduled backups and at carried members.")}
	return []route.Route{
		operatorRoute("folder/adopt", "Syncs a folder although its marker names another wiki, or rules that are not here.", route.JSON(n.onAdopt)),
		operatorRoute("folder/confirm", "Deletes the pages of files that vanished from a folder.", route.Returns(n.onFolders((*folder.Folder).Confirm))),
		operatorRoute("folder/restore", "Rewrites the files that vanished from a folder.", route.Returns(n.onFolders((*folder.Folder).Restore))),
		operatorRoute("network/ban", "Bans nodes from the mesh.", aboutNode(n.onBan)),
		operatorRoute("network/unban", "Revokes the bans of a node.", onNode(n.unban)),
		operatorRoute("network/forget", "Removes a node that will not come back.", aboutNode(n.onForget)),
		operatorRoute("network/recover", "Starts a new quorum after most voters were lost.", route.Returns(n.onRecover)),
		operatorRoute("repair", "Takes lost saves and attachments from a backup.", route.Returns(n.onRepair).Accepts(route.Media("application/octet-stream"))),
		acceptLoss,
	}
}

// operatorRoute reports unknown errors with status 400 and their text, which the operator may see.
func operatorRoute(path, summary string, h route.Handler) route.Route {
	serve := h.Serve
	h.Serve = func(c route.Call) error {
		err := serve(c)
		if err != nil && server.ProblemOf(err).Status == http.StatusInternalServerError {
			return api.BadRequest("request", "%s", i18n.Text(server.PlainText(err)))
		}
		return err
	}
	return route.Route{Method: http.MethodPost, Path: route.V1 + path, Summary: summary, Permission: authz.Operate, Handler: h}
}

var errNoNode = errors.New(`request body: want {"node": name or id}`)

// aboutNode is like [route.JSON], but accepts every content type and unknown fields, as scripts expect of these routes.
func aboutNode[Request, Response any](serve func(context.Context, Request) (Response, error)) route.Handler {
	return route.Returns(func(c route.Call) (response Response, err error) {
		body, err := c.Body(server.MaxJSONBody)
		if err != nil {
			return response, err
		}
		var request Request
		if json.Unmarshal(body, &request) != nil {
			return response, errNoNode
		}
		return serve(c.Context(), request)
	}).Accepts(route.Of[Request]())
}

// onNode returns the handler of an operator's call about one node.
func onNode(do func(ctx context.Context, node string) (storage.NodeID, error)) route.Handler {
	return aboutNode(func(ctx context.Context, request api.NodeRequest) (api.NodeResponse, error) {
		if request.Node == "" {
			return api.NodeResponse{}, errNoNode
		}
		id, err := do(ctx, request.Node)
		return api.NodeResponse{Node: id}, err
	})
}

// stillRuns warns of a removal that its node undoes at once.
const stillRuns = "it still runs, so it becomes a member again. Stop it and repeat this command, or keep it out with  erwik network ban"

func (n *Node) onForget(_ context.Context, request api.NodeRequest) (api.NodeResponse, error) {
	if request.Node == "" {
		return api.NodeResponse{}, errNoNode
	}
	running := n.Member.Reachable()
	id, err := n.Member.Forget(request.Node)
	if errors.Is(err, cluster.ErrSelf) {
		err = refuse("stop this node, then run the command on another one", "%s", err)
	}
	warning := n.ForgetWarning(id)
	if slices.Contains(running, id) {
		warning = strings.TrimSuffix(stillRuns+". Also, "+warning, ". Also, ")
	}
	return api.NodeResponse{Node: id, Warning: warning}, err
}

// onRecover is the operator's call that begins a new quorum.
func (n *Node) onRecover(c route.Call) (api.Empty, error) {
	if n.Quorum.IsLost() { // only a build tells after which decision this node can go on
		if err := n.Main.Build(c.Context()); err != nil {
			return api.Empty{}, err
		}
	}
	if !n.Quorum.IsLost() && !n.cannotAdvance() { // also if the voters have returned meanwhile
		return api.Empty{}, refuse("there is nothing to do; erwik doctor lists problems",
			"recover: nothing is lost; enough of the nodes that agree on the history for git can be reached")
	}
	main, err := n.Main.State()
	if main.Deferred {
		return api.Empty{}, refuse("free some space, or run the command on another node",
			"recover: the history for git cannot be built here: %v", cmp.Or(err, storage.ErrDiskFull))
	}
	return api.Empty{}, n.Quorum.Recover(main.Decisions + 1)
}

// refuse returns the response to a call of the operator that does not fit the state of the node. next says what to do
// instead.
func refuse(next, format string, args ...any) error {
	return api.Refuse(http.StatusBadRequest, "bad_request", next, format, args...)
}
