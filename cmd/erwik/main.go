package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"
	"sync"

	"github.com/spf13/cobra"

	"github.com/erwik/erwik/cmd/erwik/internal/credential"
	"github.com/erwik/erwik/cmd/erwik/internal/farm"
	"github.com/erwik/erwik/cmd/erwik/internal/webimport"
	"github.com/erwik/erwik/internal/apiclient"
	"github.com/erwik/erwik/internal/compute/runtime/child"
	"github.com/erwik/erwik/internal/compute/runtime/guest"
)

// version is set by the linker.
var version = ""

func main() {
	if len(os.Args) == 2 && os.Args[1] == child.Argument {
		os.Exit(guest.Main())
	}
	if len(os.Args) == 2 && os.Args[1] == farm.Argument {
		os.Exit(farmWiki(programVersion()))
	}
	if len(os.Args) == 2 && os.Args[1] == webimport.Argument {
		os.Exit(webimport.Main(describeUpload))
	}
	os.Exit(run(context.Background(), os.Args[1:], os.Getenv, os.Stdin, os.Stdout, os.Stderr))
}

// Exit statuses.
const (
	exitOK     = 0
	exitFailed = 1
	exitUsage  = 2
)

// usageError is a mistake in the command line.
type usageError struct{ error }

// silentError ends the program with status 1 and no message.
type silentError struct{ error }

func wrongUsage(err error) error { return usageError{err} }

func silently(err error) error { return silentError{err} }

// app holds the environment and the common flags of all commands.
type app struct {
	version        string
	getenv         func(string) string
	stdin          io.Reader
	stdout, stderr io.Writer
	node           string
	json           bool
	credential     credential.Credential
	lagWarning     sync.Once
}

// run executes one command line and returns the exit status.
func run(ctx context.Context, args []string, getenv func(string) string, stdin io.Reader, stdout, stderr io.Writer) int {
	a := &app{version: programVersion(), getenv: getenv, stdin: stdin, stdout: filtered(stdout), stderr: filtered(stderr)}
	return a.execute(ctx, a.assemble(), args)
}

func (a *app) assemble() *cobra.Command {
	root := a.root(slices.Concat(
		a.pageCommands(),
		a.importCommands(),
		a.eraseCommands(),
		a.settingsCommands(),
		a.peopleCommands(),
		a.operateCommands(),
		a.meshCommands(),
		a.serveCommands(),
		a.serviceCommands(),
		a.creditCommands(),
	)...)
	root.AddCommand(a.versionCommand())
	addHelp(root, shortNames())
	return root
}

func (a *app) execute(ctx context.Context, root *cobra.Command, args []string) int {
	root.SetArgs(args)
	root.SetIn(a.stdin)
	command, err := root.ExecuteContextC(ctx)
	if err == nil {
		return exitOK
	}
	var silent silentError
	if errors.As(err, &silent) {
		return exitFailed
	}
	if text := err.Error(); strings.HasPrefix(text, "accepts ") || strings.HasPrefix(text, "requires ") {
		err = wrongUsage(fmt.Errorf("wrong number of arguments; want: %s", command.UseLine()))
	}
	fmt.Fprintf(a.stderr, "erwik: %v\n", err)
	var usage usageError
	if errors.As(err, &usage) || errors.Is(err, apiclient.ErrURL) || isUsage(err) {
		fmt.Fprintf(a.stderr, "  see: %s --help\n", command.CommandPath())
		return exitUsage
	}
	return exitFailed
}

// isUsage recognises errors of cobra by their texts, because they have no type.
func isUsage(err error) bool {
	text := err.Error()
	for _, begin := range []string{"unknown command", "unknown flag", "unknown shorthand", "invalid argument", "flag needs", "required flag"} {
		if strings.HasPrefix(text, begin) {
			return true
		}
	}
	return false
}

func (a *app) root(commands ...*cobra.Command) *cobra.Command {
	root := &cobra.Command{
		Use:           "erwik",
		Short:         "A wiki that runs as a mesh: every node serves and accepts every page",
		SilenceErrors: true, SilenceUsage: true,
		PersistentPreRun: func(c *cobra.Command, _ []string) { a.prepare(c) },
		Args:             onlyCommands,
		RunE:             func(c *cobra.Command, _ []string) error { return c.Help() },
	}
	root.SetOut(a.stdout)
	root.SetErr(a.stderr)
	root.SetFlagErrorFunc(func(_ *cobra.Command, err error) error { return wrongUsage(err) })
	root.AddCommand(commands...)
	takeDaysEverywhere(root)
	return root
}

// prepare applies the common flags.
func (a *app) prepare(c *cobra.Command) {
	if a.json {
		a.stdout = verbatim(a.stdout)
	}
	a.findNode(c)
}

// onlyCommands refuses arguments that are no subcommand.
func onlyCommands(c *cobra.Command, args []string) error {
	switch {
	case len(args) == 0:
		return nil
	case c.HasParent():
		return wrongUsage(fmt.Errorf("unknown command %q of %s", args[0], c.Name()))
	}
	return wrongUsage(fmt.Errorf("unknown command %q", args[0]))
}

func (a *app) pageCommands() []*cobra.Command {
	return []*cobra.Command{a.pageCommand(), a.fileCommand(), a.searchCommand(), a.taskCommand(), a.conflictsCommand()}
}

func (a *app) eraseCommands() []*cobra.Command {
	return []*cobra.Command{a.eraseCommand()}
}

func (a *app) settingsCommands() []*cobra.Command {
	return []*cobra.Command{a.settingsCommand(), a.mailCommand(), a.webhookCommand(), a.togetherCommand(), a.mcpCommand()}
}

func (a *app) peopleCommands() []*cobra.Command {
	return []*cobra.Command{a.userCommand(), a.groupCommand(), a.accessCommand(), a.loginsCommand(), a.loginCommand(), a.logoutCommand()}
}

func (a *app) operateCommands() []*cobra.Command {
	return []*cobra.Command{a.statusCommand(), a.doctorCommand(), a.backupCommand(), a.restoreCommand(), a.repairCommand()}
}

func (a *app) meshCommands() []*cobra.Command {
	return []*cobra.Command{a.tokenCommand(), a.networkCommand(), a.carryCommand()}
}

func (a *app) serveCommands() []*cobra.Command {
	return []*cobra.Command{a.serveCommand(), a.labCommand(), a.farmCommand()}
}

func (a *app) serviceCommands() []*cobra.Command {
	return append(a.deploymentCommands(), a.serviceCommand(), a.topicCommand(), a.kvCommand(), a.robinCommand())
}

func (a *app) creditCommands() []*cobra.Command {
	return []*cobra.Command{a.creditCommand(), a.idCommand(), a.trustCommand(), a.policyCommand()}
}

func (a *app) importCommands() []*cobra.Command {
	return []*cobra.Command{a.importCommand(), a.exportCommand(), a.folderCommand()}
}
