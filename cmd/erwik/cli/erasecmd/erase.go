package erasecmd

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strings"

	"github.com/spf13/cobra"
	"golang.org/x/term"

	"github.com/erwik/erwik/cmd/erwik/cli"
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/apiclient"
)

var (
	errNotErased    = errors.New("nothing was erased, and an erasure cannot be undone\n  to go ahead, add --yes")
	errDeclined     = errors.New("nothing was erased")
	errNotCancelled = errors.New("nothing was cancelled\n  to go ahead, add --yes")
)

func (a app) eraseCommand() *cobra.Command {
	text := a.eraser(api.EraseText, &cobra.Command{
		Use: "text", Short: "Erase all revisions, files and comments that have a text", Args: noSecretArguments,
		Long: `Erase all revisions, files and comments that have a text, which is read from the terminal or standard input.

Current pages and comments get [erased] in its place. Earlier revisions lose their whole text, and files
are deleted. Case matters.

If you type the text, the command asks about matches in longer words and in binary files, and then whether to erase.
With --yes it takes them all, unless a flag leaves them out.`,
	})
	revision := a.eraser(api.EraseRevision, &cobra.Command{
		Use: "revision PAGE REV...", Short: "Erase some revisions of a page", Args: cobra.MinimumNArgs(2),
		Long: `Erase some revisions of a page, as erwik page log lists them. If one is the current revision, the page goes
back to the one before. For a file, PAGE is /-/files/PATH, and erwik file log lists its revisions.`,
	})
	page := a.eraser(api.ErasePage, &cobra.Command{
		Use: "page PAGE", Short: "Erase all revisions of a page, also under earlier names, and its comments", Args: cobra.ExactArgs(1),
	})
	file := a.eraser(api.EraseFile, &cobra.Command{
		Use: "file PATH...", Short: "Erase all revisions of some files, also under earlier names", Args: cobra.MinimumNArgs(1),
	})
	deleted := a.eraser(api.EraseDeleted, &cobra.Command{
		Use: "deleted", Short: "Erase all deleted files, to free their space", Args: cobra.NoArgs,
		Long: `Erase all deleted files on all nodes, to free their space. Deleted pages stay.

A file that was renamed or restored keeps its history, and so does one whose content a current file has or had.
Without --yes, the command shows what would go, and the ID of that plan. --yes needs this ID, so that nothing else goes.`,
	})
	list := a.ForAdmin(&cobra.Command{
		Use: "ls", Short: "List the erasures, and the nodes, mirrors and backups that still have their content", Args: cobra.NoArgs,
	}, func(c cli.Call) error {
		all, _, err := apiclient.Get[api.List[api.Erasure]](c.Ctx, c.Client, "erasures", nil)
		if err != nil {
			return err
		}
		return printErasures(c, all.Items)
	})
	return cli.Parent(&cobra.Command{
		Use: "erase", Short: "Take a password or personal data out of the history of all nodes",
		Long: `Take a password or personal data out of the history of all nodes. This cannot be undone.

Without --yes, each command shows what would go, what it does to the git branch main, and what it cannot reach.`,
	}, text, revision, page, file, deleted, list, a.eraseConfirm(), a.eraseCancel())
}

// noSecretArguments refuses all arguments of "erase text". An argument is probably the secret that is to be erased, so
// the error does not quote it, as [cobra.NoArgs] would.
func noSecretArguments(_ *cobra.Command, args []string) error {
	if len(args) == 0 {
		return nil
	}
	return cli.Usage(errors.New("the text is read from the terminal or standard input; remove this command from your shell's history"))
}

// eraser sets up the flags and the action of an "erase" subcommand, and returns the command. The kind, such as
// [api.ErasePage], says what it permanently removes. Unless the user confirms, the command prints a preview and exits
// with an error, so that a script cannot mistake the preview for an erasure.
func (a app) eraser(kind string, command *cobra.Command) *cobra.Command {
	request := api.EraseRequest{Kind: kind}
	cli.ExplainYes(command, "erase it")
	command.Flags().StringVar(&request.Reason, "reason", "", "why; admins see it for ever")
	if kind == api.EraseDeleted {
		command.Flags().StringVar(&request.Plan, "plan", "", "the `ID` that the preview has printed")
	}
	if kind == api.EraseText {
		command.Flags().BoolVar(&request.WholeWords, "whole-words", false, "leave out matches within longer words")
		command.Flags().BoolVar(&request.SkipBinary, "skip-binary", false, "leave out binary files, such as pictures and PDFs")
		command.Flags().StringArrayVar(&request.Except, "except", nil, "leave out the page or file at `PATH`, or all below FOLDER/; may be repeated")
	}
	return a.ForAdmin(command, func(c cli.Call) error {
		request.Yes = c.Yes
		if err := a.readSubject(&request, c.Args); err != nil {
			return err
		}
		if kind == api.EraseText && !request.Yes && !a.JSON && a.Keyboard() != nil {
			dialog := eraseDialog{call: c, answers: bufio.NewReader(a.Stdin), request: request}
			return dialog.run()
		}
		plan, raw, err := apiclient.Send[api.ErasePlan](c.Ctx, c.Client, http.MethodPost, "erasures", request)
		if err != nil {
			return err
		}
		if err := c.Print(raw, "%s%s", describePlan(plan), describeChoices(plan, request)); err != nil || plan.Erased {
			return err
		}
		if kind == api.EraseDeleted {
			return fmt.Errorf("%w --plan %s", errNotErased, plan.Plan)
		}
		return errNotErased
	})
}

