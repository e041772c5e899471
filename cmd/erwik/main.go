package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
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
		os.Exit(farmWiki())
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

// app holds the environment and the common flags of all commands.
type app struct {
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
	stdout, stderr = filtered(stdout), filtered(stderr)
	a := &app{getenv: getenv, stdin: stdin, stdout: stdout, stderr: stderr}
	root := a.root()
	root.SetArgs(args)
	root.SetIn(stdin)
	command, err := root.ExecuteContextC(ctx)
	if err == nil {
		return exitOK
	}
	var silent silentError
	if errors.As(err, &silent) {
		return exitFailed
	}
	if text := err.Error(); strings.HasPrefix(text, "accepts ") || strings.HasPrefix(text, "requires ") {
		err = usageError{fmt.Errorf("wrong number of arguments; want: %s", command.UseLine())}
	}
	fmt.Fprintf(stderr, "erwik: %v\n", err)
	var usage usageError
	if errors.As(err, &usage) || errors.Is(err, apiclient.ErrURL) || isUsage(err) {
		fmt.Fprintf(stderr, "  see: %s --help\n", command.CommandPath())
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

func (a *app) root() *cobra.Command {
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
	root.SetFlagErrorFunc(func(_ *cobra.Command, err error) error { return usageError{err} })
	root.AddCommand(a.serveCommand(), a.labCommand(), a.tokenCommand(), a.statusCommand(), a.doctorCommand(), a.pageCommand(), a.fileCommand(), a.conflictsCommand(), a.searchCommand(), a.taskCommand(),
		a.importCommand(), a.exportCommand(), a.backupCommand(), a.restoreCommand(), a.folderCommand(), a.networkCommand(), a.serviceCommand(), a.robinCommand(), a.versionCommand())
	root.AddCommand(a.carryCommand(), a.creditCommand(), a.idCommand(), a.trustCommand(), a.policyCommand(), a.farmCommand())
	root.AddCommand(a.deploymentCommands()...)
	root.AddCommand(a.userCommand(), a.groupCommand(), a.accessCommand(), a.loginsCommand(), a.loginCommand(), a.logoutCommand())
	root.AddCommand(a.webhookCommand(), a.mailCommand(), a.settingsCommand(), a.togetherCommand(), a.mcpCommand())
	root.AddCommand(a.topicCommand(), a.kvCommand(), a.eraseCommand(), repairCommand(a))
	addHelp(root)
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
		return usageError{fmt.Errorf("unknown command %q of %s", args[0], c.Name())}
	}
	return usageError{fmt.Errorf("unknown command %q", args[0])}
}
