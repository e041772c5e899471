package pagecmd

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"strings"
	"text/tabwriter"
	"unicode/utf8"

	"github.com/spf13/cobra"

	"github.com/erwik/erwik/cmd/erwik/cli"
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/apiclient"
	"github.com/erwik/erwik/internal/lib/words"
	"github.com/erwik/erwik/wiki/page"
)

func (a app) pageBlame() *cobra.Command {
	return a.AsClient(&cobra.Command{
		Use: "blame PATH", Short: "Show who wrote each line of a page last", Args: cobra.ExactArgs(1),
		RunE: func(c *cobra.Command, args []string) error {
			var lines []api.BlamedLine
			all, width := []json.RawMessage{}, 0
			err := apiclient.Each(c.Context(), a.API(), "blame/"+cli.PagePath(args[0]), url.Values{}, func(l api.BlamedLine, raw json.RawMessage) error {
				l.Author = api.Byline(l.Author, l.Sender)
				lines, all, width = append(lines, l), append(all, raw), max(width, utf8.RuneCountInString(l.Author))
				return nil
			})
			if err != nil {
				return err
			}
			if a.JSON {
				return a.PrintJSON(api.ListOf(all, ""))
			}
			digits := len(fmt.Sprint(len(lines)))
			for _, l := range lines {
				when := "-" // the text comes with the program
				if l.Time != nil {
					when = cli.LocalTime(*l.Time)
				}
				if _, err := fmt.Fprintf(a.Stdout, "%-10s  %-*s  %-16s  %*d  %s\n", words.OrDash(cli.ShortHash(l.Commit)), width, l.Author, when, digits, l.Line, l.Text); err != nil {
					return err
				}
			}
			return nil
		},
	})
}

func (a app) pageRevert() *cobra.Command {
	var e editFlags
	var rev string
	c := a.addEditFlags(&e, a.AsClient(&cobra.Command{
		Use: "revert PATH [COMMIT]", Short: "Restore an old revision of a page", Args: cobra.RangeArgs(1, 2),
		RunE: func(c *cobra.Command, args []string) error {
			if len(args) == 2 {
				rev = args[1]
			}
			if rev == "" {
				return cli.Usage(errors.New("name a revision; list them with: erwik page log PATH"))
			}
			full, err := a.fullHash(c, args[0], rev)
			if err != nil {
				return err
			}
			base, err := a.fullHashes(c, args[0], e.base)
			if err != nil {
				return err
			}
			body := api.RevertRequest{Path: args[0], Rev: full, Author: e.author, Summary: e.summary, Base: base, Confirm: a.Yes}
			saved, raw, err := apiclient.Send[api.Saved](c.Context(), a.API(), http.MethodPost, "revert", body)
			return a.printSaved("reverted", saved, raw, err)
		},
	}))
	c.Flags().StringVar(&rev, "rev", "", "revision to restore")
	cli.ExplainYes(c, "restore it even if it was written for narrower readers, or drops a version of a conflict")
	return c
}

func (a app) pageRestore() *cobra.Command {
	var e editFlags
	c := a.AsClient(&cobra.Command{
		Use: "restore PATH", Short: "Restore a deleted page", Args: cobra.ExactArgs(1),
		RunE: func(c *cobra.Command, args []string) error {
			body := api.RestoreRequest{Path: args[0], Author: e.author, Summary: e.summary}
			saved, raw, err := apiclient.Send[api.Saved](c.Context(), a.API(), http.MethodPost, "restore", body)
			return a.printSaved("restored", saved, raw, err)
		},
	})
	a.AddAuthorFlags(c, &e.author, &e.summary)
	return c
}

// fullHash expands an abbreviated commit hash of the named page or file to the full hash. It searches the history of that
// name, and then the earlier names. It fails unless exactly one revision matches. A whole hash is returned unchecked.
func (a app) fullHash(c *cobra.Command, name, begin string) (string, error) {
	if len(begin) == 40 {
		return begin, nil
	}
	var found []string
	collect := func(r api.Revision, _ json.RawMessage) error {
		if strings.HasPrefix(r.Commit.String(), begin) {
			found = append(found, r.Commit.String())
		}
		return nil
	}
	err := apiclient.Each(c.Context(), a.API(), "history/"+cli.PagePath(name), url.Values{}, collect)
	if err == nil && len(found) == 0 { // the page may have had it under another name
		err = apiclient.Each(c.Context(), a.API(), "history/"+cli.PagePath(name), url.Values{"follow": {"1"}}, collect)
	}
	if err != nil {
		return "", err
	}
	if len(found) != 1 {
		subject := "page"
		if file, isFile := strings.CutPrefix(name, page.FilesFolder); isFile {
			subject, name = "file", file
		}
		return "", fmt.Errorf("%s of %s begin with %q; see: erwik %s log %s", words.Count(len(found), "revision"), name, begin, subject, words.Quote(name))
	}
	return found[0], nil
}

