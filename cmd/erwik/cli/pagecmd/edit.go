package pagecmd

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/url"
	"os"
	"strings"

	"github.com/spf13/cobra"

	"github.com/erwik/erwik/cmd/erwik/cli"
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/words"
	"github.com/erwik/erwik/wiki/page"
)

// warnOfRedirects warns that saving the new page or file name has changed where existing links lead. r lists the pages
// with such links, which led to another page or file of a similar name before.
func (a app) warnOfRedirects(name string, r api.Redirects) {
	if len(r.Pages) > 0 {
		fmt.Fprintf(a.Stderr, "warning: %s takes the place of another page or file in: %s\n", name, strings.Join(r.Pages, ", "))
	}
	if r.Incomplete {
		fmt.Fprintf(a.Stderr, "warning: too many pages use the name of %s to list all that it changes\n", name)
	}
}

// readText returns the text of a page as UTF-8, from the file args[0] or from standard input. Unless allowEmpty is set,
// it refuses a blank text: a failed command earlier in a pipe must not clear the page.
func (a app) readText(args []string, allowEmpty bool) ([]byte, error) {
	text, err := a.readInput(args)
	if err != nil {
		return nil, fmt.Errorf("read text: %w", err)
	}
	text, err = page.DecodeText(text) // before it is sent, because JSON would silently replace what is not UTF-8
	if err != nil {
		return nil, fmt.Errorf("%s: %w", inputName(args), err)
	}
	if len(bytes.TrimSpace(text)) == 0 && !allowEmpty {
		return nil, errors.New("nothing was saved, because the text is empty. To save an empty page, add --allow-empty. To delete it: erwik page rm")
	}
	return text, nil
}

// readInput returns the content of the file args[0], or of standard input if args is empty or "-".
func (a app) readInput(args []string) ([]byte, error) {
	if len(args) == 0 || args[0] == "-" {
		if f, ok := a.Stdin.(*os.File); ok && cli.IsTerminal(f) && len(args) == 0 {
			fmt.Fprintln(a.Stderr, "reading from the terminal; press Ctrl-D to finish")
		}
		return io.ReadAll(a.Stdin)
	}
	return os.ReadFile(args[0])
}

func (e *editFlags) query() url.Values {
	return url.Values{"base": e.base, "summary": {e.summary}, "author": {e.author}}
}

// editFlags holds --message, --author and --base, the flags of the commands that save a page or file.
type editFlags struct {
	summary, author string
	base            []string
}

// addEditFlags adds --message, --author and --base to the command c, with e holding their values, and returns c. By
// default an edit is based on whatever is current, so it replaces the page without a merge.
func (a app) addEditFlags(e *editFlags, c *cobra.Command) *cobra.Command {
	a.AddAuthorFlags(c, &e.author, &e.summary)
	c.Flags().StringSliceVar(&e.base, "base", []string{"current"}, "commits that the edit is based on; for pages, the first digits are enough")
	return c
}

// inputName returns what errors call the input that readInput reads.
func inputName(args []string) string {
	if len(args) == 0 || args[0] == "-" {
		return "standard input"
	}
	return args[0]
}

// printSaved prints the outcome of a request that edited a page, or just returns err if the request failed. It prints
// the warnings in s, and then a line that begins with verb, as in "saved Home 1a2b3c4d5e". With --json, the node's raw
// response replaces that line.
func (a app) printSaved(verb string, s api.Saved, raw json.RawMessage, err error) error {
	if err != nil {
		return err
	}
	merged := ""
	if s.Merged {
		merged = ", merged with newer edits"
	}
	if s.SameLine {
		merged += "; both edits changed the same line, see: erwik page diff " + words.Quote(s.Path)
	}
	if s.Warning != "" {
		fmt.Fprintf(a.Stderr, "warning: %s: %s\n", s.Path, s.Warning)
	}
	a.warnOfMerge(s.Path, s.Warnings)
	a.warnOfRedirects(s.Path, s.Redirects)
	return a.Print(raw, "%s %s %s%s\n", verb, s.Path, cli.ShortHash(&s.Commit), merged)
}

// warnOfMerge prints warnings, the reasons why an automatic merge may have changed the meaning of the named page.
func (a app) warnOfMerge(name string, warnings []string) {
	for _, warning := range warnings {
		fmt.Fprintf(a.Stderr, "warning: check the merge of %s: %s\n", name, warning)
	}
}

// warnOfMove prints the side effects of a rename: access rules that have followed, and the node's warnings. It also names
// the pages with an automatic merge that nobody has reviewed, because the rename has cleared their reminder to do so.
func (a app) warnOfMove(moved api.Moved) {
	if len(moved.Rules) > 0 {
		fmt.Fprintf(a.Stderr, "access rules have followed to %s\n", words.List(moved.Rules))
	}
	a.PrintWarnings(moved.Warnings)
	for _, name := range moved.Accepted {
		a.warnOfMerge(name, []string{"nobody had checked it, and the move has ended its notice"})
	}
}
