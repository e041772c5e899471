package build

import (
	"cmp"
	"errors"
	"fmt"
	"go/parser"
	"go/token"
	"io"
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/erwik/erwik/internal/lib/textfile"
	"github.com/erwik/erwik/services/runtime/bundle"
	"github.com/erwik/erwik/services/runtime/driver"
)

// The languages of sources.
const (
	golang     = "Go"
	rust       = "Rust"
	c          = "C"
	dockerfile = "Dockerfile"
	verbatim   = "" // nothing is compiled
)

// Plan says how a source becomes an artifact.
type Plan struct {
	Driver   string   `json:"driver"`
	Language string   `json:"language,omitempty"` // empty if nothing is compiled
	Dir      string   `json:"dir,omitempty"`      // within the source
	Files    []string `json:"files,omitempty"`    // in Dir, or in Main: the script, the module, or the files to compile
	// Tree lets a wasm guest read Dir.
	Tree bool `json:"tree,omitempty"`

	Main  string `json:"main,omitempty"`  // the Go package to compile, below Dir
	Build string `json:"build,omitempty"` // a shell command that runs in Dir, before any compiler
	Start string `json:"start,omitempty"` // a shell command, for a service that names none

	Release string `json:"release,omitempty"` // a shell command that runs once before a version serves
	Worker  bool   `json:"worker,omitempty"`  // Start is the line worker of a Procfile, and speaks no HTTP
}

// Works reports whether the plan runs any program.
func (p Plan) Works() bool { return p.Language != verbatim || p.Build != "" }

// Wishes are the settings that bear on a plan. All may be empty.
type Wishes struct {
	Driver, Build string
	Command       bool // the service says how it is started
	Volume        bool
	Calls         bool // the service must take calls, so the line worker of a Procfile does not start it
}

// Detection is a plan, with what to tell whoever deploys.
type Detection struct {
	Plan
	Found string // what the source is
	Hint  string // what else may work, if the plan fails
	// LeftOut has a line for each part of the source that says how to deploy it, and that the plan does not follow.
	LeftOut []string

	uses []string // the manifests that Build reads
}

// source is the folder of a bundle that is to be run.
type source struct {
	bundle.Outline
	Wishes
	dir string
}

// Detect chooses a plan for a folder of a bundle. It chooses the process driver only if that is wished.
func Detect(from io.Reader, dir string, wishes Wishes) (Detection, error) {
	outline, err := bundle.ReadOutline(from, dir, telling)
	if err != nil {
		return Detection{}, err
	}
	if len(outline.Names) == 0 {
		return Detection{}, fmt.Errorf("the source has no files in the folder %q", path.Clean(dir))
	}
	s := source{outline, wishes, dir}
	d, err := s.detect()
	d.Dir, d.Tree, d.Build = dir, d.Driver == driver.Wasm, cmp.Or(wishes.Build, d.Build)
	if d.Driver == driver.Wasm && d.Language != verbatim {
		d.Hint = "if it needs what WebAssembly lacks, such as SQLite, cgo or connections of its own, run it outside a sandbox: add --driver process"
	}
	if d.Build != "" && d.Driver == driver.Container {
		return d, errors.New("the Dockerfile builds a container, so it takes no --build; or add --driver process")
	}
	if wishes.Build != "" && wishes.Command { // the two say it all
		d.Language, d.Files, d.Main = verbatim, nil, ""
	}
	d.LeftOut = s.leftOut(d)
	return d, err
}

// telling reports whether detection reads a file.
func telling(name string) bool {
	return !strings.Contains(name, "/") &&
		(slices.Contains([]string{".go", ".js", ".py"}, strings.ToLower(path.Ext(name))) ||
			slices.Contains([]string{packageFile, requirementsFile, procfile, pyprojectFile, uvFile, pnpmLock, yarnLock, "go.mod", "config.toml"}, name) ||
			strings.HasPrefix(name, "next.config."))
}

