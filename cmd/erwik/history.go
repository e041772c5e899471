package main

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"os"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/erwik/erwik/wiki/gitsource"
)

// historyFlags are the flags for git repositories.
type historyFlags struct {
	branch    string
	dryRun    bool
	noHistory bool
}

func (f *historyFlags) add(c *cobra.Command) {
	c.Flags().StringVar(&f.branch, "branch", "", "branch of a git repository or bundle (default: HEAD, main or master)")
	c.Flags().BoolVar(&f.dryRun, "dry-run", false, "show what would be imported, and change nothing")
	c.Flags().BoolVar(&f.noHistory, "no-history", false, "import only the current files of a git repository")
}

// hasHistory reports whether SOURCE is a git repository or a bundle.
func hasHistory(path string) (bool, error) {
	info, err := os.Stat(path)
	if err != nil {
		return false, fmt.Errorf("import: %w. SOURCE is a folder of Markdown files, a git repository or a git bundle", err)
	}
	if info.IsDir() {
		return gitsource.IsRepository(path), nil
	}
	f, err := os.Open(path)
	if err != nil {
		return false, fmt.Errorf("import: %w", err)
	}
	defer f.Close()
	if err := refuseMediaWiki(path, f); err != nil {
		return false, fmt.Errorf("import: %w", err)
	}
	start := make([]byte, 32)
	n, _ := f.ReadAt(start, 0)
	if !gitsource.IsBundle(start[:n]) {
		return false, fmt.Errorf("import: %s is not a git bundle. SOURCE is a folder of Markdown files, a git repository or a git bundle", path)
	}
	return true, nil
}

// importHistory imports a repository or a bundle with its history.
func (a *app) importHistory(c *cobra.Command, path, data string, e *editFlags, f *historyFlags) error {
	key := ""
	if !f.dryRun {
		var err error
		if key, err = a.findKey(c, data); err != nil { // find the key before the long part
			return fmt.Errorf("%w\n  To import only the current files, add --no-history; this needs no operator key", err)
		}
	}
	start := time.Now()
	source, err := gitsource.Open(path, f.branch)
	if err != nil {
		return fmt.Errorf("import: %w", err)
	}
	defer source.Close()
	plan, err := a.planHistory(c.Context(), source)
	if err != nil {
		return fmt.Errorf("import %s: %w", path, err)
	}
	report := plan.Report()
	files, err := filesOf(plan)
	if err != nil {
		return fmt.Errorf("import %s: %w", path, err)
	}
	files.warn(a.stderr)
	if f.dryRun {
		if a.json {
			return a.printJSON(struct {
				gitsource.Report
				Files int `json:"files"`
			}{report, len(files.files)})
		}
		_, err := fmt.Fprintf(a.stdout, "%s%snothing was written (--dry-run)\n", describe(&report, files), files.exceptions())
		return err
	}
	fmt.Fprint(a.stderr, describe(&report, files), files.exceptions())
	done, err := a.stream(c.Context(), key, report.Revisions, func(send func(*importLine) error) error {
		return plan.Each(func(r gitsource.Revision) error {
			files.remapped.add(string(r.Name))
			line := importLine{
				Path: string(r.Name), Text: string(r.Text), Deleted: r.Delete, Author: r.Author, Time: r.Time,
				Summary: r.Summary, Source: r.Source, Parents: &r.Parents,
			}
			if r.From != nil {
				line.From = &importOrigin{string(r.From.Name), r.From.Source}
			}
			return send(&line)
		})
	})
	if err != nil {
		return err
	}
	uploaded, err := a.importFiles(c.Context(), files, key, e)
	if err != nil {
		return err
	}
	if err := a.warnCollisions(c.Context(), files.remapped); err != nil {
		return err
	}
	done.Files, done.Skipped = uploaded.Files, done.Skipped+uploaded.Skipped
	done.Failed += uploaded.Failed + len(files.refused) + report.Lost // describe has listed the lost ones
	done.Seconds = time.Since(start).Seconds()
	return a.reportImport(done, "revision")
}

// filesOf returns the attachments of the newest commit.
func filesOf(plan *gitsource.Plan) (*sourceFolder, error) {
	byPath := make(map[string]gitsource.File)
	f := newSourceFolder(func(path string) (io.ReadSeekCloser, int64, error) {
		content, err := plan.Read(byPath[path])
		return memoryFile{bytes.NewReader(content)}, int64(len(content)), err
	})
	for _, file := range plan.Files() {
		byPath[file.Path] = file
		f.add(file.Path)
	}
	return f, f.check()
}

// memoryFile is a file whose content is in memory.
type memoryFile struct{ *bytes.Reader }

func (memoryFile) Close() error { return nil }

// planHistory reads the source, and shows the progress.
func (a *app) planHistory(ctx context.Context, source *gitsource.Source) (*gitsource.Plan, error) {
	stage, bar := "", a.progress(0, "", "")
	plan, err := source.Plan(ctx, func(now string, done, total int) {
		if now != stage {
			bar.Finish()
			stage = now
			bar = a.progress(total, now, map[string]string{"indexing": "objects", "comparing": "commits"}[now])
		}
		bar.Set(done)
	})
	bar.Finish()
	return plan, err
}

// describe formats the report of a plan.
func describe(r *gitsource.Report, files *sourceFolder) string {
	var b strings.Builder
	day := func(t time.Time) string { return t.Format("2006-01-02") }
	fmt.Fprintf(&b, "%s (%s): %s with %d merges, from %s to %s\n",
		strings.TrimPrefix(r.Branch, "refs/heads/"), short(r.Tip), several(r.Commits, "commit"), r.Merges, day(r.First), day(r.Last))
	fmt.Fprintf(&b, "%s of %s, %d of them current; %s, %s\n",
		several(r.Revisions, "revision"), several(r.PagesEver, "page"), r.Pages, several(r.Renames, "rename"), several(r.Deletes, "deletion"))
	if r.Shallow {
		fmt.Fprintln(&b, "the repository is a shallow clone, so its older history is missing")
	}
	if len(files.files) > 0 {
		fmt.Fprintf(&b, "%s of the newest commit, without older versions\n", several(len(files.files), "other file"))
	}
	for _, s := range r.Skipped {
		if s.Reason == gitsource.NotMarkdown {
			continue // the files say more
		}
		more := ""
		if s.Files > len(s.Examples) {
			more = ", …"
		}
		fmt.Fprintf(&b, "skipped, %s: %s, %s (%q%s)\n", s.Reason, several(s.Files, "file"), several(s.Changes, "change"), s.Examples, more)
	}
	return b.String()
}
