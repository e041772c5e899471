package exporter

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/apiclient"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/manifest"
	"github.com/erwik/erwik/wiki/page"
)

// This file has what an export asks of the node.

const stillCopying = "the node is still copying the wiki"

// readStatus finds out whether the node can give the whole wiki, and watches its later answers for that.
func (e *export) readStatus(ctx context.Context) (err error) {
	e.status, _, err = apiclient.Get[api.Status](ctx, e.node, "status", nil)
	if apiclient.Status(err) == http.StatusForbidden {
		// The caller may read only some folders, as an external user does. Such an export never counts as complete, and
		// the answers still say whether the node is copying.
		e.status, e.isStatusHidden, err = api.Status{Ready: true, Partial: true}, true, nil
	}
	if err != nil {
		return err
	}
	e.Partial = e.status.Partial
	switch {
	case e.status.Copying != nil:
		e.Incomplete, e.IsBehind = stillCopying, true
	case !e.status.Ready:
		e.Incomplete = "the node is not ready: " + e.status.Reason
	case e.Partial:
		e.Incomplete = "access rules may hide pages from you"
	}
	if s := e.status.Shortage; s != nil {
		e.Warnings = append(e.Warnings, s.Describe()+"; the export gets them through its neighbors, and names any that fail")
	}
	tell := e.node.Outdated
	e.node.Outdated = func(path string) {
		e.Incomplete, e.IsBehind = cmp.Or(e.Incomplete, stillCopying), true
		if tell != nil {
			tell(path)
		}
	}
	return nil
}

// readRules sets the rules that the entries get. It reports whether the caller's token may open pages that are closed
// to visitors.
func (e *export) readRules(ctx context.Context) (isClosed bool, err error) {
	list, _, err := apiclient.Get[api.List[api.ReadRule]](ctx, e.node, "import/rules", nil)
	if err == nil {
		e.rules = manifest.NewRules(list.Items)
	} else if apiclient.Status(err) != http.StatusNotFound { // a node of 0.8.0 does not say
		return false, err
	}
	if e.node.Key == "" {
		return false, nil
	}
	visitor := &apiclient.Client{URL: e.node.URL, HTTP: e.node.HTTP}
	status, _, err := apiclient.Get[api.Status](ctx, visitor, "status", nil)
	hasTopRule := slices.ContainsFunc(list.Items, func(r api.ReadRule) bool { return r.Folder == "/" })
	if err != nil && e.rules != nil && !hasTopRule { // then the node itself shuts visitors out
		e.rules["/"] = api.ReadByUsers
	}
	return err != nil || status.Partial, nil
}

// copyAll writes the pages and files that this export has not met yet.
func (e *export) copyAll(ctx context.Context) error {
	byName := url.Values{"order": {"name"}} // a new edit must not move pages
	err := apiclient.Each(ctx, e.node, "pages", byName, func(p api.PageItem, _ json.RawMessage) error { return e.copyPage(ctx, p.Path) })
	if err != nil {
		return err
	}
	return apiclient.Each(ctx, e.node, "files", url.Values{}, func(f api.File, _ json.RawMessage) error { return e.copyFile(ctx, f) })
}

func (e *export) copyPage(ctx context.Context, name string) error {
	if e.current[identity{manifest.Page, name}] != "" {
		return nil
	}
	p, _, err := apiclient.Get[api.Page](ctx, e.node, "pages/"+escape(name), nil)
	if apiclient.Status(err) == http.StatusNotFound {
		return nil // deleted in the meantime
	}
	if err != nil {
		return err
	}
	entry := manifest.Entry{Path: page.Name(name).File(), Name: name, Kind: manifest.Page, Author: p.Author, Heads: p.Heads}
	if p.Time != nil {
		entry.Time = *p.Time
	}
	e.noteConflict(name, p.Conflict)
	e.Progress("exporting", e.Pages+1, int(e.status.Pages))
	return e.write(ctx, entry, strings.NewReader(p.Text), &e.Pages)
}

