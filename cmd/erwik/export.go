package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"os"
	"path"
	"regexp"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/apiclient"
	"github.com/erwik/erwik/internal/lib/errno"
	"github.com/erwik/erwik/internal/lib/words"
	"github.com/erwik/erwik/wiki/page"
)

func (a *app) exportCommand() *cobra.Command {
	return a.client(&cobra.Command{
		Use: "export DIR", Short: "Export all pages and files to a folder", Args: cobra.ExactArgs(1),
		Example: "  erwik export backup/2026-11-21",
		RunE: func(c *cobra.Command, args []string) error {
			if err := os.MkdirAll(args[0], 0o755); err != nil {
				return fmt.Errorf("export: %w\n  Choose a folder in which you can write", err)
			}
			root, err := os.OpenRoot(args[0])
			if err != nil {
				return fmt.Errorf("export: %w", err)
			}
			defer root.Close()
			e := &exporter{app: a, root: root, start: time.Now(), written: make(map[string]string)}
			if err := e.pages(c.Context()); err != nil {
				return err
			}
			if err := e.files(c.Context()); err != nil {
				return err
			}
			return e.report(args[0])
		},
	})
}

// exporter writes pages and files into a folder.
type exporter struct {
	*app
	root      *os.Root
	start     time.Time
	pageCount int
	fileCount int
	partial   bool              // access rules restrict the caller
	failed    []string          // reasons of failed exports
	written   map[string]string // names in lower case
}

func (e *exporter) report(dir string) error {
	seconds := time.Since(e.start).Seconds()
	if e.json {
		if err := e.printJSON(exportOutput{Pages: e.pageCount, Files: e.fileCount, Failed: len(e.failed), Seconds: seconds, Partial: e.partial}); err != nil {
			return err
		}
	} else {
		what := words.Count(e.pageCount, "page")
		if e.fileCount > 0 {
			what += " and " + words.Count(e.fileCount, "file")
		}
		fmt.Fprintf(e.stdout, "exported %s to %s in %.1f s\n", what, dir, seconds)
	}
	if e.partial {
		fmt.Fprintln(e.stderr, "erwik: the export lacks what access rules hide from you. For all of it, set ERWIK_EDIT_TOKEN to an admin's token")
	}
	if len(e.failed) == 0 {
		return nil
	}
	for _, line := range e.failed {
		fmt.Fprintf(e.stderr, "erwik: not exported: %s\n", line)
	}
	return fmt.Errorf("%d of %d not exported", len(e.failed), len(e.failed)+e.pageCount+e.fileCount)
}

// fail records a failed page or file. The export continues.
func (e *exporter) fail(name string, err error) {
	e.failed = append(e.failed, fmt.Sprintf("%q: %v", name, err))
}

// write writes a page or a file. It records names that this file system cannot store.
func (e *exporter) write(count *int, name, file string, content io.Reader) error {
	file = e.withDashes(file)
	err := e.root.MkdirAll(path.Dir(file), 0o755)
	if other := e.written[strings.ToLower(file)]; err == nil && other != "" && e.sameFile(other, file) {
		err = fmt.Errorf("same name as %q in this folder", other)
	}
	var out *os.File
	if err == nil {
		out, err = e.root.Create(file)
	}
	if err != nil && !errno.IsDiskFull(err) {
		e.fail(name, err)
		return nil
	}
	if err == nil {
		_, err = io.Copy(out, content)
		err = errors.Join(err, out.Close())
	}
	if err != nil {
		return fmt.Errorf("export %q: %w", name, err)
	}
	e.written[strings.ToLower(file)] = file
	*count++
	return nil
}

// harmlessDash matches a part of a path whose escaped dash no program takes for an option, and that has no other escape.
var harmlessDash = regexp.MustCompile(`^%2D(-?[^-A-Za-z%]|--)[^%]*$`)

// withDashes writes the dashes that begin names such as ----.jpg, so that links to them work in other programs. A file
// that an earlier export has written keeps its name.
func (e *exporter) withDashes(file string) string {
	parts := strings.Split(file, "/")
	for i, part := range parts {
		if !harmlessDash.MatchString(part) {
			continue
		}
		if _, err := e.root.Lstat(path.Join(parts[:i+1]...)); err != nil {
			parts[i] = "-" + strings.TrimPrefix(part, "%2D")
		}
	}
	return strings.Join(parts, "/")
}

// sameFile reports whether two names are the same file. On macOS and Windows, names
// may differ in case.
func (e *exporter) sameFile(a, b string) bool {
	first, err := e.root.Stat(a)
	if err != nil {
		return false
	}
	second, err := e.root.Stat(b)
	return err == nil && os.SameFile(first, second)
}

func (e *exporter) pages(ctx context.Context) error {
	status, _, err := apiclient.Get[api.Status](ctx, e.api(""), "status", nil)
	if err != nil {
		return err
	}
	e.partial = status.Partial
	if status.Copying != nil {
		e.warn([]string{"this node is still copying the wiki, so the export may lack pages and edits"})
	}
	bar := e.progress(int(status.Pages), "exporting", "pages")
	defer bar.Finish()
	query := url.Values{"order": {"name"}} // a new edit must not move pages
	return apiclient.Each(ctx, e.app.api(""), "pages", query, func(p api.PageItem, _ json.RawMessage) error {
		found, _, err := apiclient.Get[api.Page](ctx, e.api(""), "pages/"+pagePath(p.Path), nil)
		if problem, ok := errors.AsType[*api.Problem](err); ok && problem.Status == http.StatusNotFound {
			return nil // deleted in the meantime
		}
		if err != nil {
			return err
		}
		if found.Conflict {
			fmt.Fprintf(e.stderr, "erwik: %q is in conflict, so only one of its versions was exported\n", p.Path)
		}
		bar.Add(1)
		return e.write(&e.pageCount, p.Path, page.Name(p.Path).File(), strings.NewReader(found.Text))
	})
}

func (e *exporter) files(ctx context.Context) error {
	return e.eachFile(ctx, "", func(f api.File, _ json.RawMessage) error {
		response, err := e.api("").Open(ctx, apiclient.Request{Path: filePath(f.Path)})
		if p := (*api.Problem)(nil); errors.As(err, &p) {
			e.fail(f.Path, err)
			return nil
		}
		if err != nil {
			return fmt.Errorf("export file %q: %w", f.Path, err)
		}
		defer response.Body.Close()
		return e.write(&e.fileCount, f.Path, page.FileName(f.Path).Disk(), response.Body)
	})
}
