package main

import (
	"bufio"
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strings"
	"time"

	"github.com/schollz/progressbar/v3"
	"github.com/spf13/cobra"

	"github.com/erwik/erwik/wiki/page"
)

func (a *app) importCommand() *cobra.Command {
	var data string
	var e editFlags
	var h historyFlags
	c := e.add(a, a.client(&cobra.Command{
		Use: "import SOURCE", Short: "Import a folder or an Obsidian vault, or a git repository with its history", Args: cobra.ExactArgs(1),
		Long: `Import a folder, an Obsidian vault, an HTML export of Confluence, a git repository
or a git bundle.

Markdown files (.md) and web pages (.html) become pages, and all other files become
attachments. Links between them work as before. Hidden files and temporary files are
skipped.

From a repository or a bundle, the whole history of the pages is imported. It keeps
authors, times, messages, merges, renames and deletions. Attachments come from the
newest commit. This needs the operator key, so run it on the machine of the node,
with --data. The same holds for a JSON export of Federated Wiki.

An import can be repeated: it skips everything that the wiki already has. It begins
with a summary. To see only that, add --dry-run.`,
		Example: "  erwik import ~/notes --data wiki -m \"my notes\"\n  erwik import wiki.bundle --data wiki --dry-run",
		RunE: func(c *cobra.Command, args []string) error {
			if pages, ok, err := readFederated(args[0]); ok || err != nil {
				if err != nil {
					return err
				}
				return a.importFederated(c, pages, data, h.dryRun)
			}
			history, err := hasHistory(args[0])
			switch {
			case err != nil:
				return err
			case history && !h.noHistory:
				for _, flag := range []string{"author", "message", "base"} {
					if c.Flags().Changed(flag) {
						return usageError{fmt.Errorf("--%s: not possible with a git history; to import only the files, add --no-history", flag)}
					}
				}
				return a.importHistory(c, args[0], data, &e, &h)
			case h.branch != "":
				return usageError{fmt.Errorf("--branch: %s has no git history", args[0])}
			}
			return a.importFolder(c, args[0], data, &e, h.dryRun)
		},
	}))
	h.add(c)
	a.dataFlag(c, &data)
	return c
}

// importFolder imports the current files of a folder.
func (a *app) importFolder(c *cobra.Command, path, data string, e *editFlags, dryRun bool) error {
	f, root, err := openFolder(path)
	if err != nil {
		return err
	}
	defer root.Close()
	if dryRun {
		return a.tryFolder(f)
	}
	f.warn(a.stderr)
	fmt.Fprintf(a.stderr, "%s, %s, %d will fail\n%s", several(len(f.pages), "page"), several(len(f.files), "other file"), len(f.refused), f.exceptions())
	key, keyErr := a.findKey(c, data)
	var done tally
	if keyErr == nil {
		done, err = a.importStream(c.Context(), f, key, e)
	}
	var p *problem
	if keyErr != nil || errors.As(err, &p) && p.Status == http.StatusForbidden || errors.As(err, &p) && p.Status == http.StatusUnauthorized {
		key = ""
		done, err = a.importEach(c.Context(), f, e)
	}
	if err != nil {
		return err
	}
	files, err := a.importFiles(c.Context(), f, key, e)
	if err != nil {
		return err
	}
	if err := a.warnCollisions(c.Context(), f.remapped); err != nil {
		return err
	}
	done.Files, done.Skipped, done.Failed = files.Files, done.Skipped+files.Skipped, done.Failed+files.Failed+len(f.refused)
	return a.reportImport(done, "page")
}

// remapped is the set of original names that an import puts below page.ImportedFolder.
type remapped map[string]bool

// add notes the name that a file gets in the wiki.
func (r remapped) add(name string) {
	if original, ok := strings.CutPrefix(name, page.ImportedFolder); ok && strings.HasPrefix(original, "_") {
		r[original] = true
	}
}

