package cli

import (
	"context"
	"errors"
	"fmt"
	"os/signal"
	"strings"
	"syscall"

	"github.com/spf13/cobra"

	"github.com/erwik/erwik/internal/apiclient"
)

// Parent returns a command that only has subcommands.
func Parent(c *cobra.Command, children ...*cobra.Command) *cobra.Command {
	c.Args, c.RunE = OnlyCommands, func(c *cobra.Command, _ []string) error { return c.Help() }
	c.AddCommand(children...)
	return c
}

// UntilSignal returns a context that ends with the first SIGINT or SIGTERM, so that the
// command can remove unfinished files. A second signal ends the process.
func UntilSignal(ctx context.Context) (context.Context, context.CancelFunc) {
	ctx, stop := signal.NotifyContext(ctx, syscall.SIGINT, syscall.SIGTERM)
	context.AfterFunc(ctx, stop)
	return ctx, stop
}

// Exit statuses.
const (
	ExitOK     = 0
	ExitFailed = 1
	ExitUsage  = 2
)

// usageError is a mistake in the command line.
type usageError struct{ error }

// silentError ends the program with status 1 and no message.
type silentError struct{ error }

func Usage(err error) error { return usageError{err} }

func Silent(err error) error { return silentError{err} }

func (env *Env) Execute(ctx context.Context, root *cobra.Command, args []string) int {
	root.SetArgs(args)
	root.SetIn(env.Stdin)
	command, err := root.ExecuteContextC(ctx)
	if err == nil {
		return ExitOK
	}
	var silent silentError
	if errors.As(err, &silent) {
		return ExitFailed
	}
	if text := err.Error(); strings.HasPrefix(text, "accepts ") || strings.HasPrefix(text, "requires ") {
		err = Usage(fmt.Errorf("wrong number of arguments; want: %s", command.UseLine()))
	}
	fmt.Fprintf(env.Stderr, "erwik: %v\n", err)
	var usage usageError
	if errors.As(err, &usage) || errors.Is(err, apiclient.ErrURL) || isUsage(err) {
		fmt.Fprintf(env.Stderr, "  see: %s --help\n", command.CommandPath())
		return ExitUsage
	}
	return ExitFailed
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

func (env *Env) Root(commands ...*cobra.Command) *cobra.Command {
	root := &cobra.Command{
		Use:           "erwik",
		Short:         "A wiki that runs as a mesh: every node serves and accepts every page",
		SilenceErrors: true, SilenceUsage: true,
		PersistentPreRun: func(c *cobra.Command, _ []string) { env.prepare(c) },
		Args:             OnlyCommands,
		RunE:             func(c *cobra.Command, _ []string) error { return c.Help() },
	}
	root.SetOut(env.Stdout)
	root.SetErr(env.Stderr)
	root.SetFlagErrorFunc(func(_ *cobra.Command, err error) error { return Usage(err) })
	root.AddCommand(commands...)
	takeDaysEverywhere(root)
	return root
}

// prepare applies the common flags.
func (env *Env) prepare(c *cobra.Command) {
	if env.JSON {
		env.Stdout = Verbatim(env.Stdout)
	}
	env.findNode(c)
}

// OnlyCommands refuses arguments that are no subcommand.
func OnlyCommands(c *cobra.Command, args []string) error {
	switch {
	case len(args) == 0:
		return nil
	case c.HasParent():
		return Usage(fmt.Errorf("unknown command %q of %s", args[0], c.Name()))
	}
	return Usage(fmt.Errorf("unknown command %q", args[0]))
}
