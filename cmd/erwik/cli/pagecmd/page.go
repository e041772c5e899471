package pagecmd

import (
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"strings"

	"github.com/spf13/cobra"

	"github.com/erwik/erwik/cmd/erwik/cli"
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/apiclient"
	"github.com/erwik/erwik/internal/lib/words"
)

func (a app) pageCommand() *cobra.Command {
	c := cli.Parent(&cobra.Command{Use: "page", Short: "Read and edit pages"})
	c.AddCommand(a.pageGet(), a.pagePut(), a.pageRemove(), a.pageMove(), a.pageLog(), a.pageDiff(), a.pageBlame(), a.pageRevert(), a.pageRestore(), a.pageList(), a.pageUndo())
	return c
}

func (a app) pageGet() *cobra.Command {
	var rev string
	c := a.AsClient(&cobra.Command{
		Use: "get PATH", Short: "Print the text of a page", Args: cobra.ExactArgs(1),
		RunE: func(c *cobra.Command, args []string) error {
			query := url.Values{}
			if rev != "" {
				full, err := a.fullHash(c, args[0], rev)
				if err != nil {
					return err
				}
				query.Set("rev", full)
			}
			p, raw, err := apiclient.Get[api.Page](c.Context(), a.API(), "pages/"+cli.PagePath(args[0]), query)
			refusal, isRefused := errors.AsType[*api.Problem](err)
			if rev == "" && (err == nil || isRefused && refusal.Code == "no_page") { // before printing, since a pipe may lead to page put
				if err := a.checkoutsOf(args[0]).add(newCheckout(p.Heads, p.Text)); err != nil && !isRefused {
					fmt.Fprintf(a.Stderr, "warning: %v; page put will replace later edits, unless it gets --base\n", err)
				}
			}
			if err != nil {
				return cli.OrCreate(err, "erwik page put", args[0])
			}
			if p.Conflict && !a.JSON {
				fmt.Fprintf(a.Stderr, "erwik: %s is in conflict; this is one of its versions. See: erwik page get --json %s, or %s/%s\n", args[0], words.Quote(args[0]), strings.TrimSuffix(a.Node, "/"), cli.PagePath(args[0]))
			}
			a.warnOfMerge(args[0], p.Warnings)
			a.Stdout = cli.Verbatim(a.Stdout)
			return a.Print(raw, "%s", p.Text)
		},
	})
	c.Flags().StringVar(&rev, "rev", "", "commit hash of an old revision, or its first digits")
	return c
}

func (a app) pageRemove() *cobra.Command {
	var e editFlags
	return a.addEditFlags(&e, a.AsClient(&cobra.Command{
		Use: "rm PATH", Short: "Delete a page; its history stays", Args: cobra.ExactArgs(1),
		RunE: func(c *cobra.Command, args []string) error {
			base, err := a.fullHashes(c, args[0], e.base)
			if err != nil {
				return err
			}
			query := url.Values{"base": {strings.Join(base, ",")}, "summary": {e.summary}, "author": {e.author}}
			saved, raw, err := apiclient.Do[api.Saved](c.Context(), a.API(), apiclient.Request{Method: http.MethodDelete, Path: apiclient.Prefix + "pages/" + cli.PagePath(args[0]), Query: query})
			if err == nil {
				a.checkoutsOf(args[0]).forget()
			}
			return a.printSaved("deleted", saved, raw, err)
		},
	}))
}

func (a app) pageMove() *cobra.Command {
	var e editFlags
	var attachments, withFiles, withRule bool
	c := a.addEditFlags(&e, a.AsClient(&cobra.Command{
		Use: "mv FROM TO", Short: "Rename a page", Args: cobra.ExactArgs(2),
		RunE: func(c *cobra.Command, args []string) error {
			body := api.MoveRequest{From: args[0], To: args[1], Author: e.author, Summary: e.summary, Confirm: a.Yes}
			body.Attachments, body.WithFiles, body.WithRule = &attachments, &withFiles, &withRule
			if c.Flags().Changed("base") {
				base, err := a.fullHashes(c, args[0], e.base)
				if err != nil {
					return err
				}
				body.Base = base
			}
			moved, raw, err := apiclient.Send[api.Moved](c.Context(), a.API(), http.MethodPost, "move", body)
			if err != nil {
				return err
			}
			a.checkoutsOf(args[0]).moveTo(a.checkoutsOf(moved.Path))
			a.warnOfMove(moved)
			return a.Print(raw, "moved %s %s\n", moved.Path, cli.ShortHash(moved.Commit))
		},
	}))
	cli.ExplainYes(c, "move it even if that changes who can read")
	c.Flags().BoolVar(&attachments, "attachments", true, "take the files that only it uses along into a closed folder")
	c.Flags().BoolVar(&withFiles, "with-files", true, "take the files along that lie below the page")
	c.Flags().BoolVar(&withRule, "with-rule", true, "take the access rule along that the page has of its own")
	return c
}
