package main

import (
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"os"
	"path"
	"strings"
	"text/tabwriter"

	"github.com/spf13/cobra"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/apiclient"
	"github.com/erwik/erwik/internal/lib/words"
)

func (a *app) pageCommand() *cobra.Command {
	c := parent(&cobra.Command{Use: "page", Short: "Read and edit pages"})
	c.AddCommand(a.pageGet(), a.pagePut(), a.pageRemove(), a.pageMove(), a.pageLog(), a.pageDiff(), a.pageBlame(), a.pageRevert(), a.pageRestore(), a.pageList(), a.pageUndo())
	return c
}

func (a *app) pageGet() *cobra.Command {
	var rev string
	c := a.client(&cobra.Command{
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
			p, raw, err := apiclient.Get[api.Page](c.Context(), a.api(), "pages/"+pagePath(args[0]), query)
			if err != nil {
				return orCreate(err, "erwik page put", args[0])
			}
			if p.Conflict && !a.json {
				fmt.Fprintf(a.stderr, "erwik: %s is in conflict; this is one of its versions. See: erwik page get --json %s, or %s/%s\n", args[0], words.Quote(args[0]), strings.TrimSuffix(a.node, "/"), pagePath(args[0]))
			}
			a.warnOfMerge(args[0], p.Warnings)
			a.stdout = verbatim(a.stdout)
			return a.print(raw, "%s", p.Text)
		},
	})
	c.Flags().StringVar(&rev, "rev", "", "commit hash of an old revision, or its first digits")
	return c
}

// editFlags are the flags of all commands that save.
type editFlags struct {
	summary, author string
	base            []string
}

func (a *app) addEditFlags(e *editFlags, c *cobra.Command) *cobra.Command {
	a.addAuthorFlags(c, &e.author, &e.summary)
	c.Flags().StringSliceVar(&e.base, "base", []string{"current"}, "commits that the edit is based on; for pages, the first digits are enough")
	return c
}

func (a *app) addAuthorFlags(c *cobra.Command, name, summary *string) {
	c.Flags().StringVarP(summary, "message", "m", "", "summary of the change")
	c.Flags().StringVar(name, "author", author(a.getenv), "your name in the history (ERWIK_AUTHOR)")
}

// errNotUTF8 is returned before JSON would replace the invalid bytes.
var errNotUTF8 = errors.New("the text is not valid UTF-8")

// printSaved prints the result of an edit, or returns its error.
func (a *app) printSaved(verb string, s api.Saved, raw json.RawMessage, err error) error {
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
		fmt.Fprintf(a.stderr, "warning: %s: %s\n", s.Path, s.Warning)
	}
	a.warnOfMerge(s.Path, s.Warnings)
	a.warnOfRedirects(s.Path, s.Redirects)
	return a.print(raw, "%s %s %s%s\n", verb, s.Path, shortHash(&s.Commit), merged)
}

// warnOfMerge prints why the merge of a page may have changed its meaning.
func (a *app) warnOfMerge(name string, warnings []string) {
	for _, warning := range warnings {
		fmt.Fprintf(a.stderr, "warning: check the merge of %s: %s\n", name, warning)
	}
}

func (a *app) pagePut() *cobra.Command {
	var e editFlags
	var allowEmpty, yes bool
	c := a.addEditFlags(&e, a.client(&cobra.Command{
		Use: "put PATH [FILE]", Short: "Save a page from a file or standard input", Args: cobra.RangeArgs(1, 2),
		RunE: func(c *cobra.Command, args []string) error {
			text, err := a.readText(args[1:], allowEmpty)
			if err != nil {
				return err
			}
			base, err := a.fullHashes(c, args[0], e.base)
			if err != nil {
				return err
			}
			request := api.SaveRequest{Text: new(string(text)), Summary: e.summary, Author: e.author, Base: base, Confirm: yes}
			saved, raw, err := apiclient.Send[api.Saved](c.Context(), a.api(), http.MethodPut, "pages/"+pagePath(args[0]), request)
			if p, ok := errors.AsType[*api.Problem](err); ok && p.Code == "conflict" {
				if file := path.Base(args[0]) + ".mine.md"; os.WriteFile(file, text, 0o600) == nil {
					return fmt.Errorf("%w\n  your text is in %s", err, file)
				}
			}
			return a.printSaved("saved", saved, raw, err)
		},
	}))
	c.Flags().BoolVar(&allowEmpty, "allow-empty", false, "save the page even if the text is empty")
	c.Flags().BoolVar(&yes, "yes", false, "save it even if the page has moved to wider readers since --base")
	return c
}