// fullHashes expands the abbreviated commit hashes given to --base, which names the revisions of the page that an edit
// started from. The word "current" is kept, because the node resolves it.
func (a app) fullHashes(c *cobra.Command, name string, base []string) ([]string, error) {
	full := []string{}
	for _, begin := range base {
		if begin != "current" {
			var err error
			if begin, err = a.fullHash(c, name, begin); err != nil {
				return nil, err
			}
		}
		full = append(full, begin)
	}
	return full, nil
}

// readHistory returns the newest revisions of the named page or file. With follow, those under its earlier names count.
func (a app) readHistory(ctx context.Context, name string, limit int, follow bool) (api.List[api.Revision], json.RawMessage, error) {
	query := url.Values{"limit": {fmt.Sprint(limit)}}
	if follow {
		query.Set("follow", "1")
	}
	return apiclient.Get[api.List[api.Revision]](ctx, a.API(), "history/"+cli.PagePath(name), query)
}

// whatOf says in one line what a revision has done.
func whatOf(r api.Revision) string {
	what, _, _ := strings.Cut(r.Summary, "\n")
	if r.ErasedBy != "" {
		what = "(erased by " + r.ErasedBy + ")"
	} else if r.Erased {
		what = "(erased)"
	}
	if r.Kind == "delete" {
		what = strings.TrimSpace("(deleted) " + what)
	}
	return what
}

func (a app) pageLog() *cobra.Command {
	limit, follow := 0, false
	c := a.AsClient(&cobra.Command{
		Use: "log PATH", Short: "List the revisions of a page, newest first", Args: cobra.ExactArgs(1),
		RunE: func(c *cobra.Command, args []string) error {
			list, raw, err := a.readHistory(c.Context(), args[0], limit, follow)
			if err != nil {
				return err
			}
			if a.JSON {
				return a.PrintJSON(raw)
			}
			w := tabwriter.NewWriter(a.Stdout, 0, 0, 2, ' ', 0)
			for _, r := range list.Items {
				what := whatOf(r)
				if follow {
					what = r.Path + "\t" + what
				}
				by := api.Byline(r.Author, r.Sender)
				for _, other := range r.CoAuthors {
					by += ", " + other.Name
				}
				fmt.Fprintf(w, "%s\t%s\t%s\t%s\t%s\n", cli.ShortHash(&r.Commit), cli.LocalTime(r.Time), by, r.Node, what)
			}
			return w.Flush()
		},
	})
	c.Flags().IntVarP(&limit, "limit", "n", 100, "number of revisions")
	c.Flags().BoolVar(&follow, "follow", false, "list the page under all its names, and no other page that had this one")
	return c
}

func (a app) pageDiff() *cobra.Command {
	return a.AsClient(&cobra.Command{
		Use: "diff PATH [FROM] [TO]", Short: "Show what changed between two revisions", Args: cobra.RangeArgs(1, 3),
		Long: "Show what changed between two revisions. TO is the newest one by default, and FROM the one before it.",
		RunE: func(c *cobra.Command, args []string) error {
			name, from, to := args[0], "", ""
			var err error
			if len(args) > 2 {
				to = args[2]
			} else {
				list, _, err := apiclient.Get[api.List[api.Revision]](c.Context(), a.API(), "history/"+cli.PagePath(name), url.Values{"limit": {"1"}})
				if err != nil {
					return err
				}
				to = list.Items[0].Commit.String()
			}
			if len(args) > 1 {
				from = args[1]
			}
			query := url.Values{}
			for _, end := range [][2]string{{"from", from}, {"to", to}} {
				key, hash := end[0], end[1]
				if hash == "" {
					continue
				}
				if hash, err = a.fullHash(c, name, hash); err != nil {
					return err
				}
				query.Set(key, hash)
			}
			d, raw, err := apiclient.Get[api.Diff](c.Context(), a.API(), "diff/"+cli.PagePath(name), query)
			if err != nil {
				return err
			}
			return a.Print(raw, "%s", d.Diff)
		},
	})
}
