package pagecmd

import (
	"bufio"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"os"
	"strings"
	"text/tabwriter"

	"github.com/spf13/cobra"

	"github.com/erwik/erwik/cmd/erwik/cli"
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/apiclient"
	"github.com/erwik/erwik/internal/lib/geotag"
	"github.com/erwik/erwik/internal/lib/words"
	"github.com/erwik/erwik/wiki/page"
)

func (a app) fileCommand() *cobra.Command {
	c := cli.Parent(&cobra.Command{Use: "file", Short: "Upload and download attachments"})
	c.AddCommand(a.filePut(), a.fileGet(), a.fileMove(), a.fileRemove(), a.fileList(), a.fileLog(), a.fileRestore(), a.fileAllowLarge())
	return c
}

// sendFile uploads body as the named attachment if method is PUT, and deletes that attachment if it is DELETE. length
// is the size of body, or -1 if that is unknown. query has the author, summary and base of the change.
func (a app) sendFile(ctx context.Context, method, name string, body io.Reader, length int64, query url.Values) (s api.SavedFile, raw json.RawMessage, err error) {
	return apiclient.Do[api.SavedFile](ctx, a.API(), apiclient.Request{Method: method, Path: cli.FilePath(name), Query: query, Body: body, Length: length, ContentType: "application/octet-stream"})
}

// uploadFile is sendFile for PUT, with a progress bar.
func (a app) uploadFile(ctx context.Context, name string, body io.Reader, length int64, query url.Values) (api.SavedFile, json.RawMessage, error) {
	if length == 0 { // a bar needs something to count
		return a.sendFile(ctx, http.MethodPut, name, body, length, query)
	}
	bar := a.ByteProgress(length, "uploading")
	defer bar.Finish()
	saved, raw, err := a.sendFile(ctx, http.MethodPut, name, io.TeeReader(body, bar), length, query)
	if err != nil && ctx.Err() != nil {
		err = errors.New("the upload was cancelled; the node keeps nothing of an incomplete file")
	}
	return saved, raw, err
}

func (a app) fileAllowLarge() *cobra.Command {
	return a.ForAdmin(&cobra.Command{
		Use: "allow-large", Short: "Let synced folders bring files above 64 MiB, on all nodes", Args: cobra.NoArgs,
		Long: `Let synced folders bring files of up to 2 GiB, on all nodes. This cannot be undone.
Uploads and imports do not need it. Git does not carry files above 64 MiB.`,
	}, func(call cli.Call) error {
		limit, raw, err := apiclient.Send[api.FileLimit](call.Ctx, call.Client, http.MethodPut, "large-files", struct{}{})
		if err != nil {
			return err
		}
		return a.Print(raw, "large files are allowed; this node takes uploads of up to %s\n", words.Size(uint64(limit.MaxBytes)))
	})
}

