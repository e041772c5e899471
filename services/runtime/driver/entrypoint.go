package driver

import (
	"context"
	"errors"
	"fmt"
	"os/exec"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/erwik/erwik/services/runtime/engine"
)

// An ENTRYPOINT is either the program itself, which a shell command must replace, or a wrapper that prepares something
// and then runs its arguments, as tini and most docker-entrypoint.sh do. This file asks the image which one it has.

const (
	shell = "/bin/sh"
	// wrapperTime is how long an entrypoint has to run a command.
	wrapperTime = 5 * time.Second
	// wrapperStatus is the status with which wrapperTest ends for a wrapper.
	wrapperStatus = 86
	// wrapperTest takes an entrypoint as its arguments, and hands it a command. A script that passes its arguments on
	// counts without being run, because it may first wait for a database.
	wrapperTest = `for word; do
  file=$(command -v -- "$word") || file=$word
  [ -f "$file" ] && read -r first <"$file" || continue
  case "$first $file" in '#!'* | *.sh | *.py) ;; *) continue ;; esac
  while read -r line || [ -n "$line" ]; do
    case $line in *'$@'* | *'${@'* | *'$*'* | *os.exec*) exit 86 ;; esac
  done <"$file"
done
exec "$@" /bin/sh -c 'exit 86' 2>&1`
	// listenerTest prints the TCP sockets that listen in a container. It needs no program but the shell.
	listenerTest = `for table in /proc/net/tcp*; do
  while read -r _ address _ state _; do
    case $state in 0A) echo "$address" ;; esac
  done <"$table"
done`
	// notFoundStatus is that of docker run for an image that lacks the program.
	notFoundStatus = 127
)

// rejection matches the complaint of a program about the arguments that wrapperTest gives it.
var rejection = regexp.MustCompile(`(?im)(invalid|illegal|unknown|unrecogni[sz]ed|unexpected|no such|bad) ` +
	`(option|argument|command|flag|shorthand).*(/bin/sh|[-' ]c(['"\s]|$))|not defined: -c$|exit 86\W+no such file`)

// role is what an entrypoint has shown itself to be.
type role int

const (
	unknownRole role = iota // it stays, because it may be a wrapper that drops privileges
	wrapperRole
	programRole
)

// invocation returns the end of the arguments of docker run that starts command in image. A command that is a list of
// words goes to the entrypoint, as with Docker. An entrypoint of unknown role adds to the caveat of g.
func (l layer) invocation(ctx context.Context, p *Program, g *Guest, image engine.Image, command []string) ([]string, error) {
	asArguments := append([]string{"--", image.Name}, command...)
	isShellCommand := len(command) == 3 && command[0] == shell && command[1] == "-c"
	if !isShellCommand || len(image.Config.Entrypoint) == 0 {
		return asArguments, nil
	}
	found, err := l.findRole(ctx, p, image)
	if err != nil {
		return nil, err
	}
	if found == unknownRole {
		doubt := "the image's ENTRYPOINT " + image.Config.Entrypoint[0] + " may not run the command; to do without it, build the image with ENTRYPOINT []"
		fmt.Fprintln(p.Log, "erwik: note:", doubt)
		g.caveat = strings.TrimPrefix(g.caveat+"; "+doubt, "; ")
	}
	if found != programRole {
		fmt.Fprintf(p.Log, "erwik: the image's ENTRYPOINT %s gets the command, as the arguments /bin/sh -c COMMAND\n", image.Config.Entrypoint[0])
		return asArguments, nil
	}
	fmt.Fprintf(p.Log, "erwik: the command replaces the image's ENTRYPOINT %s\n", image.Config.Entrypoint[0])
	return append([]string{"--entrypoint=" + shell, "--", image.Name}, command[1:]...), nil
}

// findRole runs wrapperTest in a container of image that has neither a network nor the volume.
func (l layer) findRole(ctx context.Context, p *Program, image engine.Image) (role, error) {
	entrypoint := image.Config.Entrypoint
	passesArguments := func(word string) bool { return strings.Contains(word, "$@") }
	if entrypoint[len(entrypoint)-1] == "--" || slices.ContainsFunc(entrypoint, passesArguments) {
		return wrapperRole, nil
	}
	name := l.claim.Name + "-entrypoint"
	defer engine.Remove(context.WithoutCancel(ctx), name)
	test := []string{engine.TrialFlag, "--network=none", "--entrypoint=" + shell, "--", image.Name, "-c", wrapperTest, shell}
	_, err := engine.Do(ctx, slices.Concat(l.runFlags(p, name), test, entrypoint)...)
	if exit, ok := errors.AsType[*exec.ExitError](err); ok && exit.ExitCode() == notFoundStatus {
		return wrapperRole, nil // without a shell, nothing can replace the entrypoint
	} else if err != nil {
		return unknownRole, err
	}
	c, err := engine.Await(ctx, name, wrapperTime)
	if err != nil {
		return unknownRole, err
	}
	if c.HasExited() {
		output, err := engine.Do(ctx, "logs", "--tail=200", name)
		return roleAfterExit(c.State.ExitCode, output), err
	}
	if listeners, _ := engine.Do(ctx, "exec", name, shell, "-c", listenerTest); listeners != "" { // a failure proves nothing
		return programRole, nil
	}
	return unknownRole, nil
}

// roleAfterExit judges the status and output of wrapperTest. A mere failure may be for lack of the volume or a sidecar.
func roleAfterExit(status int, output string) role {
	switch {
	case status == wrapperStatus:
		return wrapperRole
	case status == 0 || rejection.MatchString(output):
		return programRole
	}
	return unknownRole
}