func (a *app) pageRemove() *cobra.Command {
	var e editFlags
	return a.addEditFlags(&e, a.client(&cobra.Command{
		Use: "rm PATH", Short: "Delete a page; its history stays", Args: cobra.ExactArgs(1),
		RunE: func(c *cobra.Command, args []string) error {
			base, err := a.fullHashes(c, args[0], e.base)
			if err != nil {
				return err
			}
			query := url.Values{"base": {strings.Join(base, ",")}, "summary": {e.summary}, "author": {e.author}}
			saved, raw, err := apiclient.Do[api.Saved](c.Context(), a.api(), apiclient.Request{Method: http.MethodDelete, Path: apiclient.Prefix + "pages/" + pagePath(args[0]), Query: query})
			return a.printSaved("deleted", saved, raw, err)
		},
	}))
}

func (a *app) pageMove() *cobra.Command {
	var e editFlags
	var yes, attachments, closeOld, withFiles, withRule bool
	c := a.addEditFlags(&e, a.client(&cobra.Command{
		Use: "mv FROM TO", Short: "Rename a page", Args: cobra.ExactArgs(2),
		RunE: func(c *cobra.Command, args []string) error {
			body := api.MoveRequest{From: args[0], To: args[1], Author: e.author, Summary: e.summary, Confirm: yes}
			body.Attachments, body.CloseOld = attachments, closeOld
			body.WithFiles, body.WithRule = withFiles, withRule
			if c.Flags().Changed("base") {
				base, err := a.fullHashes(c, args[0], e.base)
				if err != nil {
					return err
				}
				body.Base = base
			}
			moved, raw, err := apiclient.Send[api.Moved](c.Context(), a.api(), http.MethodPost, "move", body)
			if err != nil {
				return err
			}
			a.warnOfMove(moved)
			return a.print(raw, "moved %s %s\n", moved.Path, shortHash(moved.Commit))
		},
	}))
	c.Flags().BoolVar(&yes, "yes", false, "move it even if that changes who can read")
	c.Flags().BoolVar(&attachments, "attachments", false, "take its attachments along into a closed folder")
	c.Flags().BoolVar(&withFiles, "with-files", false, "take the files along that lie directly below the page, as the browser does")
	c.Flags().BoolVar(&withRule, "with-rule", false, "take the access rule along that the page has of its own")
	c.Flags().BoolVar(&closeOld, "close-old", false, "give the old name the new one's rule, which hides the old revisions (admins, and owners of personal folders)")
	return c
}

// warnOfMove says what a rename has done besides.
func (a *app) warnOfMove(moved api.Moved) {
	if len(moved.Rules) > 0 {
		fmt.Fprintf(a.stderr, "access rules were copied to %s\n", words.List(moved.Rules))
	}
	a.printWarnings(moved.Warnings)
	for _, name := range moved.Accepted {
		a.warnOfMerge(name, []string{"nobody had checked it, and the move has ended its notice"})
	}
}

func (a *app) pageRevert() *cobra.Command {
	var e editFlags
	var rev string
	var yes bool
	c := a.addEditFlags(&e, a.client(&cobra.Command{
		Use: "revert PATH [COMMIT]", Short: "Restore an old revision of a page", Args: cobra.RangeArgs(1, 2),
		RunE: func(c *cobra.Command, args []string) error {
			if len(args) == 2 {
				rev = args[1]
			}
			if rev == "" {
				return wrongUsage(errors.New("name a revision; list them with: erwik page log PATH"))
			}
			full, err := a.fullHash(c, args[0], rev)
			if err != nil {
				return err
			}
			base, err := a.fullHashes(c, args[0], e.base)
			if err != nil {
				return err
			}
			body := api.RevertRequest{Path: args[0], Rev: full, Author: e.author, Summary: e.summary, Base: base, Confirm: yes}
			saved, raw, err := apiclient.Send[api.Saved](c.Context(), a.api(), http.MethodPost, "revert", body)
			return a.printSaved("reverted", saved, raw, err)
		},
	}))
	c.Flags().StringVar(&rev, "rev", "", "revision to restore")
	c.Flags().BoolVar(&yes, "yes", false, "restore it even if it was written for narrower readers")
	return c
}

func (a *app) pageRestore() *cobra.Command {
	var e editFlags
	c := a.client(&cobra.Command{
		Use: "restore PATH", Short: "Restore a deleted page", Args: cobra.ExactArgs(1),
		RunE: func(c *cobra.Command, args []string) error {
			body := api.RestoreRequest{Path: args[0], Author: e.author, Summary: e.summary}
			saved, raw, err := apiclient.Send[api.Saved](c.Context(), a.api(), http.MethodPost, "restore", body)
			return a.printSaved("restored", saved, raw, err)
		},
	})
	a.addAuthorFlags(c, &e.author, &e.summary)
	return c
}

