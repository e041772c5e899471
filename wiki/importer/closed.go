// This file keeps what was closed in a source from arriving open. Rules are not imported, since their users and groups
// mean nothing here. So a closed page waits until its folder has a rule in this wiki.

package importer

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/internal/lib/words"
	"github.com/erwik/erwik/wiki/importer/inventory"
	"github.com/erwik/erwik/wiki/manifest"
)

// maxCommands is how many rules a message spells out.
const maxCommands = 20

// closure is the rule that a page had in its source.
type closure struct {
	folder  string         // that had the rule, by its name in this wiki; "" is the whole wiki
	readers api.Readership // empty if unknown
	isTop   bool           // the rule held for all of the source
}

// closures has them by names in this wiki. One holds for all that lies below its name and has none of its own.
type closures map[string]closure

// of returns the closure of a page or file.
func (c closures) of(name string) closure {
	for folder := range authz.Folders(name) {
		if found, ok := c[folder]; ok {
			return found
		}
	}
	return closure{readers: api.ReadByEveryone}
}

// isKeptBy reports whether here, the rule that this wiki has for a page, keeps it closed. Names cannot be compared
// between wikis, so a folder that not all users could read needs a rule that somebody has chosen for that folder.
func (c closure) isKeptBy(here api.ReadRule) bool {
	isClosed := here.Readers == api.ReadByUsers || here.Readers == api.ReadBySome
	switch {
	case c.readers == api.ReadByEveryone, here.Readers == api.ReadByAdmins:
		return true
	case c.readers == api.ReadByUsers:
		return isClosed
	case c.readers != api.ReadBySome && c.readers != api.ReadByAdmins:
		return false
	case c.isTop: // the first account writes the rule for all users by itself
		return here.Readers == api.ReadBySome
	}
	return isClosed && (here.Folder == c.folder || strings.HasPrefix(here.Folder, c.folder+"/"))
}

// ClosedError refuses an import that would open closed pages.
type ClosedError struct {
	lacking      map[string]api.Readership // the folders that need a rule, and who could read them
	isUnknown    bool                      // for some pages, the source does not say who could
	isNodeSilent bool                      // for some, the node does not say who can, as in 0.8.0
	ruleFlags    string                    // see [Options]
}

func (im *Import) newClosedError() *ClosedError {
	return &ClosedError{lacking: map[string]api.Readership{}, ruleFlags: im.options.RuleFlags}
}

// admits reports whether name, which had c, may be imported under rules. Otherwise it notes what is lacking.
func (e *ClosedError) admits(name string, c closure, rules manifest.Rules) bool {
	here := rules.Of(name)
	if c.isKeptBy(here) {
		return true
	}
	e.isNodeSilent = e.isNodeSilent || here.Readers == ""
	folder := cmp.Or(c.folder, "/")
	switch {
	case c.readers == "":
		e.isUnknown = true
		return false
	case strings.HasPrefix(here.Folder, c.folder+"/") || c.folder == "" && here.Folder != "": // it would hold instead
		folder = here.Folder
	}
	if earlier, found := e.lacking[folder]; !found || earlier == api.ReadByUsers {
		e.lacking[folder] = c.readers
	}
	return false
}

func (e *ClosedError) Error() string {
	if e.isUnknown {
		return "nothing was imported: the source had closed pages, and does not say which. Set the access rules that they need, " +
			"and run erwik import with --with-private. Or import into a folder that only admins may read"
	}
	return "nothing was imported: " + e.advice()
}

// advice names the folders, and the commands that close them.
func (e *ClosedError) advice() string {
	folders := slices.Sorted(maps.Keys(e.lacking))
	why, then := "this wiki has no such rule. To keep them closed, run", "Then import again. To take those pages without a rule"
	if e.isNodeSilent {
		why, then = "the node does not tell its rules. Make sure that it has such as these", "Then"
	}
	var b strings.Builder
	fmt.Fprintf(&b, "the source closes %s to some readers, and %s:", words.List(api.Map(folders, words.Quote)), why)
	for _, folder := range folders[:min(len(folders), maxCommands)] {
		who := api.ReadByAdmins
		if e.lacking[folder] == api.ReadByUsers {
			who = api.ReadByUsers
		}
		fmt.Fprintf(&b, "\n  erwik access set %s --read %s --write %s%s", words.Quote(folder), who, who, e.ruleFlags)
	}
	return b.String() + "\n" + then + ", run erwik import with --with-private"
}

// leaveOutClosed takes out of another engine's pages and files the closed ones that have no rule here. If nothing else
// is left, it returns a *ClosedError.
func (im *Import) leaveOutClosed(ctx context.Context, node Node) error {
	source, isEngine := im.source.(*engineSource)
	if !isEngine || im.options.WithPrivate || len(source.wiki.Closed) == 0 {
		return nil
	}
	rules, err := node.Rules(ctx)
	if err != nil {
		return err
	}
	closed, refusal := source.closures(), im.newClosedError()
	left := source.leaveOut(func(name string) bool { return !refusal.admits(name, closed.of(name), rules) })
	switch {
	case len(left) == 0:
		return nil
	case len(im.inventory.History.Tips) == 0:
		return refusal
	}
	im.inventory.NoteLeftOut(inventory.Exclusion{Reason: "closed in " + source.wiki.Engine, Warning: refusal.advice(), Optional: true}, left...)
	return nil
}

// refuseClosed returns a *ClosedError if the import would write a closed page of another erwik, and that has no rule
// here. It leaves none out, since an export is taken whole.
func (im *Import) refuseClosed(ctx context.Context, node Node) error {
	isClosed := func(e *entry) bool { return e.writes() && im.closures.of(e.Name).readers != api.ReadByEveryone }
	closed := filter(im.entries, isClosed)
	if len(closed) == 0 || im.options.WithPrivate {
		return nil
	}
	rules, err := node.Rules(ctx)
	if err != nil {
		return err
	}
	refusal := im.newClosedError()
	isRefused := false
	for _, e := range closed {
		returns, err := im.returnsToClosed(ctx, node, e, rules)
		if err != nil {
			return err
		}
		if !returns && !refusal.admits(e.Name, im.closures.of(e.Name), rules) {
			isRefused = true
		}
	}
	if isRefused {
		return refusal
	}
	return nil
}

// returnsToClosed reports whether e, whose readers its export does not know, is an edit of the very page or file that
// was exported, and that is still closed. Then it needs no further rule. An external user's export is such a one, since
// they may not know who else can read.
func (im *Import) returnsToClosed(ctx context.Context, node Node, e *entry, rules manifest.Rules) (bool, error) {
	keepsName := e.Base != "" && im.inventory.Prefix == "" && e.result.Outcome != api.ImportCreated
	isUnknown := im.closures.of(e.Name).readers == ""
	isStillClosed := rules != nil && rules.Of(e.Name).Readers != api.ReadByEveryone
	if !keepsName || !isUnknown || !isStillClosed {
		return false, nil
	}
	return node.HasCommit(ctx, strings.TrimPrefix(e.Base, api.LocatingBase))
}
