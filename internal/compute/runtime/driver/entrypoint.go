package driver

import (
	"context"
	"errors"
	"fmt"
	"os/exec"
	"slices"
	"strings"
	"time"

	"github.com/erwik/erwik/internal/compute/runtime/engine"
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
exec "$@" /bin/sh -c 'exit 86'`
	// notFoundStatus is that of docker run for an image that lacks the program.
	notFoundStatus = 127
)

// invocation returns the end of the arguments of docker run that starts command in image. A command that is a list of
// words goes to the entrypoint, as with Docker.
func (l layer) invocation(ctx context.Context, p *Program, image engine.Image, command []string) ([]string, error) {
	asArguments := append([]string{"--", image.Name}, command...)
	isShellCommand := len(command) == 3 && command[0] == shell && command[1] == "-c"
	if !isShellCommand || len(image.Config.Entrypoint) == 0 {
		return asArguments, nil
	}
	wraps, err := l.hasWrapper(ctx, p, image)
	if err != nil {
		return nil, err
	}
	if wraps {
		fmt.Fprintf(p.Log, "erwik: the image's ENTRYPOINT %s gets the command, as the arguments /bin/sh -c COMMAND\n", image.Config.Entrypoint[0])
		return asArguments, nil
	}
	fmt.Fprintf(p.Log, "erwik: the command replaces the image's ENTRYPOINT %s\n", image.Config.Entrypoint[0])
	return append([]string{"--entrypoint=" + shell, "--", image.Name}, command[1:]...), nil
}

// hasWrapper runs wrapperTest in a container of image that has neither a network nor the volume.
func (l layer) hasWrapper(ctx context.Context, p *Program, image engine.Image) (bool, error) {
	entrypoint := image.Config.Entrypoint
	passesArguments := func(word string) bool { return strings.Contains(word, "$@") }
	if entrypoint[len(entrypoint)-1] == "--" || slices.ContainsFunc(entrypoint, passesArguments) {
		return true, nil
	}
	name := l.claim.Name + "-entrypoint"
	defer engine.Remove(context.WithoutCancel(ctx), name)
	test := []string{engine.TrialFlag, "--network=none", "--entrypoint=" + shell, "--", image.Name, "-c", wrapperTest, shell}
	_, err := engine.Do(ctx, slices.Concat(l.runFlags(p, name), test, entrypoint)...)
	if exit, ok := errors.AsType[*exec.ExitError](err); ok && exit.ExitCode() == notFoundStatus {
		return true, nil // without a shell, nothing can replace the entrypoint
	} else if err != nil {
		return false, err
	}
	c, err := engine.Await(ctx, name, wrapperTime)
	return c.State.ExitCode == wrapperStatus, err
}