// fullHash completes an abbreviated commit hash.
func (a *app) fullHash(c *cobra.Command, name, begin string) (string, error) {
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
	err := apiclient.Each(c.Context(), a.api(), "history/"+pagePath(name), url.Values{}, collect)
	if err == nil && len(found) == 0 { // the page may have had it under another name
		err = apiclient.Each(c.Context(), a.api(), "history/"+pagePath(name), url.Values{"follow": {"1"}}, collect)
	}
	if err != nil {
		return "", err
	}
	if len(found) != 1 {
		return "", fmt.Errorf("%s of %s begin with %q; see: erwik page log %s", words.Count(len(found), "revision"), name, begin, words.Quote(name))
	}
	return found[0], nil
}

// fullHashes completes all hashes of --base, except "current".
func (a *app) fullHashes(c *cobra.Command, name string, base []string) ([]string, error) {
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

func (a *app) pageLog() *cobra.Command {
	limit, follow := 0, false
	c := a.client(&cobra.Command{
		Use: "log PATH", Short: "List the revisions of a page, newest first", Args: cobra.ExactArgs(1),
		RunE: func(c *cobra.Command, args []string) error {
			query := url.Values{"limit": {fmt.Sprint(limit)}}
			if follow {
				query.Set("follow", "1")
			}
			list, raw, err := apiclient.Get[api.List[api.Revision]](c.Context(), a.api(), "history/"+pagePath(args[0]), query)
			if err != nil {
				return err
			}
			if a.json {
				return a.printJSON(raw)
			}
			w := tabwriter.NewWriter(a.stdout, 0, 0, 2, ' ', 0)
			for _, r := range list.Items {
				what, _, _ := strings.Cut(r.Summary, "\n")
				if r.ErasedBy != "" {
					what = "(erased by " + r.ErasedBy + ")"
				} else if r.Erased {
					what = "(erased)"
				}
				if r.Kind == "delete" {
					what = strings.TrimSpace("(deleted) " + what)
				}
				if follow {
					what = r.Path + "\t" + what
				}
				by := api.Byline(r.Author, r.Sender)
				for _, other := range r.CoAuthors {
					by += ", " + other.Name
				}
				fmt.Fprintf(w, "%s\t%s\t%s\t%s\t%s\n", shortHash(&r.Commit), localTime(r.Time), by, r.Node, what)
			}
			return w.Flush()
		},
	})
	c.Flags().IntVarP(&limit, "limit", "n", 100, "number of revisions")
	c.Flags().BoolVar(&follow, "follow", false, "list the page under all its names, and no other page that had this one")
	return c
}

func (a *app) pageDiff() *cobra.Command {
	return a.client(&cobra.Command{
		Use: "diff PATH [FROM] [TO]", Short: "Show what changed between two revisions", Args: cobra.RangeArgs(1, 3),
		Long: "Show what changed between two revisions. TO is the newest one by default, and FROM the one before it.",
		RunE: func(c *cobra.Command, args []string) error {
			name, from, to := args[0], "", ""
			var err error
			if len(args) > 2 {
				to = args[2]
			} else {
				list, _, err := apiclient.Get[api.List[api.Revision]](c.Context(), a.api(), "history/"+pagePath(name), url.Values{"limit": {"1"}})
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
			d, raw, err := apiclient.Get[api.Diff](c.Context(), a.api(), "diff/"+pagePath(name), query)
			if err != nil {
				return err
			}
			return a.print(raw, "%s", d.Diff)
		},
	})
}

func (a *app) pageList() *cobra.Command {
	return a.client(&cobra.Command{
		Use: "ls [PREFIX]", Short: "List pages", Args: cobra.MaximumNArgs(1),
		RunE: func(c *cobra.Command, args []string) error {
			all := []json.RawMessage{}
			query := url.Values{"order": {"name"}, "prefix": {strings.Join(args, "")}}
			err := apiclient.Each(c.Context(), a.api(), "pages", query, func(p api.PageItem, raw json.RawMessage) error {
				if a.json {
					all = append(all, raw)
					return nil
				}
				_, err := fmt.Fprintln(a.stdout, p.Path)
				return err
			})
			if err == nil && a.json {
				err = a.printJSON(all)
			}
			return err
		},
	})
}
