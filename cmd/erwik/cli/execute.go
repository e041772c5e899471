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

// Parent adds children as subcommands to c, which has no work of its own, and returns c. Run alone, c prints its help.
// A mistyped subcommand is a usage error, where cobra would print the help and succeed.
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

// usageError marks a mistake in the command line, which ends the program with status 2; see [Usage].
type usageError struct{ error }

// silentError marks a failure that the command has reported already, so that no further message is printed; see
// [Silent].
type silentError struct{ error }

// exitError carries the exit status of another program; see [Exit].
type exitError int

func (e exitError) Error() string { return fmt.Sprint("exit status ", int(e)) }

// Exit returns the result of a command that ends with the status of another program, and prints nothing more.
func Exit(status int) error {
	if status == ExitOK {
		return nil
	}
	return exitError(status)
}

// Usage marks err as a mistake in the command line. The program then prints err and a pointer to the command's help,
// and ends with [ExitUsage].
func Usage(err error) error { return usageError{err} }

// Silent marks err as a failure that the command has reported already, as doctor does with its findings. The program
// then ends with [ExitFailed], and does not print err.
func Silent(err error) error { return silentError{err} }

// Execute runs the command below root that args name, prints its error, if any, to standard error, and returns the exit
// status. args do not include the name of the program.
func (env *Env) Execute(ctx context.Context, root *cobra.Command, args []string) int {
	root.SetArgs(args)
	root.SetIn(env.Stdin)
	command, err := root.ExecuteContextC(ctx)
	if err == nil {
		return ExitOK
	}
	if status, ok := errors.AsType[exitError](err); ok {
		return int(status)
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

// isUsage reports whether err is cobra's complaint about an unknown command or a wrong flag. Those errors have no type,
// so only the beginning of their text tells them from the failure of a command.
func isUsage(err error) bool {
	text := err.Error()
	for _, begin := range []string{"unknown command", "unknown flag", "unknown shorthand", "invalid argument", "flag needs", "required flag"} {
		if strings.HasPrefix(text, begin) {
			return true
		}
	}
	return false
}

// Root returns the command "erwik" with commands as its subcommands, ready for [Env.Execute]. The commands must have
// all their flags, because Root extends every duration flag to accept days, such as 30d.
func (env *Env) Root(commands ...*cobra.Command) *cobra.Command {
	root := &cobra.Command{
		Use:           "erwik",
		Short:         "A wiki that runs as a mesh: every node serves and accepts every page",
		SilenceErrors: true, SilenceUsage: true,
		PersistentPreRun: func(c *cobra.Command, _ []string) { env.prepare(c) },
		Args:             OnlyCommands,
		RunE:             func(c *cobra.Command, _ []string) error { return c.Help() },
	}
	root.PersistentFlags().BoolVar(&env.Yes, yesFlag, false, "go ahead without a question; the help of a command says what that accepts")
	root.SetOut(env.Stdout)
	root.SetErr(env.Stderr)
	root.SetFlagErrorFunc(func(_ *cobra.Command, err error) error { return Usage(err) })
	root.AddCommand(commands...)
	takeDaysEverywhere(root)
	return root
}

// prepare applies the common flags just before the command c runs. With --json, it stops replacing control characters
// in standard output. With --data but no node URL, it directs requests to the node that owns that data directory.
func (env *Env) prepare(c *cobra.Command) {
	if env.JSON {
		env.Stdout = Verbatim(env.Stdout)
	}
	env.findNode(c)
}

// OnlyCommands is the argument check for a command c that takes only subcommands. Cobra leaves a word in args if no
// subcommand has that name, so any argument is a usage error.
func OnlyCommands(c *cobra.Command, args []string) error {
	switch {
	case len(args) == 0:
		return nil
	case c.HasParent():
		return Usage(fmt.Errorf("unknown command %q of %s", args[0], c.Name()))
	}
	return Usage(fmt.Errorf("unknown command %q", args[0]))
}
