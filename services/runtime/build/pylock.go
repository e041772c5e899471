package build

import (
	"cmp"
	"fmt"
	"io"
	"maps"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/BurntSushi/toml"

	"github.com/erwik/erwik/internal/lib/words"
)

// This file gives pip the versions in the lock file of uv, Poetry or PDM, as constraints. The builder reads that file,
// not the detection, so that a build command stays right for later commits.

const (
	// pythonLocks are the lock files. The first one that a source has counts.
	pythonLocks = "uv.lock poetry.lock pdm.lock"
	maxLockFile = 16 << 20 // bytes
	// constraintsVariable tells a build command the file with the constraints.
	constraintsVariable = "LOCKED_VERSIONS"
	constraintsOption   = ` -c "${` + constraintsVariable + `:-/dev/null}"`
)

// provideConstraints returns the variables for a command that asks for the locked versions.
func (b *Build) provideConstraints() (env []string, err error) {
	if !strings.Contains(b.Build, constraintsVariable) {
		return nil, nil
	}
	file := filepath.Join(b.Work, "constraints.txt")
	constraints, err := b.lockedVersions()
	if err != nil {
		return nil, err
	}
	text := strings.Join(constraints, "\n")
	return []string{constraintsVariable + "=" + file}, os.WriteFile(file, []byte(text), 0o600)
}

// lockedVersions returns constraints for pip. Only a build command of the user's own may leave versions open.
func (b *Build) lockedVersions() ([]string, error) {
	for lock := range strings.FieldsSeq(pythonLocks) {
		name := path.Join(b.Dir, lock)
		if _, err := b.root.Lstat(name); err != nil {
			continue
		}
		packages, err := b.readLock(name)
		if err != nil {
			return nil, fmt.Errorf("%s cannot be read: %.300s", lock, err)
		}
		constraints, open := constraintsOf(packages)
		fmt.Fprintf(b.Log, "%s pins %s\n", lock, words.Count(len(constraints), "version"))
		if len(open) == 0 {
			return constraints, nil
		}
		unpinned := fmt.Errorf("pip cannot follow %s for %.300s", lock, strings.Join(open, ", "))
		if strings.Contains(b.Build, constraintsOption) {
			return nil, unpinned
		}
		fmt.Fprintf(b.Log, "warning: %v\n", unpinned)
		return constraints, nil
	}
	return nil, nil
}

func (b *Build) readLock(name string) ([]lockedPackage, error) {
	file, err := b.root.Open(name)
	if err != nil {
		return nil, err
	}
	defer file.Close()
	text, err := io.ReadAll(io.LimitReader(file, maxLockFile+1))
	if err != nil {
		return nil, err
	}
	if len(text) > maxLockFile {
		return nil, fmt.Errorf("it exceeds %d MiB", maxLockFile>>20)
	}
	return parseLock(string(text))
}

func parseLock(text string) ([]lockedPackage, error) {
	var lock struct{ Package []lockedPackage }
	_, err := toml.Decode(text, &lock)
	return lock.Package, err
}

// lockedPackage has the fields of all three tools.
type lockedPackage struct {
	Name, Version string
	Source        struct {
		Git, URL, Path, Directory, Editable, Virtual string // uv
		Type                                         string // Poetry, for which an index is "legacy"
	}
	Git, URL, Path string // PDM

	UVMarkers    []string     `toml:"resolution-markers"`
	PoetryMarker poetryMarker `toml:"markers"`
	PDMMarker    string       `toml:"marker"`
}

// poetryMarker is the condition under which Poetry installs a package for the group main.
type poetryMarker string

// UnmarshalTOML takes a marker, or a table with one for each group.
func (m *poetryMarker) UnmarshalTOML(value any) error {
	if groups, isTable := value.(map[string]any); isTable {
		value = groups["main"]
	}
	text, _ := value.(string)
	*m = poetryMarker(text)
	return nil
}

// isLocated reports whether a path or the URL of a file settles the version.
func (p lockedPackage) isLocated() bool {
	s := p.Source
	return s.Type != "legacy" && !p.isFromGit() && cmp.Or(s.URL, s.Path, s.Directory, s.Editable, s.Virtual, p.URL, p.Path) != ""
}

func (p lockedPackage) isFromGit() bool {
	return p.Source.Type == "git" || p.Source.Git != "" || p.Git != ""
}

// These keep a lock file from writing options of pip.
var (
	validPin    = regexp.MustCompile(`^[A-Za-z0-9][\w.-]*==\d[\w.!+-]*$`)
	validMarker = regexp.MustCompile(`^[\w .*'"()<>=!~]+$`)
)

// constraint returns a line for pip. With several versions of the package, it needs the marker that chooses this one.
func (p lockedPackage) constraint(isOneOfSeveral bool) (line string, ok bool) {
	line = p.Name + "==" + p.Version
	if p.isFromGit() || !validPin.MatchString(line) {
		return "", false
	}
	if !isOneOfSeveral {
		return line, true
	}
	marker := cmp.Or(strings.Join(p.UVMarkers, " or "), string(p.PoetryMarker), p.PDMMarker)
	return line + "; " + marker, validMarker.MatchString(marker) && !strings.Contains(marker, "extra")
}

// constraintsOf returns the lines for pip, and the names of the packages whose versions they leave open.
func constraintsOf(packages []lockedPackage) (constraints, open []string) {
	byName := make(map[string][]lockedPackage)
	for _, p := range packages {
		if !p.isLocated() {
			byName[p.Name] = append(byName[p.Name], p)
		}
	}
	for _, name := range slices.Sorted(maps.Keys(byName)) {
		entries := byName[name]
		several := slices.ContainsFunc(entries, func(p lockedPackage) bool { return p.Version != entries[0].Version })
		for _, p := range entries {
			if line, ok := p.constraint(several); ok {
				constraints = append(constraints, line)
			} else {
				open = append(open, name)
			}
		}
	}
	return slices.Compact(constraints), slices.Compact(open) // PDM repeats a package for its extras
}
