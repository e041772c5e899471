package build

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/BurntSushi/toml"

	"github.com/erwik/erwik/internal/lib/words"
)

// pyproject is what a build needs of pyproject.toml, as PEP 621 and Poetry write it.
type pyproject struct {
	Project struct {
		Dependencies, Dynamic []string
		Scripts               map[string]string
	}
	Tool struct {
		Poetry struct {
			Dependencies map[string]poetryConstraint
			Scripts      map[string]toml.Primitive
			Source       []packageIndex
		}
		UV  uvSettings
		PDM struct{ Source []packageIndex }
		Rye struct{ Sources []packageIndex }
	}
	inSrc bool // its packages can be imported only once it is installed
}

// pyproject returns the zero value if the file is missing or invalid.
func (s source) pyproject() (p pyproject, err error) {
	if _, err := toml.Decode(s.text(pyprojectFile), &p); err != nil {
		return pyproject{}, fmt.Errorf("%s cannot be read: %w", pyprojectFile, err)
	}
	p.inSrc = s.has(pyprojectFile) && len(s.matching("src/*/__init__.py")) > 0
	return p, nil
}

func (p pyproject) scripts() []string {
	return slices.AppendSeq(slices.Collect(maps.Keys(p.Project.Scripts)), maps.Keys(p.Tool.Poetry.Scripts))
}

// command returns the only one that the project installs, or "".
func (p pyproject) command() string {
	if scripts := p.scripts(); len(scripts) == 1 {
		return words.Quote(scripts[0])
	}
	return ""
}

// install returns the build command, or "". Most apps are no package that pip could build, so they only get their
// dependencies.
func (p pyproject) install(pip string, hasScript bool) string {
	isPackage := slices.Contains(p.Project.Dynamic, "dependencies") || !hasScript && (p.inSrc || len(p.scripts()) > 0)
	requirements := slices.Clone(p.Project.Dependencies)
	for _, name := range slices.Sorted(maps.Keys(p.Tool.Poetry.Dependencies)) {
		if c := p.Tool.Poetry.Dependencies[name]; name != "python" && !c.optional {
			requirements = append(requirements, name+c.specifier)
			isPackage = isPackage || !c.understood
		}
	}
	if isPackage {
		return pip + " ."
	}
	if len(requirements) == 0 {
		return ""
	}
	command := pip + " --"
	for _, requirement := range requirements {
		command += " " + words.Quote(strings.Join(strings.Fields(requirement), " "))
	}
	return command
}

// poetryConstraint is a dependency of Poetry. Only Poetry's own backend can install one that is not understood.
type poetryConstraint struct {
	specifier            string // what follows the name, for pip
	understood, optional bool
	located, indexed     bool // it has a path or URL; it names an index other than PyPI
}

// UnmarshalTOML takes a version, or a table with a version and extras.
func (c *poetryConstraint) UnmarshalTOML(value any) error {
	c.noteSource(value)
	table, isTable := value.(map[string]any)
	if !isTable {
		table = map[string]any{"version": value}
	}
	version, _ := table["version"].(string)
	c.specifier, c.understood = pipSpecifier(version)
	c.optional = table["optional"] == true
	if extras, _ := table["extras"].([]any); len(extras) > 0 {
		c.specifier = strings.ReplaceAll(fmt.Sprint(extras), " ", ",") + c.specifier
	}
	for key := range table {
		c.understood = c.understood && slices.Contains([]string{"version", "extras", "optional"}, key)
	}
	return nil
}

// noteSource takes a constraint, or a list of alternatives.
func (c *poetryConstraint) noteSource(value any) {
	switch value := value.(type) {
	case []any:
		for _, alternative := range value {
			c.noteSource(alternative)
		}
	case []map[string]any:
		for _, alternative := range value {
			c.noteSource(alternative)
		}
	case map[string]any:
		index, _ := value["source"].(string)
		c.indexed = c.indexed || index != "" && !strings.EqualFold(index, "pypi")
		c.located = c.located || value["path"] != nil || value["file"] != nil || value["git"] != nil || value["url"] != nil
	}
}

var poetryRange = regexp.MustCompile(`^([~^]?)(\d{1,9}(?:\.\d{1,9})*)([\w.*]*)$`)

// pipSpecifier translates a version constraint of Poetry.
func pipSpecifier(version string) (specifier string, ok bool) {
	match := poetryRange.FindStringSubmatch(version)
	switch {
	case version == "*":
		return "", true
	case match == nil:
		return version, version != "" && !strings.ContainsAny(version, "|^")
	case match[1] == "":
		return "==" + version, true
	}
	parts := strings.Split(match[2], ".")
	fixed := min(1, len(parts)-1) // the last part that may not change
	if match[1] == "^" {
		for fixed = 0; parts[fixed] == "0" && fixed < len(parts)-1; {
			fixed++
		}
	}
	number, _ := strconv.Atoi(parts[fixed])
	parts[fixed] = strconv.Itoa(number + 1)
	return fmt.Sprintf(">=%s,<%s", version[1:], strings.Join(parts[:fixed+1], ".")), true
}