func (s source) detect() (Detection, error) {
	if d, found, err := s.byFiles(); found || err != nil {
		d.Hint = s.alternative(d.Driver)
		return d, err
	}
	app, isApp, err := s.app()
	switch {
	case s.Driver == driver.Process && s.Command:
		return s.asItIs(app), nil
	case s.mainFolder() != "" && s.wishes(driver.Wasm, driver.Process):
		return s.goCommand(), nil
	case s.Build != "" && (s.Driver == driver.JS || s.Driver == driver.Wasm):
		file := map[string]string{driver.JS: "index.js", driver.Wasm: "main.wasm"}[s.Driver]
		return Detection{Plan: Plan{Driver: s.Driver, Files: []string{file}}, Found: "a build that makes " + file}, nil
	case s.Driver == driver.Static || s.Driver == "" && s.isSite(app):
		return s.site()
	case err != nil:
		return app, err
	case isApp && s.Driver != driver.Process:
		return app, fmt.Errorf("found %s, which runs only outside a sandbox, with the rights of the node's user: add --driver process", app.Found)
	case s.Driver == driver.Process:
		if s.buildsSite() {
			app.Hint = staticHint
		}
		return app, s.needStart(app)
	}
	return Detection{}, s.nothingToRun()
}

// byFiles must keep its rules, so that a deployed source keeps its driver.
func (s source) byFiles() (d Detection, found bool, err error) {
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
		plan := Plan{Driver: cmp.Or(s.Driver, rule.drivers[0]), Language: rule.language, Files: s.matching(rule.pattern)}
		switch {
		case len(plan.Files) == 0 || !slices.Contains(rule.drivers, plan.Driver):
		case plan.Language == golang && s.mainFolder() != "" && !slices.ContainsFunc(plan.Files, s.mayBeMain):
			return s.goCommand(), true, nil
		case plan.Driver == driver.JS && !s.isFunction(plan.Files):
		case plan.Language == verbatim && len(plan.Files) > 1:
			return d, true, fmt.Errorf("the source has both %s and %s; deploy one file", plan.Files[0], plan.Files[1])
		default:
			return Detection{Plan: plan, Found: cmp.Or(plan.Language, plan.Files[0])}, true, nil
		}
	}
	return d, false, nil
}

// wishes reports whether one of some drivers may be chosen.
func (s source) wishes(drivers ...string) bool {
	return s.Driver == "" || slices.Contains(drivers, s.Driver)
}

func (s source) has(name string) bool { return slices.Contains(s.Names, name) }

// firstOf returns the first of some files that the folder has, or "".
func (s source) firstOf(names ...string) string {
	if at := slices.IndexFunc(names, s.has); at >= 0 {
		return names[at]
	}
	return ""
}

// text returns that of a file without its byte order mark and carriage returns, or "".
func (s source) text(name string) string {
	text := textfile.Unchecked([]byte(s.Texts[name])) // the program's own tools judge its encoding
	return strings.NewReplacer("\r\n", "\n", "\r", "\n").Replace(string(text))
}

// matching returns the visible files that match a pattern in lower case.
func (s source) matching(pattern string) []string {
	return slices.DeleteFunc(slices.Clone(s.Names), func(name string) bool {
		match, _ := path.Match(pattern, strings.ToLower(name))
		return !match || strings.HasPrefix(name, ".")
	})
}

// definesHandle errs on the side of a match: the trial then fails, and its hint names the other driver.
var definesHandle = regexp.MustCompile(`\bfunction\W*handle\b|\bhandle\b["'\]]*\s*[=:(,}]`)

// exportsHandler matches a module whose default export is a function, or has fetch.
var exportsHandler = regexp.MustCompile(`\bexport\s+default\s+(async\b|function\b|\(|\{\s*(async\s+)?fetch\b)|\bas\s+default\b`)

