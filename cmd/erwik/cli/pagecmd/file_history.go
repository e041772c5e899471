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

	"github.com/spf13/cobra"

	"github.com/erwik/erwik/cmd/erwik/cli"
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/apiclient"
	"github.com/erwik/erwik/internal/lib/words"
	"github.com/erwik/erwik/wiki/page"
)

// missingNote ends the line of a list about a file of which the node lacks so many bytes.
func missingNote(bytes int64) string {
	if bytes == 0 {
		return ""
	}
	return "  " + words.Count(bytes, "byte") + " missing at this node"
}

func (a app) fileLog() *cobra.Command {
	limit, follow := 0, false
	c := a.AsClient(&cobra.Command{
		Use: "log PATH", Short: "List the revisions of a file, newest first", Args: cobra.ExactArgs(1),
		RunE: func(c *cobra.Command, args []string) error {
			list, raw, err := a.readHistory(c.Context(), page.FilesFolder+args[0], limit, follow)
			if err != nil {
				return err
			}
			if a.JSON {
				return a.PrintJSON(raw)
			}
			w := tabwriter.NewWriter(a.Stdout, 0, 0, 2, ' ', 0)
			for _, r := range list.Items {
				size, what := "-", whatOf(r)
				if r.File != nil {
					size = fmt.Sprint(r.File.Size)
					what = strings.TrimSpace(what + currentNote(r.File) + missingNote(r.File.Missing))
				}
				if follow {
					what = strings.TrimPrefix(r.Path, page.FilesFolder) + "\t" + what
				}
				fmt.Fprintf(w, "%s\t%s\t%s\t%s\t%s\t%s\n", cli.ShortHash(&r.Commit), cli.LocalTime(r.Time), api.Byline(r.Author, r.Sender), r.Node, size, what)
			}
			return w.Flush()
		},
	})
	c.Flags().IntVarP(&limit, "limit", "n", 100, "number of revisions")
	c.Flags().BoolVar(&follow, "follow", false, "list the file under all its names, and no other file that had this one")
	return c
}

func currentNote(f *api.FileContent) string {
	if f.Current {
		return "  (current)"
	}
	return ""
}

// listDeletedFiles is "erwik file ls --deleted".
func (a app) listDeletedFiles(ctx context.Context, prefix string) error {
	all := []json.RawMessage{}
	w := tabwriter.NewWriter(a.Stdout, 0, 0, 2, ' ', 0)
	err := apiclient.Each(ctx, a.API(), "files/deleted", url.Values{"prefix": {prefix}}, func(f api.DeletedFile, raw json.RawMessage) error {
		if a.JSON {
			all = append(all, raw)
			return nil
		}
		_, err := fmt.Fprintf(w, "%d\t%s\t%s\t%s%s\n", f.Size, cli.LocalTime(f.Time), f.Author, f.Path, missingNote(f.Missing))
		return err
	})
	switch {
	case err != nil:
		return err
	case a.JSON:
		return a.PrintJSON(all)
	}
	return w.Flush()
}

func (a app) fileRestore() *cobra.Command {
	var request api.RevertRequest
	c := a.AsClient(&cobra.Command{
		Use: "restore PATH", Short: "Bring back a deleted file, or an old revision", Args: cobra.ExactArgs(1),
		Long: `Bring back a deleted file as it was last. With --rev, make that revision the current one, also of a file that is not
deleted. The history keeps all other revisions.`,
		RunE: func(c *cobra.Command, args []string) error {
			if c.Flags().Changed("rev") && request.Rev == "" {
				return cli.Usage(errors.New("name a revision; list them with: erwik file log PATH"))
			}
			request.Path, request.Confirm = page.FilesFolder+args[0], a.Yes
			saved, raw, err := a.sendRestore(c, request)
			if err != nil {
				return explainRestore(err, args[0])
			}
			saved.Path = strings.TrimPrefix(saved.Path, page.FilesFolder)
			return a.printSaved("restored", saved, raw, nil)
		},
	})
	a.AddAuthorFlags(c, &request.Author, &request.Summary)
	c.Flags().StringVar(&request.Rev, "rev", "", "revision to restore; the first digits are enough")
	cli.ExplainYes(c, "restore it even if it was uploaded for narrower readers")
	return c
}

// sendRestore asks for the revision that request names, or else for the last one of a deleted file.
func (a app) sendRestore(c *cobra.Command, request api.RevertRequest) (saved api.Saved, raw json.RawMessage, err error) {
	if request.Rev == "" {
		body := api.RestoreRequest{Path: request.Path, Author: request.Author, Summary: request.Summary}
		return apiclient.Send[api.Saved](c.Context(), a.API(), http.MethodPost, "restore", body)
	}
	if request.Rev, err = a.fullHash(c, request.Path, request.Rev); err != nil {
		return saved, nil, err
	}
	return apiclient.Send[api.Saved](c.Context(), a.API(), http.MethodPost, "revert", request)
}

// explainRestore gives the refusal to restore the named file its next step. The usual hints are about pages.
func explainRestore(err error, name string) error {
	p, ok := errors.AsType[*api.Problem](err)
	if !ok {
		return err
	}
	switch p.Code {
	case "no_file":
		p.Next = "see: erwik file ls --deleted"
	case "file_exists", "erased", "no_revision", "conflict":
		p.Next = "choose a revision for --rev; see: erwik file log " + words.Quote(name)
	}
	return err
}
