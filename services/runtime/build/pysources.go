package build

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/BurntSushi/toml"

	"github.com/erwik/erwik/internal/lib/words"
)

// This file finds where a Python project wants its packages from. pip does not read the settings of other tools, and
// would install whatever has the same name in the public index.

const uvFile = "uv.toml"

// uvBuild lets uv install a project's dependencies.
const uvBuild = "python3 -m pip install --target .uv uv && " +
	".uv/bin/uv export -q --no-dev --no-editable --no-emit-project -o pylock.toml && " +
	".uv/bin/uv pip install --target .python -r pylock.toml && rm -r .uv"

// packageIndex has the fields of uv, Poetry, PDM and Rye.
type packageIndex struct {
	Name, URL, Priority          string
	Default, Explicit, Secondary bool
}

func (i packageIndex) isPublic() bool {
	return i.URL == "" || strings.HasPrefix(i.URL, "https://pypi.org/") || strings.HasPrefix(i.URL, "https://pypi.python.org/")
}

// uvSettings are those of [tool.uv], or of uv.toml.
type uvSettings struct {
	Sources   map[string]toml.Primitive
	Index     []packageIndex
	IndexURL  string   `toml:"index-url"`
	ExtraURLs []string `toml:"extra-index-url"`
	FindLinks []string `toml:"find-links"`
	Pip       *uvSettings
}

func (u *uvSettings) indexes() []packageIndex {
	if u == nil {
		return nil
	}
	all := slices.Concat(u.Index, u.Pip.indexes())
	if u.IndexURL != "" {
		all = append(all, packageIndex{URL: u.IndexURL, Default: true})
	}
	for _, url := range slices.Concat(u.ExtraURLs, u.FindLinks) {
		all = append(all, packageIndex{URL: url})
	}
	return all
}

// indexes returns those in which any package may be looked up. Default means that one replaces the public index.
func (p pyproject) indexes(more *uvSettings) []packageIndex {
	all := slices.Concat(p.Tool.UV.indexes(), more.indexes(), p.Tool.Rye.Sources)
	for _, i := range p.Tool.PDM.Source {
		i.Default = i.Name == "pypi"
		all = append(all, i)
	}
	for _, i := range p.Tool.Poetry.Source {
		i.Explicit = i.Priority == "explicit"
		i.Default = !i.Secondary && slices.Contains([]string{"", "primary", "default"}, i.Priority)
		all = append(all, i)
	}
	return slices.DeleteFunc(all, func(i packageIndex) bool { return i.Explicit })
}

var (
	// lookedUp matches a requirement that is neither a path nor has a URL.
	lookedUp       = regexp.MustCompile(`^\s*(\w[\w.-]*)\s*(\[[^\]]*\])?\s*($|[<>=!~;(#\\])`)
	nameSeparators = regexp.MustCompile(`[-_.]+`)
	namesIndex     = regexp.MustCompile(`(?m)^\s*(-i|--index-url|--no-index)\b`)
	includesFile   = regexp.MustCompile(`(?m)^\s*(-r|--requirement)\b`)
	installsItself = regexp.MustCompile(`(?m)^\s*((-e|--editable)[ =]*)?(file:)?\./?(\[.*\])?\s*(#.*)?$`)
)

// asksIndex reports whether pip would look a package up for one of some requirements.
func asksIndex(requirements []string, name string) bool {
	return slices.ContainsFunc(requirements, func(requirement string) bool {
		match := lookedUp.FindStringSubmatch(requirement)
		return match != nil && strings.EqualFold(nameSeparators.ReplaceAllString(match[1], "-"), nameSeparators.ReplaceAllString(name, "-"))
	})
}

// misdirected returns the packages that have a source of their own, and that pip may look up.
func (s source) misdirected(p pyproject) (names []string) {
	listed := s.text(requirementsFile)
	requirements := strings.Split(listed, "\n")
	unknown := includesFile.MatchString(listed)
	readsProject := !s.has(requirementsFile) || installsItself.MatchString(listed)
	if readsProject {
		requirements = append(requirements, p.Project.Dependencies...)
	}
	dynamic := readsProject && slices.Contains(p.Project.Dynamic, "dependencies")
	for name := range p.Tool.UV.Sources {
		if unknown || dynamic || asksIndex(requirements, name) {
			names = append(names, name)
		}
	}
	for name, c := range p.Tool.Poetry.Dependencies { // Poetry's backend tells pip of paths and URLs, but of no index
		listedByName := unknown || asksIndex(requirements, name)
		if (c.located || c.indexed) && listedByName || c.indexed && !c.optional && readsProject {
			names = append(names, name)
		}
	}
	slices.Sort(names)
	return slices.Compact(names)
}

// pipOptions returns what makes pip use the project's sources, or an error if nothing does.
func (s source) pipOptions() (string, error) {
	if s.Build != "" || namesIndex.MatchString(s.text(requirementsFile)) {
		return "", nil
	}
	p, _ := s.pyproject() // leftOut names an unreadable one
	var settings uvSettings
	if _, err := toml.Decode(s.text(uvFile), &settings); err != nil {
		return "", fmt.Errorf("%s cannot be read: %w", uvFile, err)
	}
	own, indexes := s.misdirected(p), p.indexes(&settings)
	private := slices.ContainsFunc(indexes, func(i packageIndex) bool { return !i.isPublic() })
	if len(own) == 0 && !private {
		return "", nil
	}
	if len(own) == 0 && len(indexes) == 1 && indexes[0].Default && !strings.Contains(indexes[0].URL, "@") { // a password would be logged
		return " --index-url " + words.Quote(indexes[0].URL), nil
	}
	advice := "give a --build that installs into .python with the project's own tool, or a requirements.txt with an --index-url"
	if len(p.Tool.UV.Sources)+len(p.Tool.UV.indexes())+len(settings.indexes()) > 0 {
		advice = "let uv install, with --build " + words.Quote(uvBuild)
	}
	return "", fmt.Errorf("the project has its own source for %.200s, and pip would take public packages of the same names instead; %s",
		cmp.Or(strings.Join(own, ", "), "packages"), advice)
}
