package directory

import (
	"context"
	"errors"
	"net/http"
	"strings"

	"github.com/erwik/erwik/internal/route"
	"github.com/erwik/erwik/internal/team/access/audit"
)

// Capability must be active in the mesh before the first rule is set.
const Capability = "access"

// Capabilities is the part of [capability.Tracker] that rules need.
type Capabilities interface {
	Lacking(capability string) (lacking, unheard []string, err error)
	Activate(ctx context.Context, capability string) error
}

// ActivateRules shuts out the releases that would ignore rules. That must be confirmed, and supported by all members.
func (d *Directory) ActivateRules(ctx context.Context, confirmed bool) error {
	lacking, unheard, err := d.cfg.Capabilities.Lacking(Capability)
	switch {
	case err != nil:
		return err
	case len(lacking) > 0:
		return route.Refuse(http.StatusConflict, "held_back", "upgrade, forget or ban them",
			"these nodes have not announced that they enforce access rules: %s", strings.Join(lacking, ", "))
	case len(unheard) > 0:
		return refuseUnheard(unheard)
	case !confirmed:
		return route.Refuse(http.StatusConflict, "confirm", `to go ahead, send "confirm": true`,
			"after the first access rule, older releases can neither link to this mesh nor open its data directories and backups")
	}
	if err := d.cfg.Capabilities.Activate(ctx, Capability); err != nil {
		return err
	}
	return d.shutOutOlderReleases()
}

func refuseUnheard(nodes []string) error {
	return route.Refuse(http.StatusConflict, "held_back", "start, forget or ban them",
		"this node has not heard what these nodes support: %s", strings.Join(nodes, ", "))
}

func (d *Directory) shutOutOlderReleases() error {
	return errors.Join(d.cfg.Store.MarkRestricted(), d.cfg.Require(Capability))
}

// A wiki is guarded once it may have restrictions of logins that older releases would ignore: settings, suspensions,
// second factors and revoked invitations. They have records of their own, which those releases never rewrite.

// LoginsCapability must be active in the mesh before the first of these restrictions. Only an admin activates it.
const LoginsCapability = "logins"

// activation is stored under [LoginsCapability], with the name of the admin in its note.
type activation = removal

// Guard makes the wiki guarded, unless it is. That must be confirmed, and supported by all members.
func (d *Directory) Guard(ctx context.Context, s *State, by route.Identity, confirmed bool) error {
	if s.Guarded {
		return nil
	}
	lacking, unheard, err := d.cfg.Capabilities.Lacking(LoginsCapability)
	switch {
	case err != nil:
		return err
	case len(lacking) > 0:
		return route.Refuse(http.StatusConflict, "held_back", "upgrade, forget or ban them",
			"these nodes have not announced that they enforce restrictions of logins: %s", strings.Join(lacking, ", "))
	case len(unheard) > 0:
		return refuseUnheard(unheard)
	case !confirmed:
		return route.Refuse(http.StatusConflict, "confirm", `to go ahead, send "confirm": true`,
			"after the first restriction of logins, older releases can neither link to this mesh "+
				"nor open its data directories and backups")
	}
	if err := d.cfg.Capabilities.Activate(ctx, LoginsCapability); err != nil {
		return err
	}
	if err := d.shutOutUnguarded(); err != nil {
		return err
	}
	why := audit.Note(by, "switched on the restrictions of logins, and shut out older releases")
	return tablesOf(d).activations.PutNoted(ctx, LoginsCapability, activation{}, why)
}

func (d *Directory) shutOutUnguarded() error {
	return errors.Join(d.cfg.Store.MarkGuarded(), d.cfg.Require(LoginsCapability))
}

// heldBack reports whether some member is not known to have a capability.
func (d *Directory) heldBack(capability string) (bool, error) {
	lacking, unheard, err := d.cfg.Capabilities.Lacking(capability)
	return len(lacking)+len(unheard) > 0, err
}

// GuardHeldBackBy names the members that lack [LoginsCapability], and those of which this node does not know it.
func (d *Directory) GuardHeldBackBy() (lacking, unheard []string, err error) {
	return d.cfg.Capabilities.Lacking(LoginsCapability)
}