func (e *export) copyFile(ctx context.Context, f api.File) error {
	if e.current[identity{manifest.Attachment, f.Path}] != "" {
		return nil
	}
	entry := manifest.Entry{
		Path: page.FileName(f.Path).Disk(), Name: f.Path, Kind: manifest.Attachment, Author: f.Author, Time: f.Time, Heads: f.Heads,
	}
	exact := url.Values{"gps": {"keep"}} // a visitor would otherwise get other bytes than the wiki has
	response, err := e.node.Open(ctx, apiclient.Request{Path: "/" + page.FilesFolder + escape(f.Path), Query: exact})
	if apiclient.Status(err) != 0 {
		e.fail(entry, err)
		return nil
	}
	if err != nil {
		return fmt.Errorf("export file %q: %w", f.Path, err)
	}
	defer response.Body.Close()
	e.noteConflict(f.Path, f.Conflict)
	err = e.write(ctx, entry, download{response.Body}, &e.Files)
	broken, isBroken := errors.AsType[brokenDownload](err)
	if !isBroken || ctx.Err() != nil {
		return err
	}
	// A node learns only during its answer that no neighbor has the rest. If it has stopped, the next request fails.
	if f.Missing > 0 {
		e.fail(entry, fmt.Errorf("part of it is missing at this node, and %w", broken))
	} else {
		e.fail(entry, broken)
	}
	return nil
}

// download marks the errors of a response's body, to tell them from those of the folder.
type download struct{ body io.Reader }

func (d download) Read(b []byte) (int, error) {
	n, err := d.body.Read(b)
	if err != nil && !errors.Is(err, io.EOF) {
		err = brokenDownload{err}
	}
	return n, err
}

type brokenDownload struct{ cause error }

func (b brokenDownload) Error() string { return "the download broke off: " + b.cause.Error() }

func (e *export) noteConflict(name string, conflict bool) {
	if conflict {
		e.Conflicts = append(e.Conflicts, name)
	}
}

// write writes the file of an entry, and counts it.
func (e *export) write(ctx context.Context, entry manifest.Entry, content io.Reader, count *int) error {
	entry.Rule = e.rules.Of(entry.Name)
	usual := manifest.WithDashes(entry.Path, e.folder.has)
	entry.Path = manifest.WithoutClash(usual, e.folder.isTaken)
	if entry.Path != usual {
		e.Warnings = append(e.Warnings, fmt.Sprintf("%q is written as %q, because its path is taken", entry.Name, entry.Path))
	}
	known, err := e.knowsEarlier(ctx, entry)
	if err != nil {
		return err
	}
	if earlier, listed := e.folder.earlierAt(entry.Path); !listed || known && e.folder.isChanged(earlier) {
		e.edited[entry.Path] = true
	}
	entry.SHA256, err = e.folder.write(entry.Path, content, !known || e.edited[entry.Path])
	if _, unfit := errors.AsType[pathError](err); unfit {
		e.fail(entry, err)
		return nil
	}
	if err != nil {
		return fmt.Errorf("export %q: %w", entry.Name, err)
	}
	e.current[identity{entry.Kind, entry.Name}] = entry.Path
	e.entries[entry.Path] = entry
	*count++
	return nil
}

// knowsEarlier reports whether the node has the version that an entry replaces, if there is one. Otherwise the folder
// may have its only copy.
func (e *export) knowsEarlier(ctx context.Context, entry manifest.Entry) (bool, error) {
	earlier, listed := e.folder.earlierAt(entry.Path)
	if !listed || slices.Equal(earlier.Heads, entry.Heads) {
		return true, nil
	}
	return e.held(ctx, earlier.Heads)
}

// fail records a page or file that was not written. The export continues.
func (e *export) fail(entry manifest.Entry, err error) {
	e.current[identity{entry.Kind, entry.Name}] = entry.Path
	e.Failed = append(e.Failed, fmt.Errorf("%q: %w", entry.Name, err))
	e.Incomplete = cmp.Or(e.Incomplete, "some pages or files were not exported")
}

// readOrder returns how editors have arranged the folders.
func (e *export) readOrder(ctx context.Context) ([]api.FolderOrder, error) {
	list, _, err := apiclient.Get[api.List[api.FolderOrder]](ctx, e.node, "order", nil)
	return list.Items, err
}

// held reports whether the node had all of some commits when the export began. If its status is hidden, it
// reports whether the node has them now, which is enough because nothing is pruned then.
func (e *export) held(ctx context.Context, commits []storage.Hash) (bool, error) {
	for _, commit := range commits {
		story, _, err := apiclient.Get[api.Story](ctx, e.node, "commits/"+commit.String(), nil)
		if apiclient.Status(err) == http.StatusNotFound {
			return false, nil
		}
		if err != nil {
			return false, err
		}
		if story.Sequence == 0 || !e.isStatusHidden && story.Sequence > e.status.Vector[story.Log] { // it has only heard of it
			return false, nil
		}
	}
	return len(commits) > 0, nil
}

func escape(name string) string { return (&url.URL{Path: name}).EscapedPath() }
