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

var (
	features  = []string{"internal/team", "internal/compute", "internal/commons", "internal/operate"}
	contracts = []string{"internal/api", "internal/route", "internal/registry", "internal/apiclient", "internal/secret", "internal/canary", "internal/coedit", "internal/room"}
)

// layers lists all folders of production code from the top down, as the diagram in docs/internals/design.md does.
var layers = [][]string{
	{"cmd", "examples"},
	{"wiki", "services", "cluster", "client"},
	{"events"},
	features,
	{"internal/state"},
	contracts,
	{"storage"},
	{"internal/banning"}, // types of the store that are no promise
	{"internal/lib", "docs"},
}

// placeOf returns the layer of a package and its folder there, or -1.
func placeOf(pkg string) (layer int, folder string) {
	for layer, folders := range layers {
		for _, folder := range folders {
			if within(pkg, folder) {
				return layer, folder
			}
		}
	}
	return -1, ""
}

// featureOf returns the first three elements of a path, such as internal/team/access.
func featureOf(pkg string) string {
	return strings.Join(strings.SplitN(pkg, "/", 4)[:3], "/")
}

// brokenRule returns the rule that forbids an import between two of our packages, or "".
func brokenRule(from, to string) string {
	fromLayer, fromFolder := placeOf(from)
	toLayer, toFolder := placeOf(to)
	switch {
	case within(from, "integration"):
		if within(to, "integration", "client", "internal/state/record", "storage", "internal/lib") || within(to, contracts...) {
			return ""
		}
		return "integration tests run the binary"
	case fromLayer < 0 || toLayer < 0:
		return "each package belongs to a layer; see docs/internals/design.md"
	case from == "internal/banning" && to == "storage/format":
		return ""
	case within(from, "internal/lib") && !within(to, from):
		return "a package of lib imports nothing of ours but its own parts"
	case within(to, features...) && within(from, features...):
		if featureOf(from) == featureOf(to) || within(from, "internal/commons/toll") && fromFolder == toFolder {
			return ""
		}
		return "a feature imports no other feature; only commons/toll combines its siblings"
	case within(to, features...) && !within(from, "cmd/erwik"):
		return "only cmd/erwik imports features"
	case within(to, "internal/state") && !within(from, "cmd/erwik", "internal"):
		return "state is for features"
	case fromFolder == toFolder || within(from, contracts...) && within(to, contracts...):
		return ""
	case toLayer == fromLayer:
		return "folders of one layer never import one another"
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
				t.Errorf("%s imports %s: %s", s.path, to, rule)
			}
		}
	}
}

func TestImportRuleRefuses(t *testing.T) {
	for _, c := range [][2]string{
		{"internal/team/watch", "internal/team/comment"},
		{"internal/compute/kv", "internal/team/access"},
		{"internal/commons/credit", "internal/commons/toll"},
		{"internal/commons/toll", "internal/team/access"},
		{"internal/state/blob", "internal/compute/kv"},
		{"internal/route", "internal/state/record"},
		{"internal/team/access", "wiki/page"},
		{"internal/team/access", "events"},
		{"internal/lib/task", "internal/lib/words"},
		{"internal/lib/task", "storage"},
		{"internal/novel", "storage"},
		{"wiki/server", "internal/team/access"},
		{"wiki/server", "internal/state/record"},
		{"wiki", "cluster"},
		{"client", "wiki/page"},
		{"events", "cluster"},
		{"storage", "internal/api"},
		{"internal/banning", "storage"},
		{"integration", "wiki"},
	} {
		if brokenRule(c[0], c[1]) == "" {
			t.Errorf("%s may import %s", c[0], c[1])
		}
	}
}