// warnCollisions names the pages and files that the wiki has under both their original and their remapped name.
func (a *app) warnCollisions(ctx context.Context, names remapped) error {
	if len(names) == 0 {
		return nil
	}
	type item struct {
		Path string `json:"path"`
	}
	warn := func(i item, _ json.RawMessage) error {
		if names[i.Path] {
			fmt.Fprintf(a.stderr, "erwik: the wiki already has %q; it is unchanged, and the imported one is %q\n", i.Path, page.ImportedFolder+i.Path)
		}
		return nil
	}
	return errors.Join(
		eachItem(ctx, a, "pages", url.Values{"prefix": {"_"}, "order": {"name"}}, warn),
		eachItem(ctx, a, "files", url.Values{"prefix": {"_"}}, warn),
	)
}

// tally is the result of an import.
type tally struct {
	Done    int    `json:"done"`
	Skipped int    `json:"skipped"` // unchanged
	Failed  int    `json:"failed"`
	Files   int    `json:"files"` // attachments
	Digest  string `json:"digest,omitempty"`
	Seconds float64
}

// reportImport prints the result of an import.
func (a *app) reportImport(t tally, thing string) error {
	if a.json {
		if err := a.printJSON(map[string]any{"done": t.Done, "skipped": t.Skipped, "failed": t.Failed, "files": t.Files, "digest": t.Digest, "seconds": t.Seconds}); err != nil {
			return err
		}
	} else {
		what := several(t.Done, thing)
		if t.Files > 0 {
			what += ", " + several(t.Files, "file")
		}
		fmt.Fprintf(a.stdout, "imported %s, %d unchanged, %d failed, in %.1f s\n", what, t.Skipped, t.Failed, t.Seconds)
	}
	if t.Failed > 0 {
		return silentError{fmt.Errorf("%d failed", t.Failed)}
	}
	return nil
}

// progress shows a progress bar on a terminal.
func (a *app) progress(total int, what, unit string) *progressbar.ProgressBar {
	if !terminal(a.stderr) {
		return progressbar.DefaultSilent(int64(total))
	}
	return progressbar.NewOptions(total, progressbar.OptionSetWriter(a.stderr), progressbar.OptionSetDescription(what),
		progressbar.OptionShowCount(), progressbar.OptionShowIts(), progressbar.OptionSetItsString(unit),
		progressbar.OptionThrottle(100*time.Millisecond), progressbar.OptionClearOnFinish())
}

// importLine is one line of an import stream.
type importLine struct {
	Path    string        `json:"path"`
	Text    string        `json:"text,omitempty"`
	Deleted bool          `json:"deleted,omitempty"`
	Author  string        `json:"author"`
	Time    time.Time     `json:"time"`
	Summary string        `json:"summary"`
	Source  string        `json:"source,omitempty"`
	Parents *[]string     `json:"parents,omitempty"` // nil means the current heads; empty means none
	From    *importOrigin `json:"from,omitempty"`
}

type importOrigin struct {
	Path   string `json:"path"`
	Source string `json:"source"`
}

// importStream sends all pages of a folder in one stream.
func (a *app) importStream(ctx context.Context, f *sourceFolder, key string, e *editFlags) (t tally, err error) {
	start := time.Now()
	var refused []error // printed after the stream has ended
	t, err = a.stream(ctx, key, len(f.pages), func(send func(*importLine) error) error {
		for _, p := range f.pages {
			text, err := a.textToImport(ctx, f, p)
			if isRefusal(err) {
				refused = append(refused, err)
				continue
			}
			if err != nil {
				return err
			}
			err = send(&importLine{Path: p.name, Text: string(text), Author: e.author, Summary: e.summary, Time: start.UTC().Truncate(time.Second)})
			if err != nil {
				return err
			}
		}
		return nil
	})
	var p *problem
	if errors.As(err, &p) {
		return t, err // nothing was imported
	}
	for _, err := range refused {
		t.Failed++
		fmt.Fprintf(a.stderr, "erwik: %v\n", err)
	}
	t.Seconds = time.Since(start).Seconds()
	return t, err
}