func (a app) filePut() *cobra.Command {
	var e editFlags
	var allowEmpty, keepGPS, removeGPS bool
	c := a.addEditFlags(&e, a.AsClient(&cobra.Command{
		Use: "put PATH [FILE]", Short: "Upload a file from disk or standard input", Args: cobra.RangeArgs(1, 2),
		RunE: func(c *cobra.Command, args []string) error {
			input := bufio.NewReader(a.Stdin)
			body, length := io.Reader(input), int64(-1)
			if len(args) < 2 || args[1] == "-" {
				if _, err := input.Peek(1); errors.Is(err, io.EOF) && !allowEmpty {
					return errors.New("nothing was saved, because standard input is empty. To save an empty file, add --allow-empty")
				}
			} else {
				file, err := os.Open(args[1])
				if err != nil {
					return fmt.Errorf("upload: %w", err)
				}
				defer file.Close()
				info, err := file.Stat()
				if err != nil {
					return fmt.Errorf("upload: %w", err)
				}
				if info.IsDir() {
					return fmt.Errorf("upload: %s is a folder\n  To upload all that it holds: erwik import %s --into %s",
						args[1], words.Quote(args[1]), words.Quote(args[0]))
				}
				if info.Mode().IsRegular() {
					length = info.Size()
				}
				body = file
			}
			query := e.query()
			cleaned := geotag.NewReader(body) // here, so that the position never leaves this machine
			cleaned.IsStrict = removeGPS
			if keepGPS {
				query.Set("gps", "keep")
			} else {
				body = cleaned
			}
			s, raw, err := a.uploadFile(c.Context(), args[0], body, length, query)
			if err != nil {
				return explainPosition(cleaned, err)
			}
			if cleaned.HasRemoved() && !removeGPS {
				a.PrintWarnings([]string{s.Path + " was saved without its GPS position; --keep-gps keeps that"})
			}
			a.warnOfRedirects(s.Path, s.Redirects)
			return a.Print(raw, "saved %s %s, %s\n", s.Path, cli.ShortHash(&s.Commit), words.Count(s.Size, "byte"))
		},
	}))
	c.Flags().BoolVar(&allowEmpty, "allow-empty", false, "save the file even if standard input is empty")
	c.Flags().BoolVar(&keepGPS, "keep-gps", false, "keep the GPS position of a photo or video")
	c.Flags().BoolVar(&removeGPS, "remove-gps", false, "also refuse a file that cannot be checked for a GPS position, such as a PDF")
	c.MarkFlagsMutuallyExclusive("keep-gps", "remove-gps")
	return c
}

func (a app) fileMove() *cobra.Command {
	var e editFlags
	c := a.addEditFlags(&e, a.AsClient(&cobra.Command{
		Use: "mv FROM TO", Short: "Rename a file, and change the links to it", Args: cobra.ExactArgs(2),
		RunE: func(c *cobra.Command, args []string) error {
			const folder = "-/files/"
			body := api.MoveRequest{
				From: folder + args[0], To: folder + args[1], Base: e.base,
				Author: e.author, Summary: e.summary, Confirm: a.Yes,
			}
			moved, raw, err := apiclient.Send[api.Moved](c.Context(), a.API(), http.MethodPost, "move", body)
			if err != nil {
				return err
			}
			a.warnOfMove(moved)
			return a.Print(raw, "moved %s %s\n", strings.TrimPrefix(moved.Path, folder), cli.ShortHash(moved.Commit))
		},
	}))
	cli.ExplainYes(c, "move it even if that changes who can read")
	return c
}

func (a app) fileGet() *cobra.Command {
	var rev, out string
	c := a.AsClient(&cobra.Command{
		Use: "get PATH", Short: "Download a file", Args: cobra.ExactArgs(1),
		RunE: func(c *cobra.Command, args []string) error {
			query := url.Values{}
			if rev != "" {
				full, err := a.fullHash(c, page.FilesFolder+args[0], rev)
				if err != nil {
					return err
				}
				query.Set("rev", full)
			}
			response, err := a.API().Open(c.Context(), apiclient.Request{Path: cli.FilePath(args[0]), Query: query})
			if err != nil {
				return cli.OrCreate(err, "erwik file put", args[0])
			}
			defer response.Body.Close()
			if out == "" && !a.JSON {
				if _, err = io.Copy(cli.Verbatim(a.Stdout), response.Body); err != nil {
					err = a.explainBreak(c.Context(), args[0], query.Get("rev"), fmt.Errorf("read %s: %w", args[0], err))
				}
				return err
			}
			n := int64(0)
			if out == "" {
				n, err = io.Copy(io.Discard, response.Body)
			} else {
				bar := a.ByteProgress(cmp.Or(response.ContentLength, -1), "downloading")
				n, err = cli.WriteAtomically(out, 0o644, io.TeeReader(response.Body, bar))
				bar.Finish()
			}
			if err != nil {
				return a.explainBreak(c.Context(), args[0], query.Get("rev"), fmt.Errorf("write %s: %w", args[0], err))
			}
			if a.JSON {
				return a.PrintJSON(downloadOutput{Path: args[0], Size: n, Type: response.Header.Get("Content-Type"), File: out})
			}
			return nil
		},
	})
	c.Flags().StringVar(&rev, "rev", "", "commit hash of an old revision; the first digits are enough")
	c.Flags().StringVarP(&out, "output", "o", "", "write to this file (default: standard output)")
	return c
}

