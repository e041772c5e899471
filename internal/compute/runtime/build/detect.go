package build

import (
	"cmp"
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/erwik/erwik/internal/compute/runtime/driver"
)

// The languages of sources.
const (
	golang     = "Go"
	rust       = "Rust"
	c          = "C"
	dockerfile = "Dockerfile"
	verbatim   = "" // the source is the artifact
)

// Plan says how a source becomes an artifact.
type Plan struct {
	Driver   string   `json:"driver"`
	Language string   `json:"language,omitempty"` // empty if nothing is compiled
	Dir      string   `json:"dir,omitempty"`      // within the source
	Files    []string `json:"files,omitempty"`    // in Dir: the script, the module, or the C files
}

// Detect chooses a plan from the names of the files in a folder. The driver may be empty.
func Detect(names []string, dir, wanted string) (Plan, error) {
	matching := func(pattern string) []string {
		return slices.DeleteFunc(slices.Clone(names), func(name string) bool {
			match, _ := path.Match(pattern, strings.ToLower(name))
			return !match || strings.HasPrefix(name, ".")
		})
	}
	if len(names) == 0 {
		return Plan{}, fmt.Errorf("the source has no files in the folder %q", path.Clean(dir))
	}
	compiled := []string{driver.Wasm, driver.Process}
	for _, rule := range []struct {
		pattern, language string
		drivers           []string
	}{
		{"*.go", golang, compiled}, {"cargo.toml", rust, compiled}, {"*.c", c, compiled},
		{"*.wasm", verbatim, []string{driver.Wasm}},
		{"dockerfile", dockerfile, []string{driver.Container}},
		{"index.js", verbatim, []string{driver.JS}}, {"*.js", verbatim, []string{driver.JS}},
	} {
		plan := Plan{cmp.Or(wanted, rule.drivers[0]), rule.language, dir, matching(rule.pattern)}
		switch {
		case len(plan.Files) == 0 || !slices.Contains(rule.drivers, plan.Driver):
		case plan.Language == verbatim && len(plan.Files) > 1:
			return Plan{}, fmt.Errorf("the source has both %s and %s; deploy one file", plan.Files[0], plan.Files[1])
		default:
			return plan, nil
		}
	}
	if wanted == driver.Process {
		return Plan{Driver: wanted, Dir: dir}, nil
	}
	return Plan{}, fmt.Errorf("found nothing to run in the folder %q of the source: the wasm driver takes *.go, *.c, "+
		"Cargo.toml or *.wasm, js takes *.js, container a Dockerfile, and process any --command", path.Clean(dir))
}
