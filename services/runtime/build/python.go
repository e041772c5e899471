package build

import (
	"fmt"
	"regexp"
	"strings"

	"github.com/erwik/erwik/services/runtime/driver"
)

const pipInstall = "python3 -m pip install --target " + driver.PythonPackages

// runFlaskScript runs a script as python does, but overrides the address and the debugger that it gives to Flask.
const runFlaskScript = `python3 -c 'import flask, os, runpy; run = flask.Flask.run; ` +
	`flask.Flask.run = lambda app, *_, **__: run(app, "127.0.0.1", int(os.environ["PORT"]), False); ` +
	`runpy.run_path("%s", run_name="__main__")'`

var (
	mainGuard = regexp.MustCompile(`(?m)^if\s*\(?\s*__name__\s*==\s*["']__main__["']\s*\)?\s*:`)
	flaskRun  = regexp.MustCompile(`^app\w*\.run\(`)
	fastAPI   = regexp.MustCompile(`(?m)^(\w+)[^=\n]*=\s*(fastapi\.)?FastAPI\(`)
)

func (s source) python() (d Detection, err error) {
	script := s.pythonScript()
	if script != "" {
		d.Start = s.pythonStart(script)
	}
	options, misdirected := s.pipOptions()
	pip := pipInstall + options
	if s.has(requirementsFile) {
		d.Build, d.uses = pip+" -r "+requirementsFile, []string{requirementsFile}
	} else if project, _ := s.pyproject(); script != "" || !s.has(packageFile) || project.command() != "" {
		d.Build = project.install(pip, script != "")
		if d.Start == "" && !s.has(packageFile) {
			d.Start = project.command()
		}
		if d.Build != "" {
			d.uses = []string{pyprojectFile}
		}
		if lock := s.firstOf(strings.Fields(pythonLocks)...); lock != "" && d.Build != "" {
			d.Build = project.install(pip+constraintsOption, script != "")
			d.Hint = "if the versions in " + lock + " cannot be installed, update that file, or give your own --build"
			d.uses = append(d.uses, lock)
		}
	}
	if d.Start != "" || d.Build != "" {
		d.Found = "a Python app"
	}
	if d.Build != "" && misdirected != nil {
		d.Build = "" // no hint may suggest it either
		return d, misdirected
	}
	return d, nil
}

// django is for a project that does not say how it is hosted. It gets Django's own server, as Flask apps get Flask's.
func (s source) django() (d Detection, err error) {
	if strings.Contains(s.text("manage.py"), "DJANGO_SETTINGS_MODULE") && (!s.has(indexPage) || s.Driver == driver.Process) {
		d.Found = "a Python app"
		d.Release = "python3 manage.py migrate --noinput"
		d.Start = "python3 manage.py runserver --noreload 127.0.0.1:$PORT"
	}
	return d, nil
}

func (s source) pythonScript() string { return s.firstOf("app.py", "wsgi.py", "main.py", "server.py") }

func (s source) pythonStart(script string) string {
	text := s.text(script)
	switch api := fastAPI.FindStringSubmatch(text); {
	case strings.Contains(text, "Flask(") && preparesAndRuns(mainBlock(text)):
		return fmt.Sprintf(runFlaskScript, script)
	case strings.Contains(text, "Flask("):
		return flaskCommand(script)
	case api != nil && !strings.Contains(text, "run("):
		return fmt.Sprintf("python3 -m uvicorn %s:%s --host 127.0.0.1 --port $PORT", strings.TrimSuffix(script, ".py"), api[1])
	}
	return "python3 " + script
}

func flaskCommand(script string) string {
	return "python3 -m flask --app " + script + " run --host 127.0.0.1 --port $PORT"
}

// mainBlock returns the statements under the guard for __main__, each with the lines that belong to it.
func mainBlock(text string) (statements []string) {
	at := mainGuard.FindStringIndex(text)
	if at == nil {
		return nil
	}
	var outermost int
	for line := range strings.Lines(text[at[1]:]) {
		code := strings.TrimSpace(line)
		indent := strings.Index(line, code)
		switch {
		case code == "" || code[0] == '#':
		case statements == nil:
			statements, outermost = []string{code}, indent
		case indent < outermost:
			return statements
		case indent > outermost || code[0] == ')':
			statements[len(statements)-1] += "\n" + code
		default:
			statements = append(statements, code)
		}
	}
	return statements
}

// preparesAndRuns reports whether a main block does something, such as making tables, and then starts Flask. One that
// drops tables is meant for development.
func preparesAndRuns(block []string) bool {
	drops := strings.Contains(strings.ToLower(strings.Join(block, "\n")), "drop")
	return len(block) > 1 && flaskRun.MatchString(block[len(block)-1]) && !drops
}
