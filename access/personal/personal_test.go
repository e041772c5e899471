package personal_test

import (
	"fmt"
	"strings"
	"testing"

	. "github.com/erwik/erwik/access/accesstest"
	"github.com/erwik/erwik/access/directory"
	"github.com/erwik/erwik/access/personal"
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/state/record"
)

// emptyWiki has no pages. With an error, it cannot know that.
type emptyWiki struct{ err error }

func (emptyWiki) ParseFolder(name string) (string, error) { return name, nil }
func (w emptyWiki) Holds(string) (bool, error)            { return false, w.err }
func (w emptyWiki) EverHeld(string) (bool, error)         { return false, w.err }

func serviceOf(r *Replica) *personal.Service {
	return personal.New(r.Directory, emptyWiki{})
}

func switchOn(r *Replica) {
	r.Must(serviceOf(r).Set(r.T.Context(), ByOperator, api.PersonalRequest{Enabled: true}))
}

func claim(r *Replica, token api.Token) (string, error) {
	return serviceOf(r).Claim(r.T.Context(), r.Bearer(token))
}

func share(r *Replica, token api.Token, folder string) error {
	change, err := r.Rules.PlanRule(r.Bearer(token), api.RuleRequest{Folder: folder, Read: []string{"users"}, Write: []string{"admins"}})
	if err != nil {
		return err
	}
	return Failure(change.Save(r.T.Context()))
}

func TestFirstUseOnBothSidesOfAPartition(t *testing.T) {
	a, b, _ := ThreeReplicas(t)
	switchOn(a)
	ann := a.Token("ann")
	Heal(a, b)
	var namesakes []api.Token
	for _, side := range []*Replica{a, b} {
		side.Add("dan", api.RoleEditor)
		dan := side.Token("dan")
		Got(claim(side, dan))
		Got(claim(side, ann))
		namesakes = append(namesakes, dan)
	}
	Heal(a, b)
	a.WantReaders("People/ann", "ann")
	a.Must(share(a, ann, "People/ann"))
	a.WantReaders("People/dan", "")
	for _, dan := range namesakes {
		WantError(t, share(a, dan, "People/dan"), "may not")
		a.WantReaders(Got(claim(a, dan)), a.Bearer(dan).Name)
	}
	if findings := fmt.Sprint(serviceOf(a).Findings()); !strings.Contains(findings, "without an owner: People/dan") {
		t.Errorf("doctor says %s", findings)
	}
}

func TestFirstUseAfterACrash(t *testing.T) {
	a, _, _ := ThreeReplicas(t)
	switchOn(a)
	ann := a.Token("ann")
	a.Must(a.Directory.PutOwner(t.Context(), "People/ann", a.Bearer(ann).User))
	Got(claim(a, ann))
	a.WantReaders("People/ann", "ann")
}

func TestUnknownPagesAreNotTakenOver(t *testing.T) {
	a, _, _ := ThreeReplicas(t)
	copying := personal.New(a.Directory, emptyWiki{personal.ErrCopying})
	WantError(t, copying.Set(t.Context(), ByOperator, api.PersonalRequest{Enabled: true}), "copying")
	switchOn(a)
	WantError(t, Failure(copying.Claim(t.Context(), a.Bearer(a.Token("ann")))), "copying")
}

func TestOwnersLeaveRulesToAdmins(t *testing.T) {
	a, _, _ := ThreeReplicas(t)
	switchOn(a)
	ann := a.Token("ann")
	Got(claim(a, ann))
	for i := range directory.MaxOwnRules - 1 {
		a.Must(share(a, ann, fmt.Sprint("People/ann/", i)))
	}
	WantError(t, share(a, ann, "People/ann/more"), "at most 50 rules")
	s := Got(a.Directory.Current())
	for i := s.RuleCount(); i < directory.MaxRules-directory.ReservedRules; i++ {
		a.Must(a.Directory.PutRule(t.Context(), fmt.Sprint(i), s.Rule("People"), record.Note{}))
	}
	WantError(t, Failure(claim(a, a.Token("bob"))), "no room")
	a.Must(share(a, ann, "People/ann/0"))
	a.Restrict("Board", "ann")
}
