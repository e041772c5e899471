package build

import (
	"fmt"
	"slices"
	"strings"

	"github.com/erwik/erwik/internal/lib/words"
	"github.com/erwik/erwik/services/runtime/driver"
)

// This file names what a source says about its deployment, and a plan does not follow.

// maxProcfileLines bounds the lines of a Procfile that are named.
const maxProcfileLines = 20

const (
	// installManifests say what to install.
	installManifests = "package.json package-lock.json npm-shrinkwrap.json pnpm-lock.yaml yarn.lock bun.lock bun.lockb deno.json " +
		"requirements.txt pyproject.toml setup.py Pipfile Pipfile.lock poetry.lock uv.lock pdm.lock environment.yml " +
		"Gemfile composer.json pom.xml build.gradle Aptfile"
	// versionManifests choose the release of a language.
	versionManifests = ".nvmrc .node-version .python-version .tool-versions runtime.txt"
	// platformManifests configure other ways to host.
	platformManifests = "Dockerfile docker-compose.yml docker-compose.yaml compose.yml compose.yaml " +
		"app.json heroku.yml fly.toml render.yaml netlify.toml vercel.json .env.example .env.sample"
)

func (s source) leftOut(d Detection) (lines []string) {
	name := func(manifests, why string) {
		unused := slices.DeleteFunc(strings.Fields(manifests), func(name string) bool {
			return !s.has(name) || slices.Contains(d.uses, name) || slices.Contains(d.Files, name)
		})
		if len(unused) > 0 {
			lines = append(lines, strings.Join(unused, ", ")+": "+why)
		}
	}
	name(platformManifests, "give its settings as flags")
	lines = append(lines, s.unusedProcfileLines(d.Plan)...)
	if d.Driver == driver.Container { // its Dockerfile may use all the rest
		return lines
	}
	if s.Build == "" {
		name(installManifests, "nothing is installed from there")
	}
	if _, err := s.pyproject(); err != nil {
		lines = append(lines, err.Error())
	}
	name(versionManifests, "the host's release of the language counts")
	manifest, _ := s.packageJSON()
	if wanted := versionIn(manifest.Engines, "node"); wanted != "" && d.Build != "" {
		lines = append(lines, fmt.Sprintf("engines in %s, which wants Node.js %.50s: the host's release counts", packageFile, wanted))
	}
	script := s.pythonScript()
	block := slices.DeleteFunc(mainBlock(s.text(script)), flaskRun.MatchString)
	if d.Start == flaskCommand(script) && len(block) > 0 {
		lines = append(lines, fmt.Sprintf("the block for __main__ in %s: flask run skips it", script))
	}
	if d.Driver == driver.Static && d.Build == "" && s.has("_config.yml") {
		lines = append(lines, "_config.yml: beside index.html, Jekyll runs only with --build "+words.Quote("jekyll build"))
	}
	return lines
}

func (s source) unusedProcfileLines(p Plan) (lines []string) {
	commands := map[string]string{"web": p.Start, "release": p.Release}
	if p.Worker {
		commands["worker"] = p.Start
	}
	for line := range strings.Lines(s.text(procfile)) {
		line = strings.TrimSpace(line)
		kind, command, _ := strings.Cut(line, ":")
		used, known := commands[strings.TrimSpace(kind)]
		why := "another command starts the program"
		if !known {
			why = "only release and one program run; others can be sidecars"
		}
		switch {
		case line == "" || line[0] == '#' || known && used == strings.TrimSpace(command):
		case len(lines) == maxProcfileLines:
			return append(lines, "further lines of the Procfile")
		default:
			lines = append(lines, fmt.Sprintf("the line %.200q of the Procfile: %s", line, why))
		}
	}
	return lines
}
