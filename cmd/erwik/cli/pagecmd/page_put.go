package pagecmd

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"os"
	"path"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/erwik/erwik/cmd/erwik/cli"
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/apiclient"
)

const putHelp = `Save a page from a file or standard input.

After "erwik page get" of that page, the text is merged with what others have
saved since. Otherwise, or with --base current, it replaces the page.`

// orReplace ends the advice for a text that is refused because of what others have saved since page get.
const orReplace = "to replace the page with your text: --base current"

func (a app) pagePut() *cobra.Command {
	var e editFlags
	var allowEmpty bool
	c := a.addEditFlags(&e, a.AsClient(&cobra.Command{
		Use: "put PATH [FILE]", Short: "Save a page from a file or standard input", Long: putHelp, Args: cobra.RangeArgs(1, 2),
		RunE: func(c *cobra.Command, args []string) error {
			text, err := a.readText(args[1:], allowEmpty)
			if err != nil {
				return err
			}
			saved, raw, err := a.putPage(c, args[0], string(text), e)
			if p, ok := errors.AsType[*api.Problem](err); ok && p.Code == "conflict" {
				if file := path.Base(args[0]) + ".mine.md"; os.WriteFile(file, text, 0o600) == nil {
					return fmt.Errorf("%w\n  your text is in %s", err, file)
				}
			}
			return a.printSaved("saved", saved, raw, err)
		},
	}))
	c.Flags().Lookup("base").DefValue = "that of page get, or current"
	c.Flags().BoolVar(&allowEmpty, "allow-empty", false, "save the page even if the text is empty")
	cli.ExplainYes(c, "save it even if it drops a version of a conflict, or the page has moved to wider readers")
	return c
}

// putPage saves a text on the base that the flags name, or else on a checkout of the page, if there is one.
func (a app) putPage(c *cobra.Command, name, text string, e editFlags) (api.Saved, json.RawMessage, error) {
	send := func(base []string) (api.Saved, json.RawMessage, error) {
		request := api.SaveRequest{Text: &text, Summary: e.summary, Author: e.author, Base: base, Confirm: a.Yes}
		return apiclient.Send[api.Saved](c.Context(), a.API(), http.MethodPut, "pages/"+cli.PagePath(name), request)
	}
	base, err := a.fullHashes(c, name, e.base)
	var open []checkout
	if err == nil && !c.Flags().Changed("base") {
		open, err = a.openCheckouts(c.Context(), name)
	}
	if err != nil {
		return api.Saved{}, nil, err
	}
	if len(open) == 0 {
		saved, raw, err := send(base)
		if err == nil {
			a.checkoutsOf(name).forget()
		}
		return saved, raw, err
	}
	got, err := checkoutFor(open, name, text)
	if err != nil {
		return api.Saved{}, nil, err
	}
	saved, raw, err := send(got.base())
	if p, ok := errors.AsType[*api.Problem](err); ok && p.Code == "conflict" && len(p.Versions) == 0 {
		p.Next += "\n  " + orReplace
	}
	if err != nil {
		return saved, raw, err
	}
	if saved.Merged && got.Sum == sumOf(text) { // the merge is the page as it is, so the node has saved nothing
		const why = "nothing was saved: the text is unchanged since page get, and others have edited %s meanwhile\n  %s"
		return saved, raw, fmt.Errorf(why, name, orReplace)
	}
	if a.checkoutsOf(name).add(got.after(saved, text)) != nil {
		return saved, raw, nil // the earlier ones stay, which is stricter
	}
	for _, c := range open {
		if c.file == got.file || c.isOfPut() && c.isLike(got) {
			c.remove()
		}
	}
	return saved, raw, nil
}

// checkoutFor returns the newest checkout, unless it is no safe base for a text.
func checkoutFor(open []checkout, name, text string) (checkout, error) {
	got := originOf(open, text)
	switch {
	case got.LacksMerged:
		const why = "nothing was saved: your last put of %s was merged with edits that your text may lack\n  get the page again; %s"
		return got, fmt.Errorf(why, name, orReplace)
	case !got.isLike(open[len(open)-1]): // it may also be meant to take those edits back
		const why = "nothing was saved: your text seems to come from an earlier get of %s, and lacks later edits\n  to merge it with them: --base %s\n  %s"
		return got, fmt.Errorf(why, name, strings.Join(got.base(), ","), orReplace)
	}
	return got, nil
}

// maxRevisionsToOldName is how far back a put looks for the name under which its page was fetched.
const maxRevisionsToOldName = 100

// openCheckouts returns the checkouts of a page, also from before somebody else renamed it.
func (a app) openCheckouts(ctx context.Context, name string) ([]checkout, error) {
	open, err := a.checkoutsOf(name).load(time.Now())
	if _, statErr := os.Stat(a.checkoutsOfNode()); err != nil || len(open) > 0 || statErr != nil {
		return open, err
	}
	history, _, _ := a.readHistory(ctx, name, maxRevisionsToOldName, true) // a new page has none, and the save reports other errors
	asked := map[string]bool{name: true}
	for _, r := range history.Items {
		if asked[r.Path] {
			continue
		}
		asked[r.Path] = true
		earlier, err := a.checkoutsOf(r.Path).load(time.Now())
		isOfAnotherPage := func(c checkout) bool {
			return !slices.ContainsFunc(history.Items, func(r api.Revision) bool { return slices.Contains(c.Heads, r.Commit) })
		}
		if earlier = slices.DeleteFunc(earlier, isOfAnotherPage); err != nil || len(earlier) > 0 {
			return earlier, err
		}
	}
	return nil, nil
}
