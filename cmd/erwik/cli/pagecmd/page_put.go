package pagecmd

import (
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"os"
	"path"
	"time"

	"github.com/spf13/cobra"

	"github.com/erwik/erwik/cmd/erwik/cli"
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/apiclient"
	"github.com/erwik/erwik/storage/format"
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
			saved, raw, err := a.putPage(c, args[0], text, e)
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

// putPage saves a text on the base that the flags name, or else on the checkout of the page, if there is one.
func (a app) putPage(c *cobra.Command, name string, text []byte, e editFlags) (api.Saved, json.RawMessage, error) {
	base, err := a.fullHashes(c, name, e.base)
	if err != nil {
		return api.Saved{}, nil, err
	}
	send := func(base []string) (api.Saved, json.RawMessage, error) {
		request := api.SaveRequest{Text: new(string(text)), Summary: e.summary, Author: e.author, Base: base, Confirm: a.Yes}
		return apiclient.Send[api.Saved](c.Context(), a.API(), http.MethodPut, "pages/"+cli.PagePath(name), request)
	}
	file := a.checkoutOf(name)
	var got *checkout
	if !c.Flags().Changed("base") {
		if got, err = file.load(time.Now()); err != nil {
			return api.Saved{}, nil, err
		}
	}
	if got == nil {
		saved, raw, err := send(base)
		if err == nil {
			file.forget()
		}
		return saved, raw, err
	}
	if got.LacksMerged {
		const why = "nothing was saved: your last put of %s was merged with edits that your text may lack\n  get the page again; %s"
		return api.Saved{}, nil, fmt.Errorf(why, name, orReplace)
	}
	saved, raw, err := send(api.Map(got.Heads, format.Hash.String))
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
	if err := file.store(got.after(saved, text, time.Now())); err != nil {
		file.forget()
	}
	return saved, raw, nil
}