// readSubject completes request with what is to be erased, from the command's args or from standard input.
func (a app) readSubject(request *api.EraseRequest, args []string) (err error) {
	paths := api.Map(args, func(arg string) string { return strings.TrimPrefix(arg, "/") })
	switch {
	case request.Kind == api.EraseText:
		request.Text, err = a.readSecretText()
	case request.Kind == api.EraseDeleted:
		if request.Yes && request.Plan == "" {
			err = cli.Usage(errors.New("--yes needs --plan; run the command without both, and read the preview"))
		}
	case request.Kind == api.EraseFile && len(args) > 1:
		request.Paths = paths
	default:
		request.Path, request.Revisions = paths[0], args[1:]
	}
	return err
}

// readSecretText reads the text to erase from standard input. A terminal shows nothing of it, and is read until Ctrl-D.
// Stopping at the first line end would leave the other lines of a pasted key to the shell.
func (a app) readSecretText() (string, error) {
	keyboard := a.Keyboard()
	if keyboard == nil {
		return cli.ReadText("standard input", a.Stdin)
	}
	fmt.Fprint(a.Stderr, "Type or paste the text, which is not shown. Then press Ctrl-D: ")
	defer fmt.Fprintln(a.Stderr)
	state, err := term.MakeRaw(int(keyboard.Fd()))
	if err != nil {
		return "", err
	}
	text, err := readKeys(bufio.NewReader(keyboard))
	return text, errors.Join(err, term.Restore(int(keyboard.Fd()), state))
}

// readKeys reads the text to be erased from a terminal in raw mode, until Ctrl-D. Backspace removes a character. Ctrl-C
// and the end of the input are errors, because erasing half a text would match too much.
func readKeys(keys io.RuneReader) (string, error) {
	const ctrlC, ctrlD, rubout = 3, 4, 0x7f
	var typed []rune
	for {
		key, _, err := keys.ReadRune()
		switch {
		case err != nil:
			return "", err
		case key == ctrlC:
			return "", errors.New("cancelled")
		case key == ctrlD:
			return string(typed), nil
		case key == rubout, key == '\b':
			typed = typed[:max(0, len(typed)-1)]
		default:
			typed = append(typed, key)
		}
	}
}

func (a app) eraseConfirm() *cobra.Command {
	var request api.EraseConfirmation
	command := a.ForAdmin(&cobra.Command{
		Use: "confirm [ID...]", Short: "Let this node destroy what exceeds its daily limit",
		Long: `Let this node destroy what exceeds its daily limit of 1,000 revisions, and is only hidden so far.

The limit keeps a stolen node from destroying the wiki. So this needs the operator key, and counts for one node.
Without an ID, it only lists what waits.`,
	}, func(c cli.Call) error {
		request.IDs, request.Yes = c.Args, c.Yes
		held, _, err := apiclient.Send[api.List[api.Erasure]](c.Ctx, c.Client, http.MethodPost, "erasures/confirm", request)
		if err != nil {
			return err
		}
		if len(held.Items) == 0 {
			return c.Print([]byte("[]"), "no erasure waits on this node\n")
		}
		if err := printErasures(c, held.Items); err != nil || request.Yes {
			return err
		}
		return errors.New("nothing was erased; to go ahead: erwik erase confirm ID --yes")
	})
	cli.ExplainYes(command, "destroy it")
	command.Flags().StringVar(&request.Reason, "reason", "", "why, for the audit log")
	return command
}

func (a app) eraseCancel() *cobra.Command {
	var request api.EraseCancellation
	command := a.ForAdmin(&cobra.Command{
		Use: "cancel ID", Short: "Take back an erasure that is only hidden so far", Args: cobra.ExactArgs(1),
		Long: `Take back an erasure that exceeds the daily limit, and is only hidden so far. Pages, files and comments get their
content back on all nodes, and later edits stay.

It needs the operator key. If any node has confirmed the erasure, even one that is away now, the erasure wins.`,
	}, func(c cli.Call) error {
		request.ID, request.Yes = c.Args[0], c.Yes
		plan, raw, err := apiclient.Send[api.CancelPlan](c.Ctx, c.Client, http.MethodPost, "erasures/cancel", request)
		if err != nil {
			return err
		}
		if err := c.Print(raw, "%s", describeCancellation(plan)); err != nil || request.Yes {
			return err
		}
		return errNotCancelled
	})
	cli.ExplainYes(command, "cancel it")
	command.Flags().StringVar(&request.Reason, "reason", "", "why, for the audit log")
	return command
}