// isFunction reports whether scripts are for the js driver, rather than parts of an app or a site.
func (s source) isFunction(scripts []string) bool {
	if s.Driver == driver.JS {
		return s.Build == "" || len(scripts) == 1
	}
	if !s.has(packageFile) && !s.has(indexPage) && !s.has(procfile) && !s.has(requirementsFile) {
		return true
	}
	text, known := s.Texts[scripts[0]]
	manifest, _ := s.packageJSON()
	if strings.HasSuffix(scripts[0], ".config.js") && manifest.Scripts.Build != "" { // it exports a function to a tool
		return false
	}
	return len(scripts) == 1 && (!known || definesHandle.MatchString(text) || exportsHandler.MatchString(text))
}

func (s source) mayBeMain(name string) bool {
	text, known := s.Texts[name]
	file, err := parser.ParseFile(token.NewFileSet(), name, text, parser.PackageClauseOnly)
	return !known || err != nil || file.Name.Name == "main"
}

// commands returns the folders cmd/NAME that have Go files, or else cmd itself, beside a package.
func (s source) commands() (folders []string) {
	for _, name := range s.Names {
		if match, _ := path.Match("cmd/*/*.go", name); match {
			folders = append(folders, path.Dir(name))
		}
	}
	if folders == nil && len(s.matching("*.go")) > 0 && len(s.matching("cmd/*.go")) > 0 {
		return []string{"cmd"}
	}
	slices.Sort(folders)
	return slices.Compact(folders)
}

// mainFolder returns the only one of the commands, or "".
func (s source) mainFolder() string {
	if folders := s.commands(); len(folders) == 1 {
		return folders[0]
	}
	return ""
}

func (s source) goCommand() Detection {
	plan := Plan{Driver: cmp.Or(s.Driver, driver.Wasm), Language: golang, Main: s.mainFolder()}
	for _, name := range s.Names {
		if path.Dir(name) == plan.Main && path.Ext(name) == ".go" {
			plan.Files = append(plan.Files, path.Base(name))
		}
	}
	return Detection{Plan: plan, Found: "Go, in " + plan.Main}
}

const staticHint = "to serve it as a static site, add --driver static"

// needsSystem matches the modules of Go that cannot work in WebAssembly: databases and their clients.
var needsSystem = regexp.MustCompile(`sqlite|bolt|badger|pebble|jackc/pgx|lib/pq|mysql|redis|mongo`)

// alternative says how else a source may run than with the driver that its files suggest.
func (s source) alternative(chosen string) string {
	app, isApp, _ := s.app()
	switch {
	case s.Driver != "":
	case chosen == driver.Container && s.mainFolder() != "" && (s.Volume || needsSystem.MatchString(s.text("go.mod"))):
		return fmt.Sprintf("to compile %s instead of building the Dockerfile, and run it outside a sandbox, add --driver process", s.mainFolder())
	case chosen == driver.Container && s.mainFolder() != "":
		return fmt.Sprintf("to compile %s instead of building the Dockerfile, add --driver wasm", s.mainFolder())
	case chosen != driver.Wasm && s.isSite(app):
		return staticHint
	case chosen != driver.Wasm && isApp:
		return fmt.Sprintf("to run it as %s, outside a sandbox, add --driver process", app.Found)
	}
	return ""
}

func (s source) nothingToRun() error {
	if _, err := s.pyproject(); err != nil {
		return err
	}
	if folders := s.commands(); len(folders) > 1 {
		return fmt.Errorf("found several Go programs: %.500s; name the folder of one, as in URL#HEAD:%s",
			strings.Join(folders, ", "), path.Join(s.dir, folders[0]))
	}
	return fmt.Errorf("found nothing to run in the folder %q of the source: the wasm driver takes *.go, *.c, "+
		"Cargo.toml or *.wasm, js takes *.js, static an index.html, container a Dockerfile, and process any --command", path.Clean(s.dir))
}
