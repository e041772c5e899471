//go:build compat

package compat

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/erwik/erwik/integration/internal/harness"
	"github.com/erwik/erwik/internal/lib/timing"
)

//suite:long
func TestCompatEditKinds(t *testing.T) {
	t.Parallel()
	withReleases(t, checkEditKinds, fourthRelease)
}

// checkEditKinds: one node marks its edits and notes its audit entries, and the other does neither. Both have the same
// commits and the same main, hide the same names, and list the same changes of accounts.
func checkEditKinds(t *testing.T, old release) {
	a := harness.NewNode(t, "a").Start().AwaitReady()
	b := harness.NewNode(t, "b", "--join", a.Address)
	b.Binary = old.binary
	b.Start().AwaitReady()
	root, hana, rita := a.AddUser("root", "admin"), a.AddUser("hana", "editor"), a.AddUser("rita", "editor")
	a.Restrict("HR", "hana", "hana")
	texts, paths := map[string]string{}, []string{"recent"}
	for _, n := range []*harness.Node{a, b} {
		vandal := n.AddUser("vandal-"+n.Name, "editor")
		harness.AwaitEqual(t, a, b)
		n.Send(hana, "PUT", "pages/HR/Layoffs-"+n.Name, `{"text": "a plan\n"}`)
		n.Send(hana, "PUT", "pages/Index-"+n.Name, fmt.Sprintf(`{"text": "[[HR/Layoffs-%s]]\n"}`, n.Name))
		n.Send(hana, "POST", "move", fmt.Sprintf(`{"from": "HR/Layoffs-%s", "to": "Plan-%[1]s", "confirm": true}`, n.Name))
		n.Send(vandal, "POST", "move", fmt.Sprintf(`{"from": "Plan-%s", "to": "Junk-%[1]s"}`, n.Name))
		since := time.Now().Add(-time.Hour).UTC().Format(time.RFC3339)
		n.Send(root, "POST", "undo", fmt.Sprintf(`{"by": "vandal-%s", "since": %q}`, n.Name, since))
		texts["Plan-"+n.Name] = "a plan\n"
		paths = append(paths, "history/Plan-"+n.Name, "history/Plan-"+n.Name+"?follow=1", "history/Index-"+n.Name)
	}
	harness.AwaitEqual(t, a, b)

	for _, path := range paths {
		awaitSameResponse(hana, path, a, b)
		if shown := awaitSameResponse(rita, path, a, b); strings.Contains(shown, "Layoffs") {
			t.Errorf("%s has the hidden name: %s", path, shown)
		}
	}
	harness.WantText(t, a.Send(hana, "GET", "history/Plan-a", ""), "moved from HR/Layoffs-a to Plan-a", "undid the edits of vandal-a since ")
	harness.WantText(t, awaitSameResponse(root, "access/audit", a, b), "added the editor vandal-a", "added the editor vandal-b")
	a.Administer("access", "rm", "HR")
	harness.AwaitSameMain(t, timing.Patience, texts, a, b)
	wantNoAlarms(t, a, b)
}

// awaitSameResponse returns the response below the API on which two nodes agree.
func awaitSameResponse(token, path string, a, b *harness.Node) (response string) {
	a.T.Helper()
	timing.Eventually(a.T, "both nodes show "+path, func() error {
		response = a.Send(token, "GET", path, "")
		return harness.Same(b.Send(token, "GET", path, ""), response)
	})
	return response
}