// explainBreak returns err, with which the download of the revision rev of a file has ended; "" is the current one. A
// response that has begun cannot say that a later part is missing, so this asks the node.
func (a app) explainBreak(ctx context.Context, name, rev string, err error) error {
	if !errors.Is(err, io.ErrUnexpectedEOF) {
		return err
	}
	history, _, _ := a.readHistory(ctx, page.FilesFolder+name, page.MaxList, false) // without it, err is all that is known
	for _, r := range history.Items {
		if r.File != nil && r.File.Missing > 0 && (r.Commit.String() == rev || rev == "" && r.File.Current) {
			return fmt.Errorf("%w\n  %s is missing at this node; try again later, or read it from another node", err, name)
		}
	}
	return err
}

func (a app) fileRemove() *cobra.Command {
	var e editFlags
	return a.addEditFlags(&e, a.AsClient(&cobra.Command{
		Use: "rm PATH", Short: "Delete a file; its history stays, so this frees no space", Args: cobra.ExactArgs(1),
		RunE: func(c *cobra.Command, args []string) error {
			s, raw, err := a.sendFile(c.Context(), http.MethodDelete, args[0], nil, 0, e.query())
			if err != nil {
				return err
			}
			if !a.JSON {
				fmt.Fprintln(a.Stderr, "This frees no space, because the history keeps the file. To free it, an admin runs:  erwik erase deleted")
			}
			return a.Print(raw, "deleted %s %s\n", s.Path, cli.ShortHash(&s.Commit))
		},
	}))
}

// eachFile lists the wiki's attachments whose names begin with prefix, and calls fn with each, both decoded and as raw
// JSON. It stops at the first error.
func (a app) eachFile(ctx context.Context, prefix string, fn func(f api.File, raw json.RawMessage) error) error {
	return apiclient.Each(ctx, a.API(), "files", url.Values{"prefix": {prefix}}, fn)
}

func (a app) fileList() *cobra.Command {
	var deleted bool
	c := a.AsClient(&cobra.Command{
		Use: "ls [PREFIX]", Short: "List files", Args: cobra.MaximumNArgs(1),
		RunE: func(c *cobra.Command, args []string) error {
			if deleted {
				return a.listDeletedFiles(c.Context(), strings.Join(args, ""))
			}
			all := []json.RawMessage{}
			w := tabwriter.NewWriter(a.Stdout, 0, 0, 2, ' ', 0)
			err := a.eachFile(c.Context(), strings.Join(args, ""), func(f api.File, raw json.RawMessage) error {
				if a.JSON {
					all = append(all, raw)
					return nil
				}
				note := ""
				if f.Conflict {
					note = "  several versions"
				}
				note += missingNote(f.Missing)
				_, err := fmt.Fprintf(w, "%d\t%s\t%s\t%s%s\n", f.Size, cli.LocalTime(f.Time), f.Author, f.Path, note)
				return err
			})
			if err != nil {
				return err
			}
			if a.JSON {
				return a.PrintJSON(all)
			}
			return w.Flush()
		},
	})
	c.Flags().BoolVar(&deleted, "deleted", false, "list the deleted files that can be restored, and who deleted them when")
	return c
}

// downloadOutput is what "erwik file get --json" prints.
type downloadOutput struct {
	File string `json:"file"`
	Path string `json:"path"`
	Size int64  `json:"size"`
	Type string `json:"type"`
}
