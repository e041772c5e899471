package operator

import (
	"context"
	"fmt"
	"net/http"
	"slices"
	"strings"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/words"
	"github.com/erwik/erwik/node/doctor"
	"github.com/erwik/erwik/storage"
)

// maxBanned bounds the nodes that one request names.
const maxBanned = 100

// ban is one request to ban nodes.
type ban struct {
	*Node
	request api.BanRequest

	named    []storage.BanTarget
	admitted []storage.BanTarget // the members that only those have let in
	plan     storage.BanPlan
	warnings []string
}

func (n *Node) onBan(ctx context.Context, request api.BanRequest) (api.Banned, error) {
	b := &ban{Node: n, request: request}
	if err := b.prepare(); err != nil {
		return api.Banned{}, err
	}
	response := b.describe() // first, because a banned node is in no list
	if request.DryRun {
		return response, nil
	}
	if err := b.confirmRisks(); err != nil {
		return api.Banned{}, err
	}
	if err := n.Store.Ban(ctx, b.targets()...); err != nil {
		return api.Banned{}, err
	}
	exposure := b.exposure()
	response.SecretUnknown = n.IsSecretUnknown(exposure)
	var err error
	if response.Renew, err = n.Renewals(exposure); err != nil {
		b.warn("what has to be renewed cannot be listed; repeat this command: " + err.Error())
	}
	err = b.warnOfEffects(ctx, response.Readmitted)
	response.Warning = strings.Join(b.warnings, "\n")
	return response, err
}

// prepare finds the nodes, and what their bans would do.
func (b *ban) prepare() (err error) {
	if b.request.Node == "" {
		return errNoNode
	}
	names := append([]string{b.request.Node}, b.request.Others...)
	if len(names) > maxBanned {
		return refuse("ban them in several steps", "%d nodes in one ban, at most %d", len(names), maxBanned)
	}
	for _, name := range names {
		target, err := b.Member.FindTarget(name)
		if err != nil {
			return err
		}
		if !hasNode(b.named, target.Node) {
			b.named = append(b.named, target)
		}
	}
	for _, target := range b.named {
		for _, id := range b.Store.AdmittedThrough(target.Node) {
			if !hasNode(b.named, id) && !hasNode(b.admitted, id) {
				b.admitted = append(b.admitted, storage.BanTarget{Node: id, Name: b.ListedName(id)})
			}
		}
	}
	b.plan, err = b.Store.PlanBans(b.targets()...)
	return err
}

func hasNode(targets []storage.BanTarget, node storage.NodeID) bool {
	return slices.ContainsFunc(targets, func(t storage.BanTarget) bool { return t.Node == node })
}

func idsOf(targets []storage.BanTarget) []storage.NodeID {
	return api.Map(targets, func(t storage.BanTarget) storage.NodeID { return t.Node })
}

func namesOf(targets []storage.BanTarget) []string {
	return api.Map(targets, func(t storage.BanTarget) string { return t.Name })
}

func (b *ban) targets() []storage.BanTarget {
	if b.request.WithAdmitted {
		return slices.Concat(b.named, b.admitted)
	}
	return b.named
}

func (b *ban) namesSponsor() bool {
	return slices.ContainsFunc(b.Store.Sponsors(), func(id storage.NodeID) bool { return hasNode(b.named, id) })
}

func (b *ban) describe() api.Banned {
	response := api.Banned{
		Node: b.named[0].Node, Nodes: idsOf(b.named), Sponsor: b.namesSponsor(), DryRun: b.request.DryRun,
		Admitted: append([]string{}, namesOf(b.admitted)...), WithAdmitted: b.request.WithAdmitted,
	}
	for _, id := range b.plan.Readmitted {
		response.Readmitted = append(response.Readmitted, api.NamedNode{Node: id, Name: b.DescribedName(id)})
	}
	return response
}

// confirmRisks asks before the ban of a sponsor takes more with it than its operator is likely to expect.
func (b *ban) confirmRisks() error {
	if b.request.Confirm || !b.namesSponsor() {
		return nil
	}
	var risks []string
	if b.request.WithAdmitted && len(b.admitted) > 0 {
		risks = append(risks, "this node joined through that one, and knows these through it, which would be banned too: "+strings.Join(namesOf(b.admitted), ", "))
	}
	if b.Member.Copying() != nil && !b.Store.IsBanned(b.named[0].Node) {
		risks = append(risks, "this node is still copying commits of other nodes, and all nodes would hide the saves of the banned node that it lacks")
	}
	if len(risks) == 0 {
		return nil
	}
	return api.Refuse(http.StatusConflict, "confirm", `to go ahead, send "confirm": true`, "%s", strings.Join(risks, "; "))
}

// exposure says what the targets can know: nothing that was made after the first ban of each.
func (b *ban) exposure() storage.BanExposure {
	e := storage.BanExposure{Nodes: idsOf(b.targets())}
	since := doctor.BannedSince(b.Store)
	for _, id := range e.Nodes {
		if since[id].After(e.Until) {
			e.Until = since[id]
		}
	}
	return e
}

func (b *ban) warn(warning string) {
	if warning != "" {
		b.warnings = append(b.warnings, warning)
	}
}

// warnOfEffects says what the saved bans have changed besides the later saves of their nodes.
func (b *ban) warnOfEffects(ctx context.Context, readmitted []api.NamedNode) error {
	for _, r := range readmitted {
		b.warn(fmt.Sprintf("it had banned %s, which is now a member again, and gets all pages. %s", r.Name, doctor.FallenBanAdvice(r.Node)))
	}
	vouched, _ := b.Store.Vouched() // doctor reports the error
	for _, id := range vouched.BannedSigners {
		if hasNode(b.targets(), id) {
			b.warn(doctor.VoucherHasFallen + ". To take that back:  erwik network unban " + id.String())
		}
	}
	b.warn(doctor.RevokedTextWarning(b.Store))
	b.warn(b.MissingFilesWarning())
	revoked, err := b.RevokeErasures(ctx)
	if len(revoked) > 0 {
		b.warn("these erasures are revoked, and what they hid is shown again: " + words.List(revoked))
	}
	return err
}

// unban also admits a node that is out only because the ban of its sponsor has revoked its admission. A site behind a
// stick has no other way back.
func (n *Node) unban(ctx context.Context, node string) (storage.NodeID, error) {
	found := slices.DeleteFunc(doctor.Stranded(n.Store), func(id storage.NodeID) bool {
		isPrefix := len(node) >= len(id.Short()) && strings.HasPrefix(id.String(), node)
		return !isPrefix && n.AdmittedName(id) != node
	})
	id, err := n.Member.Unban(ctx, node)
	switch {
	case err == nil, len(found) == 0, !id.IsZero() && id != found[0]: // a thief can give its node the name of a banned one
		return id, err
	case len(found) > 1:
		return id, refuse("use its ID, which erwik doctor prints", "%d nodes have the name %q", len(found), node)
	}
	return found[0], n.Store.Admit(ctx, found[0], n.AdmittedName(found[0]))
}
