package source

import (
	"slices"
	"strings"
	"testing"
)

// within reports whether pkg is one of the folders, or below one.
func within(pkg string, folders ...string) bool {
	return slices.ContainsFunc(folders, func(folder string) bool {
		return pkg == folder || strings.HasPrefix(pkg, folder+"/")
	})
}

// layers lists all folders of production code from the top down, as the tree in docs/internals/design.md does.
var layers = [][]string{
	{"cmd", "examples"},
	{"node"},
	{"wiki", "access", "team", "operate", "services", "cluster", "client"},
	{"events"},
	{"internal/state"},
	{"internal"},
	{"storage"},
	{"internal/lib", "docs"},
}

// tollSiblings are the features that services/toll combines.
var tollSiblings = []string{"services/credit", "services/identity", "services/policy", "services/trust"}

// placeOf returns the layer of a package and its folder there, or -1. The longest folder that has the package counts.
func placeOf(pkg string) (layer int, folder string) {
	layer = -1
	for candidate, folders := range layers {
		for _, name := range folders {
			if within(pkg, name) && len(name) > len(folder) {
				layer, folder = candidate, name
			}
		}
	}
	return layer, folder
}

// featureOf returns the feature of a package in team, operate or services, such as team/comment, and otherwise "".
// The package services itself is the feature that has the registry and the gateway.
func featureOf(pkg string) string {
	if !within(pkg, "team", "operate", "services") {
		return ""
	}
	subject, rest, isBelow := strings.Cut(pkg, "/")
	if !isBelow {
		return subject
	}
	feature, _, _ := strings.Cut(rest, "/")
	return subject + "/" + feature
}

// brokenRule returns the rule that forbids an import between two of our packages, or "".
func brokenRule(from, to string) string {
	fromLayer, fromFolder := placeOf(from)
	toLayer, toFolder := placeOf(to)
	switch {
	case within(from, "integration"):
		if within(to, "integration", "client", "internal/state/record", "storage", "internal/lib") || toFolder == "internal" {
			return ""
		}
		return "integration tests run the binary"
	case fromLayer < 0 || toLayer < 0:
		return "each package belongs to a layer"
	case fromFolder == "internal/lib" && !within(to, from):
		return "a package of lib imports nothing of ours but its own parts"
	case fromFolder == "client" && toFolder != "client" && toFolder != "internal/lib":
		return "the library for programs imports only lib"
	case toFolder == "events" && !within(from, "cmd", "node", "cluster", "events"):
		return "of the subjects, only cluster imports events"
	case toFolder == "internal/state" && (from == "services" || within(from, "wiki", "cluster", "events")):
		return "the wiki, the mesh and the registry do not import state"
	case from == "services/toll" && within(to, tollSiblings...):
		return ""
	case fromFolder == toFolder && featureOf(from) != featureOf(to):
		return "a feature imports no other feature; only services/toll combines its siblings"
	case fromFolder == toFolder:
		return ""
	case toLayer == fromLayer:
		return "folders of one layer never import one another; declare a small interface, and let node connect them"
	case toLayer < fromLayer:
		return "imports point down"
	}
	return ""
}

// TestImportRule holds every import, also of tests, against the layers.
func TestImportRule(t *testing.T) {
	for _, s := range sources(t) {
		if layer, _ := placeOf(s.pkg()); layer < 0 && !within(s.pkg(), "integration") {
			t.Errorf("%s is in no layer; see docs/internals/design.md", s.path)
		}
		for _, p := range imports(s) {
			to, ours := strings.CutPrefix(p, module)
			if !ours || to == s.pkg() {
				continue
			}
			if rule := brokenRule(s.pkg(), to); rule != "" {
				t.Errorf("%s imports %s: %s (docs/internals/design.md#packages)", s.path, to, rule)
			}
		}
	}
}

func TestImportRuleRefuses(t *testing.T) {
	for _, c := range [][2]string{
		{"team/watch", "team/comment"},
		{"operate/carry", "operate/erase/ledger"},
		{"services/kv", "services"},
		{"services", "services/runtime"},
		{"services/kv", "access"},
		{"services/credit", "services/toll"},
		{"services/toll", "services/runtime"},
		{"services/toll", "access"},
		{"services", "internal/state/record"},
		{"internal/state/blob", "services/kv"},
		{"internal/route", "internal/state/record"},
		{"internal/route", "events"},
		{"access", "wiki/page"},
		{"access", "events"},
		{"internal/lib/task", "internal/lib/words"},
		{"internal/lib/task", "storage"},
		{"novel", "storage"},
		{"wiki/server", "access"},
		{"wiki/server", "internal/state/record"},
		{"wiki", "cluster"},
		{"wiki/importer", "node"},
		{"cluster", "internal/state/fact"},
		{"node", "cmd/erwik/cli"},
		{"client", "wiki/page"},
		{"client", "storage"},
		{"events", "cluster"},
		{"storage", "internal/api"},
		{"integration", "wiki"},
		{"integration", "node"},
	} {
		if brokenRule(c[0], c[1]) == "" {
			t.Errorf("%s may import %s, want a refusal", c[0], c[1])
		}
	}
}
