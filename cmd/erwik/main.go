package main

import (
	"context"
	"io"
	"os"
	"slices"

	"github.com/spf13/cobra"

	"github.com/erwik/erwik/cmd/erwik/cli"
	"github.com/erwik/erwik/cmd/erwik/cli/creditcmd"
	"github.com/erwik/erwik/cmd/erwik/cli/erasecmd"
	"github.com/erwik/erwik/cmd/erwik/cli/helpcmd"
	"github.com/erwik/erwik/cmd/erwik/cli/importcmd"
	"github.com/erwik/erwik/cmd/erwik/cli/meshcmd"
	"github.com/erwik/erwik/cmd/erwik/cli/operatecmd"
	"github.com/erwik/erwik/cmd/erwik/cli/pagecmd"
	"github.com/erwik/erwik/cmd/erwik/cli/peoplecmd"
	"github.com/erwik/erwik/cmd/erwik/cli/servecmd"
	"github.com/erwik/erwik/cmd/erwik/cli/servicecmd"
	"github.com/erwik/erwik/cmd/erwik/cli/settingscmd"
	"github.com/erwik/erwik/cmd/erwik/farm"
	"github.com/erwik/erwik/services/runtime/child"
	"github.com/erwik/erwik/services/runtime/guest"
	"github.com/erwik/erwik/wiki/extract"
	"github.com/erwik/erwik/wiki/importer/webimport"
)

// version is set by the linker.
var version = ""

func main() {
	if len(os.Args) == 2 && os.Args[1] == child.Argument {
		os.Exit(guest.Main())
	}
	if len(os.Args) == 2 && os.Args[1] == farm.Argument {
		os.Exit(servecmd.FarmWiki(programVersion()))
	}
	if len(os.Args) == 2 && os.Args[1] == webimport.Argument {
		os.Exit(webimport.Main(importcmd.DescribeUpload))
	}
	if len(os.Args) == 2 && os.Args[1] == extract.Argument {
		os.Exit(extract.Main())
	}
	os.Exit(run(context.Background(), os.Args[1:], os.Getenv, os.Stdin, os.Stdout, os.Stderr))
}

// run executes one command line and returns the exit status.
func run(ctx context.Context, args []string, getenv func(string) string, stdin io.Reader, stdout, stderr io.Writer) int {
	env := &cli.Env{Version: programVersion(), Getenv: getenv, Stdin: stdin, Stdout: cli.Filtered(stdout), Stderr: cli.Filtered(stderr)}
	return env.Execute(ctx, assemble(env), args)
}

// assemble returns the command "erwik" with the commands of all subjects, and their help.
func assemble(env *cli.Env) *cobra.Command {
	root := env.Root(slices.Concat(
		pagecmd.Commands(env),
		importcmd.Commands(env),
		erasecmd.Commands(env),
		settingscmd.Commands(env),
		peoplecmd.Commands(env),
		operatecmd.Commands(env),
		meshcmd.Commands(env),
		servecmd.Commands(env),
		servicecmd.Commands(env),
		creditcmd.Commands(env),
	)...)
	root.AddCommand(versionCommand(env))
	helpcmd.Add(root, servicecmd.ShortNames())
	return root
}
