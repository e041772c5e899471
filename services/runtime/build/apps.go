package build

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/erwik/erwik/internal/lib/words"
	"github.com/erwik/erwik/services/runtime/driver"
)

// The files that tell what an app is.
const (
	packageFile      = "package.json"
	requirementsFile = "requirements.txt"
	pyprojectFile    = "pyproject.toml"
	procfile         = "Procfile"
	indexPage        = "index.html"
)

// app describes a source as a program for the process driver. Its Start is empty if the source does not tell.
func (s source) app() (d Detection, found bool, err error) {
	d.Driver = driver.Process
	var kinds, builds []string
	for _, detect := range []func() (Detection, error){s.procfile, s.python, s.node, s.django} {
		part, failure := detect()
		if err = cmp.Or(err, failure); part.Found != "" && !slices.Contains(kinds, part.Found) {
			kinds = append(kinds, part.Found)
		}
		if part.Build != "" {
			builds = append(builds, part.Build)
		}
		if d.Start == "" {
			d.Start, d.Release, d.Worker = part.Start, cmp.Or(d.Release, part.Release), part.Worker
		}
		d.Hint = cmp.Or(d.Hint, part.Hint)
		d.uses = append(d.uses, part.uses...)
	}
	d.Found, d.Build = strings.Join(kinds, " and "), strings.Join(builds, " && ")
	return d, d.Found != "", err
}

func (s source) procfile() (d Detection, err error) {
	d.Start, d.Release = s.procfileLine("web"), s.procfileLine("release")
	// The line worker: counts neither beside web:, nor for a service that takes calls.
	if worker := s.procfileLine("worker"); d.Start == "" && worker != "" && !s.Calls {
		d.Start, d.Worker = worker, true
	}
	if d.Start != "" {
		d.Found = "a Procfile"
	}
	return d, nil
}

// procfileLine returns the last command of a kind, or "".
func (s source) procfileLine(wanted string) (found string) {
	for line := range strings.Lines(s.text(procfile)) {
		if kind, command, _ := strings.Cut(line, ":"); strings.TrimSpace(kind) == wanted {
			found = strings.TrimSpace(command)
		}
	}
	return found
}

// asItIs is the plan for a source with a command. Nothing is built unless that is wished.
func (s source) asItIs(app Detection) Detection {
	d := Detection{Plan: Plan{Driver: driver.Process}, Found: "files for --command"}
	if app.Build != "" && s.Build == "" {
		d.Hint = "with --command, nothing is installed unless you add --build " + words.Quote(app.Build)
	}
	return d
}

// needStart refuses an app that does not say how it is started.
func (s source) needStart(app Detection) error {
	switch _, unreadable := s.pyproject(); {
	case app.Start != "":
		return nil
	case unreadable != nil:
		return unreadable
	case s.procfileLine("worker") != "":
		return errors.New("the Procfile has no line web:, and this service takes calls; to run its line worker: instead, add --protocol none")
	case s.has(procfile):
		return errors.New("the Procfile has no line web: or worker:; add one, or --command COMMAND")
	case app.Build != "" && s.Build == "":
		return fmt.Errorf("found %s, but not how to start it: write a Procfile with the line web: COMMAND, or add --command COMMAND --build %s",
			app.Found, words.Quote(app.Build))
	}
	return errors.New("the source has nothing to compile; to say how it starts, add --command COMMAND")
}
