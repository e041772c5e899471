package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"runtime/debug"
	"strings"
	"sync"

	"github.com/spf13/cobra"

	"github.com/erwik/erwik/cmd/erwik/internal/farm"
	"github.com/erwik/erwik/cmd/erwik/internal/webimport"
	"github.com/erwik/erwik/events"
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
	lagWarning     sync.Once
}

// run executes one command line and returns the exit status.
func run(ctx context.Context, args []string, getenv func(string) string, stdin io.Reader, stdout, stderr io.Writer) int {
	stdout, stderr = filtered(stdout), filtered(stderr)
	a := &app{getenv: getenv, stdin: stdin, stdout: stdout, stderr: stderr}
	root := a.root()
	root.SetArgs(args)
	root.SetIn(stdin)
	root.SetOut(stdout)
	root.SetErr(stderr)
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
		Use:   "erwik",
		Short: "A wiki that runs as a mesh: every node serves and accepts every page",
		Long: `erwik is a wiki that runs as a mesh. Every node serves and accepts every page,
even while it is disconnected.

Start a wiki:            erwik serve --data wiki
Invite another machine:  erwik token --data wiki
Join from that machine:  erwik serve --data wiki --join FIRST:8000 --token TOKEN
Write a page:            erwik page put Home -m "begin" < Home.md

Environment variables:
  ERWIK_NODE          URL of the node (--node)
  ERWIK_EDIT_TOKEN    a user's token or the edit token, if the node needs one
  ERWIK_AUTHOR        your name in the history (--author)
  ERWIK_DATA          data directory of the node (--data)
  ERWIK_OPERATOR_KEY  operator key, if the data directory is on another machine
Each flag of "erwik serve" has a variable too: ERWIK_ and the name of the flag.`,
		SilenceErrors: true, SilenceUsage: true,
		PersistentPreRun: func(c *cobra.Command, _ []string) { a.prepare(c) },
		Args:             onlyCommands,
		RunE:             func(c *cobra.Command, _ []string) error { return c.Help() },
	}
	root.SetFlagErrorFunc(func(_ *cobra.Command, err error) error { return usageError{err} })
	root.AddCommand(a.serveCommand(), a.labCommand(), a.tokenCommand(), a.statusCommand(), a.doctorCommand(), a.pageCommand(), a.fileCommand(), a.conflictsCommand(), a.searchCommand(), a.taskCommand(),
		a.importCommand(), a.exportCommand(), a.backupCommand(), a.restoreCommand(), a.folderCommand(), a.networkCommand(), a.serviceCommand(), a.robinCommand(), a.versionCommand())
	root.AddCommand(a.carryCommand(), a.creditCommand(), a.idCommand(), a.trustCommand(), a.policyCommand(), a.farmCommand())
	root.AddCommand(a.deploymentCommands()...)
	root.AddCommand(a.userCommand(), a.groupCommand(), a.accessCommand(), a.loginsCommand())
	root.AddCommand(a.webhookCommand(), a.mailCommand(), a.settingsCommand(), a.mcpCommand())
	root.AddCommand(a.topicCommand(), a.kvCommand(), a.eraseCommand())
	refuseUnknownHelp(root)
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

// refuseUnknownHelp makes "erwik help" fail for unknown commands.
func refuseUnknownHelp(root *cobra.Command) {
	root.InitDefaultHelpCmd()
	help, _, err := root.Find([]string{"help"})
	if err != nil || help == root {
		return
	}
	help.Run = nil
	help.RunE = func(_ *cobra.Command, args []string) error {
		topic, rest, err := root.Find(args)
		if err != nil || len(rest) > 0 {
			return usageError{fmt.Errorf("help %q: unknown command; see erwik help", strings.Join(args, " "))}
		}
		topic.InitDefaultHelpFlag()
		return topic.Help()
	}
}

// client adds the flags of all commands that call a node.
func (a *app) client(c *cobra.Command) *cobra.Command {
	node := a.getenv("ERWIK_NODE")
	if node == "" {
		node = "http://127.0.0.1:8000"
	}
	c.Flags().StringVar(&a.node, "node", node, "URL of the node (ERWIK_NODE); set ERWIK_EDIT_TOKEN if the node needs an edit token")
	c.Flags().BoolVar(&a.json, "json", false, "print JSON")
	return c
}

func (a *app) versionCommand() *cobra.Command {
	c := &cobra.Command{
		Use: "version", Short: "Print the version", Args: cobra.NoArgs,
		RunE: func(*cobra.Command, []string) error {
			if a.json {
				return a.printJSON(map[string]string{"version": programVersion()})
			}
			_, err := fmt.Fprintln(a.stdout, "erwik", programVersion())
			return err
		},
	}
	c.Flags().BoolVar(&a.json, "json", false, "print JSON")
	return c
}

func programVersion() string {
	if version != "" {
		return shortVersion(version)
	}
	if info, ok := debug.ReadBuildInfo(); ok && info.Main.Version != "" {
		return shortVersion(info.Main.Version)
	}
	return "unknown"
}

// shortVersion returns a version that other nodes accept. Of one that Go has made from a commit, such as
// v0.0.0-20261221153534-1a1bee305ccd, it is the commit.
func shortVersion(v string) string {
	if len(v) > events.MaxVersion {
		v = v[strings.LastIndexByte(v, '-')+1:]
	}
	return v[:min(len(v), events.MaxVersion)]
}
