//go:build network

package compat

import (
	"maps"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/erwik/erwik/integration/internal/harness"
	"github.com/erwik/erwik/internal/lib/timing"
)

const updateSurface = "go test -tags network ./integration/compat -run TestSurface -update"

// remedyField shows only while doctor has a complaint, as on a busy machine. The line "field do" guards its name.
const remedyField = "json GET doctor 200 .findings[].do string"

// ofNodeState matches the lines of responses that describe a node's state. Which of them show depends on the machine,
// so a new one fails no test. A new name does, by its line "field" or "name", and -update then adds both.
var ofNodeState = regexp.MustCompile(`^(metric|label) |^json GET (doctor|status|network/|commits/)`)

// TestSurface: the binary has the commands, flags, variables, routes, JSON fields and metrics of the snapshot, and no
// others.
func TestSurface(t *testing.T) {
	t.Parallel()
	n := startPlainMesh(t)
	admins := startFeatureMeshes(t)
	fixed := enumerate(n)
	fixed.addWrites(n)
	look := func() surface {
		seen := maps.Clone(fixed)
		seen.addReads(n)
		for host, token := range admins { // one of each pair runs the service
			seen.addFeatureReads(host, token)
		}
		delete(seen, remedyField)
		return seen
	}
	listed := readSurface(t)
	gone, added := lastingDifferences(t, listed, look)

	if *update {
		writeSurface(t, listed, gone, added)
		return
	}
	if len(gone) > 0 {
		t.Errorf("%s has lines that the binary lacks:\n%s\nA line may leave only together with its upgrade step in CHANGELOG.md. "+
			"Write that step, then run: %s", surfaceFile, strings.Join(gone, "\n"), updateSurface)
	}
	added = slices.DeleteFunc(added, ofNodeState.MatchString)
	if len(added) > 0 {
		t.Errorf("the binary has what %s lacks:\n%s\nIf that is meant, run: %s", surfaceFile, strings.Join(added, "\n"), updateSurface)
	}
}

// lastingDifferences returns the listed lines that no look has shown, and the unlisted ones that each look has shown.
// One look is not enough for responses: their lists fill as links come up, and some fields belong to a passing state.
func lastingDifferences(t *testing.T, listed surface, look func() surface) (gone, added []string) {
	seen := look()
	gone = listed.without(seen)
	added = seen.without(listed)
	deadline := time.Now().Add(timing.Patience / 2)
	timing.Until(t, "the responses have settled", func() bool {
		if !slices.ContainsFunc(slices.Concat(gone, added), isOfResponse) || time.Now().After(deadline) {
			return true
		}
		seen = look()
		gone = slices.DeleteFunc(gone, func(line string) bool { return seen[line] })
		added = slices.DeleteFunc(added, func(line string) bool { return !seen[line] })
		return false
	})
	return gone, added
}

func isOfResponse(line string) bool {
	kind, _, _ := strings.Cut(line, " ")
	return kind == "json" || kind == "metric" || kind == "label"
}

// writeSurface rewrites the snapshot, and logs each line that leaves it.
func writeSurface(t *testing.T, listed surface, gone, added []string) {
	for _, line := range gone {
		t.Logf("needs an upgrade step in CHANGELOG.md: %s", line)
		delete(listed, line)
	}
	for _, line := range added {
		listed.add(line)
	}
	text := strings.Join(listed.without(nil), "\n") + "\n"
	harness.NoError(t, os.WriteFile(surfaceFile, []byte(text), 0o644))
}

// startPlainMesh returns a node of an open wiki with a conflict, a ban and a registered service.
func startPlainMesh(t *testing.T) *harness.Node {
	w, dir := storedNetwork(t), unpackStored(t, "b2de6ee")
	n := storedNode(w, dir, "e1").Start().AwaitReady()
	storedNode(w, dir, "e2").Start().AwaitReady()
	n.StartEcho("e1")
	n.AwaitNodes(2)
	n.AwaitCall("echo", "e1")
	return n
}

// startFeatureMeshes returns the nodes of wikis that use all features, each with the token of an admin.
func startFeatureMeshes(t *testing.T) map[*harness.Node]string {
	admins := map[*harness.Node]string{}
	for _, release := range []string{"924e44bb", "85bb5bed", "f3909b2e", "df45e76c", "3922c293"} { // their apps show different fields
		w, dir := storedNetwork(t), unpackStored(t, fullestSample(release).name())
		f := readFeatures(t, dir)
		e1 := featureNode(w, dir, "e1").Start().AwaitReady()
		e2 := featureNode(w, dir, "e2").Start().AwaitReady()
		f.want(e1, e2)
		admins[e1], admins[e2] = f.Admin, f.Admin
	}
	return admins
}
