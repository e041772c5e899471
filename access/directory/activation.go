package directory

import (
	"context"

	"github.com/erwik/erwik/access/audit"
	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/internal/state/capability"
)

// ActivateRules shuts out the releases that would ignore rules.
func (d *Directory) ActivateRules(ctx context.Context, confirmed bool) error {
	return d.cfg.Capabilities.Activate(ctx, capability.Access, confirmed)
}

// A wiki is guarded once it may have restrictions of logins that older releases would ignore: settings, suspensions,
// second factors and revoked invitations. They have records of their own, which those releases never rewrite.

// activation is stored under [capability.Logins], with the name of the first user in its note.
type activation = removal

// Guard makes the wiki guarded, unless it is.
func (d *Directory) Guard(ctx context.Context, s *State, by authz.Identity, confirmed bool) error {
	if s.Guarded {
		return nil
	}
	if err := d.cfg.Capabilities.Activate(ctx, capability.Logins, confirmed); err != nil {
		return err
	}
	why := audit.Note(by, "switched on the restrictions of logins, and shut out older releases")
	return tablesOf(d).activations.PutNoted(ctx, capability.Logins, activation{}, why)
}

// MayGuard reports whether the wiki is guarded, or can become so without a question.
func (d *Directory) MayGuard(s *State) bool {
	return s.Guarded || capability.Check(d.cfg.Capabilities, capability.Logins, false) == nil
}

// heldBack reports whether some member is not known to have a capability.
func (d *Directory) heldBack(name string) (bool, error) {
	lacking, unheard, err := d.cfg.Capabilities.Lacking(name)
	return len(lacking)+len(unheard) > 0, err
}

// GuardHeldBackBy names the members that lack [capability.Logins], and those of which this node does not know it.
func (d *Directory) GuardHeldBackBy() (lacking, unheard []string, err error) {
	return d.cfg.Capabilities.Lacking(capability.Logins)
}