// stream sends the lines of produce to the node, and follows its answer.
func (a *app) stream(ctx context.Context, key string, total int, produce func(send func(*importLine) error) error) (t tally, err error) {
	reader, writer := io.Pipe()
	defer reader.Close()
	sent := make(chan error, 1)
	go func() {
		w := bufio.NewWriterSize(writer, 256<<10)
		encoder := json.NewEncoder(w)
		encoder.SetEscapeHTML(false)
		err := produce(func(line *importLine) error { return encoder.Encode(line) })
		err = errors.Join(err, w.Flush())
		writer.CloseWithError(err)
		sent <- err
	}()
	response, err := a.open(ctx, http.MethodPost, "/-/api/v1/import", nil, key, reader, "application/x-ndjson")
	if err != nil {
		reader.Close()
		<-sent
		return t, err
	}
	defer response.Body.Close()
	bar := a.progress(total, "importing", "revisions")
	t, err = readProgress(response.Body, a.stderr, func(n int) { bar.Set(n) })
	bar.Finish()
	reader.Close()
	if sendErr := <-sent; sendErr != nil && !errors.Is(sendErr, io.ErrClosedPipe) { // otherwise the node has ended the stream
		err = fmt.Errorf("import: read source: %w", sendErr)
	}
	return t, err
}

// readProgress follows the answer to an import.
func readProgress(body io.Reader, messages io.Writer, step func(int)) (tally, error) {
	lines := json.NewDecoder(body)
	for {
		var p struct {
			tally
			Failures []struct {
				Path, Detail string
				Line         int
			}
			Final bool
			Error string
		}
		if err := lines.Decode(&p); err != nil {
			return p.tally, fmt.Errorf("import interrupted: %w. Run it again to continue", err)
		}
		for _, f := range p.Failures {
			fmt.Fprintf(messages, "erwik: %s: %s\n", f.Path, f.Detail)
		}
		step(p.Done + p.Skipped + p.Failed)
		if p.Error != "" {
			return p.tally, fmt.Errorf("import interrupted: %s. Run it again to continue", p.Error)
		}
		if p.Final {
			return p.tally, nil
		}
	}
}

// importEach saves the pages one by one, which needs no operator key.
func (a *app) importEach(ctx context.Context, f *sourceFolder, e *editFlags) (t tally, err error) {
	start := time.Now()
	bar := a.progress(len(f.pages), "importing", "pages")
	defer bar.Finish()
	for _, file := range f.pages {
		text, err := a.textToImport(ctx, f, file)
		if isRefusal(err) {
			t.Failed++
			fmt.Fprintf(a.stderr, "erwik: %v\n", err)
			continue
		}
		if err != nil {
			return t, err
		}
		before, err := a.pageText(ctx, file.name)
		if err != nil {
			return t, err
		}
		if before != nil && *before == string(text) {
			t.Skipped++
		} else {
			_, err := a.call(ctx, request{method: http.MethodPut, path: "pages/" + pagePath(file.name), body: map[string]any{
				"text": string(text), "summary": e.summary, "author": e.author, "base": e.base,
			}})
			var p *problem
			switch {
			case errors.As(err, &p) && p.Status/100 == 4 && p.Status != http.StatusUnauthorized:
				t.Failed++
				fmt.Fprintf(a.stderr, "erwik: %s: %v\n", file.file, err)
			case err != nil:
				return t, err
			default:
				t.Done++
			}
		}
		bar.Add(1)
	}
	t.Seconds = time.Since(start).Seconds()
	return t, nil
}

// textToImport reads the text of a page. It refuses an empty file if the page has a
// text.
func (a *app) textToImport(ctx context.Context, f *sourceFolder, s source) ([]byte, error) {
	text, err := f.readPage(s)
	if err != nil || len(bytes.TrimSpace(text)) > 0 {
		return text, err
	}
	there, err := a.pageText(ctx, s.name)
	if err == nil && there != nil && strings.TrimSpace(*there) != "" {
		err = &refusal{s.file, errors.New("skipped, because the file is empty and the page is not")}
	}
	return text, err
}

// pageText returns the text of a page, or nil if it does not exist.
func (a *app) pageText(ctx context.Context, name string) (*string, error) {
	p, err := a.page(ctx, name)
	if p == nil {
		return nil, err
	}
	return &p.Text, nil
}

// foundPage is a page on the node.
type foundPage struct {
	Text     string `json:"text"`
	Conflict bool   `json:"conflict"`
}

// page returns a page, or nil if it does not exist.
func (a *app) page(ctx context.Context, name string) (*foundPage, error) {
	var p foundPage
	_, err := a.get(ctx, "pages/"+pagePath(name), nil, &p)
	var missing *problem
	if errors.As(err, &missing) && missing.Status == http.StatusNotFound {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	return &p, nil
}
