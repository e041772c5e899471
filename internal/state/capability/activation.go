package capability

import (
	"context"
	"errors"
	"net/http"
	"slices"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/i18n"
	"github.com/erwik/erwik/internal/lib/words"
	"github.com/erwik/erwik/storage"
)

// Gate is what features need of a [Tracker].
type Gate interface {
	Lacking(capability string) (lacking, unheard []string, err error)
	Active(capability string) bool
	IsBornWith(capability string) bool
	Activate(ctx context.Context, capability string, confirmed bool) error
	Enforce(capability string) error
}

// The codes with which [Check] refuses.
const (
	HeldBack    = "held_back"
	Unconfirmed = "confirm"
)

// Check refuses the first use of a capability, unless all members have it, and nobody is surprised that it ends rollbacks.
func Check(g Gate, capability string, confirmed bool) error {
	if g.Active(capability) {
		return nil
	}
	lacking, unheard, err := g.Lacking(capability)
	switch {
	case err != nil:
		return err
	case len(lacking) > 0:
		return heldBack(rowOf(capability).lackedBy, lacking)
	case len(unheard) > 0:
		return heldBack("this node has not heard what these nodes support: %s", unheard)
	case confirmed || g.IsBornWith(capability):
		return nil
	}
	next := i18n.Phrase(`to go ahead, send "confirm": true`)
	return &api.Error{Status: http.StatusConflict, Code: Unconfirmed, Detail: rowOf(capability).warning(), Next: next}
}

// CheckWithout is [Check] for a use that shuts some members out, so that they cannot hold it back, and that activates
// the capability by itself. warning is empty unless it ends rollbacks.
func (t *Tracker) CheckWithout(capability string, confirmed bool, leaving []storage.NodeID) (warning string, err error) {
	if err := Check(without{t, leaving}, capability, confirmed); err != nil {
		return "", err
	}
	if t.Active(capability) || t.IsBornWith(capability) {
		return "", nil
	}
	return rowOf(capability).warning().String(), nil
}

// without is a [Gate] that does not wait for some members.
type without struct {
	*Tracker
	leaving []storage.NodeID
}

func (w without) Lacking(capability string) (lacking, unheard []string, err error) {
	return w.lackingExcept(capability, w.leaving)
}

func heldBack(format string, nodes []string) error {
	next := i18n.Format("start them with this version of erwik, or do without them: erwik network forget %s", words.Quote(nodes[0]))
	return &api.Error{Status: http.StatusConflict, Code: HeldBack, Detail: i18n.Format(format, words.List(nodes)), Next: next}
}

// Activate makes a capability active on all nodes, for ever, if [Check] allows that.
func (t *Tracker) Activate(ctx context.Context, capability string, confirmed bool) error {
	if t.Active(capability) {
		return t.Enforce(capability) // the format may still be the old one
	}
	if err := Check(t, capability, confirmed); err != nil {
		return err
	}
	if err := t.activations.Put(ctx, capability, struct{}{}); err != nil {
		return err
	}
	if warn, wanted := ctx.Value(warnKey{}).(func(string)); wanted && !t.IsBornWith(capability) {
		warn(rowOf(capability).warning().String())
	}
	return t.Enforce(capability)
}

type warnKey struct{}

// WithWarning returns a context in which an activation says that it has ended rollbacks. A confirmation alone does
// not show that anybody knows: a script's --yes may be older than the capability.
func WithWarning(ctx context.Context, warn func(string)) context.Context {
	return context.WithValue(ctx, warnKey{}, warn)
}

// Enforce shuts the releases without a capability out of this node's links and data directory. A feature calls it
// when it meets data that needs the capability, because that may arrive before the record of the activation.
func (t *Tracker) Enforce(capability string) error {
	if _, done := t.enforced.Load(capability); done {
		return nil
	}
	err := t.mesh.Require(capability)
	if raise := rowOf(capability).raiseFormat; raise != nil {
		err = errors.Join(err, raise(t.store))
	}
	if err == nil {
		t.enforced.Store(capability, true)
	}
	return err
}

// BirthMarks returns the names of the stored values that tell which release has created a node. They are announced
// like capabilities. A release that adds rows to the table adds a mark.
func BirthMarks() []string { return []string{bornSince6, bornSince7, bornSince8} }

const (
	bornSince6 = "born-6" // covers the rows up to release 0.6.0
	bornSince7 = "born-7"
	bornSince8 = "born-8"
)

// Announced returns what a node announces. It must be called before the node's first commit.
func Announced(store *storage.Store, supported []string) ([]string, error) {
	isNew := store.LastArrival() == 0 && !store.DiskFull() && !store.Stats().Regressed
	announced := slices.Clone(supported)
	for _, mark := range BirthMarks() {
		if isNew {
			if err := store.PutState(storage.State{Name: mark, Value: []byte("1")}); err != nil {
				return nil, err
			}
		}
		stored, err := store.ReadState(mark)
		if err != nil {
			return nil, err
		}
		if len(stored) > 0 {
			announced = append(announced, mark)
		}
	}
	return announced, nil
}

// IsNewWiki reports whether release 0.6.0 or a later one has founded the wiki.
func (t *Tracker) IsNewWiki() bool { return t.founderHas(bornSince6) }

// IsBornWith reports whether the release that founded the wiki is known to have had capability, so that its activation
// ends no rollback.
func (t *Tracker) IsBornWith(capability string) bool {
	switch rowOf(capability).since {
	case "0.7.0":
		return t.founderHas(bornSince7)
	case "0.8.0":
		return t.founderHas(bornSince8)
	}
	return t.founderHas(bornSince6)
}

// founderHas reports whether the founder has announced one of the [BirthMarks]. While admissions are still arriving,
// several members seem to be the founder, and all of those must have it. A banned founder counts too.
func (t *Tracker) founderHas(mark string) bool {
	members := slices.Concat(t.store.Members(), t.mesh.CountedMembers(), t.store.Sponsors())
	nearest := t.store.Distance(t.store.Node())
	for _, id := range members {
		nearest = min(nearest, t.store.Distance(id))
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	return !slices.ContainsFunc(members, func(id storage.NodeID) bool {
		return t.store.Distance(id) == nearest && !slices.Contains(t.announced[statePrefix+id.String()], mark)
	})
}
