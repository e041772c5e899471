// Package clitest runs the commands of one subject within a test's process. Tests that need several subjects, such as
// a running node and a client, are scripts in cmd/erwik/testdata.
package clitest

import (
	"context"
	"io"
	"strings"

	"github.com/spf13/cobra"

	"github.com/erwik/erwik/cmd/erwik/cli"
)

// Run executes the command line args, without the leading "erwik", and returns the exit status. commands is the
// function Commands of the package under test. The command sees no environment variables and an empty standard input,
// so the settings and logins of the person who runs the test have no effect.
func Run(ctx context.Context, commands func(*cli.Env) []*cobra.Command, args []string, stdout, stderr io.Writer) int {
	env := &cli.Env{
		Version: "test",
		Getenv:  func(string) string { return "" },
		Stdin:   strings.NewReader(""),
		Stdout:  stdout,
		Stderr:  stderr,
	}
	return env.Execute(ctx, env.Root(commands(env)...), args)
}
