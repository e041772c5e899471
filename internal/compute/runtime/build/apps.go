package build

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"path"
	"strings"

	"github.com/erwik/erwik/internal/compute/runtime/driver"
	"github.com/erwik/erwik/internal/lib/words"
)

// The files that tell what an app is.
const (
	packageFile      = "package.json"
	requirementsFile = "requirements.txt"
	procfile         = "Procfile"
	indexPage        = "index.html"
)

// app describes a source as a program for the process driver. Its Start is empty if the source does not tell.
func (s source) app() (d Detection, found bool, err error) {
	d.Driver = driver.Process
	var kinds, builds []string
	for _, detect := range []func() (Detection, error){s.procfile, s.python, s.node} {
		part, failure := detect()
		if err = cmp.Or(err, failure); part.Found != "" {
			kinds = append(kinds, part.Found)
		}
		if part.Build != "" {
			builds = append(builds, part.Build)
		}
		d.Start = cmp.Or(d.Start, part.Start)
	}
	d.Found, d.Build = strings.Join(kinds, " and "), strings.Join(builds, " && ")
	return d, d.Found != "", err
}

func (s source) procfile() (d Detection, err error) {
	for line := range strings.Lines(strings.TrimPrefix(s.Texts[procfile], "\ufeff")) {
		if kind, command, _ := strings.Cut(line, ":"); strings.TrimSpace(kind) == "web" {
			d.Found, d.Start = "a Procfile", strings.TrimSpace(command)
		}
	}
	return d, nil
}

func (s source) python() (d Detection, err error) {
	for _, name := range []string{"app.py", "wsgi.py", "main.py", "server.py"} {
		if !s.has(name) {
			continue
		}
		d.Found, d.Start = "a Python app", "python3 "+name
		if strings.Contains(s.Texts[name], "Flask(") {
			d.Start = "python3 -m flask --app " + name + " run --host 127.0.0.1 --port $PORT"
		}
		break
	}
	if s.has(requirementsFile) {
		d.Found = "a Python app"
		d.Build = "python3 -m pip install --target " + driver.PythonPackages + " -r " + requirementsFile
	}
	return d, nil
}

func (s source) node() (d Detection, err error) {
	if !s.has(packageFile) {
		return d, nil
	}
	d.Found = "a Node.js app"
	var manifest struct {
		Main    string
		Scripts struct{ Prestart, Start, Build string }
	}
	if err := json.Unmarshal([]byte(strings.TrimPrefix(s.Texts[packageFile], "\ufeff")), &manifest); err != nil {
		return d, fmt.Errorf("read %s: %w", packageFile, err)
	}
	if d.Build = "npm install"; s.has("package-lock.json") || s.has("npm-shrinkwrap.json") {
		d.Build = "npm ci"
	}
	if manifest.Scripts.Build != "" {
		d.Build += " && npm run build"
	}
	// npm itself would stay in memory, and pass on a second SIGTERM.
	if d.Start = manifest.Scripts.Start; d.Start != "" && manifest.Scripts.Prestart != "" {
		d.Start = "(" + manifest.Scripts.Prestart + ") && " + d.Start
	}
	scripts := []string{"server.js"}
	if !s.has(indexPage) || s.Driver == driver.Process { // otherwise they may be for the browser
		scripts = append(scripts, path.Clean(manifest.Main), "index.js", "app.js")
	}
	for _, name := range scripts {
		if d.Start == "" && s.has(name) {
			d.Start = "node " + words.Quote(name)
		}
	}
	return d, nil
}

// asItIs is the plan for a source with a command. As in release f1db717, nothing is built unless that is wished.
func (s source) asItIs(app Detection) Detection {
	d := Detection{Plan: Plan{Driver: driver.Process}, Found: "files for --command"}
	if app.Build != "" && s.Build == "" {
		d.Hint = "with --command, nothing is installed unless you add --build " + words.Quote(app.Build)
	}
	return d
}

// needStart refuses an app that does not say how it is started.
func (s source) needStart(app Detection) error {
	switch {
	case app.Start != "":
		return nil
	case app.Build != "" && s.Build == "":
		return fmt.Errorf("found %s, but not how to start it: add --command COMMAND --build %s, or a Procfile with the line web: COMMAND",
			app.Found, words.Quote(app.Build))
	}
	return errors.New("the source has nothing to compile; say how to start it with --command")
}

func (s source) site() (Detection, error) {
	d := Detection{Plan: Plan{Driver: driver.Static}, Found: "a static site"}
	if node, err := s.node(); err == nil && strings.HasSuffix(node.Build, "run build") {
		d.Build = node.Build
	}
	if cmp.Or(s.Build, d.Build) == "" && !s.has(indexPage) {
		return d, fmt.Errorf("a static site needs %s in the folder %q, or a --build that makes it", indexPage, path.Clean(s.dir))
	}
	return d, nil
}
