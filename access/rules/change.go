package rules

import (
	"cmp"
	"context"
	"fmt"
	"net/http"
	"slices"

	"github.com/erwik/erwik/access/audit"
	"github.com/erwik/erwik/access/directory"
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/authz"
)

// Change is another rule for one folder, planned but not saved. Its caller checks what it does to readers in between.
type Change struct {
	Folder string // "" is the whole wiki
	// Before and After are the rules without and with the change, as its maker may know them.
	Before, After authz.Rulebook
	// Gain and Lose name who gets and loses the right to read the folder; see [authz.ReaderChange].
	Gain, Lose []string
	// StillOpen are the folders below it whose own rules go on admitting some of Lose, who are StillReading.
	StillOpen, StillReading []string
	// NeedsTokens is whether programs may no longer register without a token.
	NeedsTokens bool
	// Opens reports whether somebody gets the right to read a name. It is not safe for concurrent use.
	Opens func(name string) bool
	// StaysClosed reports whether nobody of Gain may read a name afterwards.
	StaysClosed func(name string) bool

	service  *Service
	by       authz.Principal
	rule     directory.Rule
	version  string // of the rule that it was derived from; empty if it replaces any
	warnings []string
	follows  bool // the folder goes on following its parent, and the rule is stored as the difference
}

var errChanged = api.Refuse(http.StatusConflict, "changed", "check it, and make your change again",
	"somebody has changed this rule meanwhile")

// plan begins every change of a rule that somebody asks for. fill sets the new rule.
func (svc *Service) plan(by authz.Principal, name string, fill func(policy, *Change) error) (*Change, error) {
	return read(svc, func(s policy) (*Change, error) { return svc.planIn(s, by, name, fill) })
}

func (svc *Service) planIn(s policy, by authz.Principal, name string, fill func(policy, *Change) error) (*Change, error) {
	folder, err := svc.parseFolder(name)
	if err != nil {
		return nil, err
	}
	if err := checkSharer(s.State, by, folder); err != nil { // first, because other errors tell of the folder
		return nil, err
	}
	c := &Change{Folder: folder, service: svc, by: by}
	if err := fill(s, c); err != nil {
		return nil, err
	}
	c.keepOwner(s)
	if c.follows {
		c.rule = s.asDifference(folder, c.rule)
	}
	if err := s.checkOwnersRule(by, folder, c.rule); err != nil {
		return nil, err
	}
	next := s.withRules(map[string]directory.Rule{folder: c.rule})
	c.Before, c.After = svc.rulebookOf(s, by), svc.rulebookOf(next, by)
	_, before := s.RuleOf(folder)
	_, after := next.RuleOf(folder)
	c.Gain, c.Lose = s.newReaders(folder, next, folder), s.gainers(after.Read, before.Read)
	mayRegister := func(r directory.Rule) bool { return r.Read.And(r.Write).MetBy(visitor()) }
	c.NeedsTokens = folder == "" && mayRegister(before) && !mayRegister(after)
	c.Opens = opened(s, next)
	c.StaysClosed = func(name string) bool {
		shutOut := c.After.Compare(name, folder).Gain
		return !slices.ContainsFunc(c.Gain, func(who string) bool { return !slices.Contains(shutOut, who) })
	}
	c.noteWiderRules(next, before.Read, after.Read)
	return c, nil
}

// noteWiderRules fills StillOpen and StillReading. Whoever shuts people out of a folder expects that to hold for all in it.
func (c *Change) noteWiderRules(next policy, before, after directory.Condition) {
	if len(c.Lose) == 0 {
		return
	}
	for _, folder := range next.RulesIn(c.Folder) {
		if !c.by.CanRead(folder) || next.Rule(folder).IsVacated {
			continue
		}
		people := next.gainers(after, before.And(next.EffectiveRule(folder).Read))
		if len(people) > 0 {
			c.StillOpen = append(c.StillOpen, folder)
		}
		for _, who := range people {
			if !slices.Contains(c.StillReading, who) {
				c.StillReading = append(c.StillReading, who)
			}
		}
	}
}

func opened(present, next policy) func(name string) bool {
	known := map[[2]string]bool{} // by the folders whose rules hold
	return func(name string) bool {
		from, _ := present.RuleOf(name)
		to, _ := next.RuleOf(name)
		folders := [2]string{from, to}
		if _, found := known[folders]; !found {
			known[folders] = len(present.newReaders(name, next, name)) > 0
		}
		return known[folders]
	}
}

// PlanRule plans to replace the rule of a folder.
func (svc *Service) PlanRule(by authz.Principal, request api.RuleRequest) (*Change, error) {
	return svc.plan(by, request.Folder, func(s policy, c *Change) error {
		readers, readErr := s.parseList("read", request.Read)
		writers, writeErr := s.parseList("write", request.Write)
		c.rule = directory.Rule{Read: directory.Condition{readers}, Write: directory.Condition{writers}, Own: true}
		c.keepOwner(s) // before the warnings, which it may settle
		for _, writer := range writers {
			if is := entriesOfUser(s.State, writer, nil); !c.rule.Read.MetBy(is) {
				c.warnings = append(c.warnings, fmt.Sprintf("%s may write only with the right to read, too", s.describeEntry(writer)))
			}
		}
		return cmp.Or(readErr, writeErr)
	})
}

// PlanRemoval plans that a folder follows its parent again.
func (svc *Service) PlanRemoval(by authz.Principal, folder string) (*Change, error) {
	return svc.plan(by, folder, func(s policy, c *Change) error {
		if s.Rule(c.Folder).Removed() {
			return api.Refuse(http.StatusNotFound, "no_rule", "list them: erwik access ls",
				"%s has no rule of its own", directory.ShownFolder(c.Folder))
		}
		return nil
	})
}

// IsRemoval reports whether somebody has asked to remove the rule.
func (c *Change) IsRemoval() bool { return c.rule.Removed() && !c.follows }

// Save writes the rule.
func (c *Change) Save(ctx context.Context) (shown api.Rule, err error) {
	svc := c.service
	err = svc.change(func(s policy) error {
		if c.version != "" && c.version != s.versionOf(c.Folder) {
			return errChanged
		}
		if err := s.checkOwnersRule(c.by, c.Folder, c.rule); err != nil { // others may have taken the room since the plan
			return err
		}
		if !c.IsRemoval() {
			shown = s.describeStored(c.Folder, c.rule).Rule
			shown.Warnings = c.warnings
		}
		switch isNew := s.Rule(c.Folder).Removed(); {
		case c.rule.Removed() && isNew: // a dialog without changes
			return nil
		case c.rule.Removed():
			why := audit.Note(c.by.Identity, "removed the rule for %s", directory.ShownFolder(c.Folder))
			return svc.dir.PutRule(ctx, c.Folder, c.rule, why)
		case isNew:
			if err := directory.CheckRoom(directory.FullOfRules, s.RuleCount(), directory.MaxRules); err != nil {
				return err
			}
		}
		return svc.putRule(ctx, s, c.by.Identity, c.Folder, c.rule)
	})
	return shown, err
}
