// Package exporter copies the pages and files of a node into a folder, with a manifest from which an import makes the
// same wiki.
//
// A file is replaced only by a whole new version, and removed only on request. Its content is given up only if the node
// holds the very commits that it was exported from. So an empty node, an older backup or another wiki never destroys a
// good copy.
package exporter

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/apiclient"
	"github.com/erwik/erwik/internal/lib/filesys"
	"github.com/erwik/erwik/internal/lib/words"
	"github.com/erwik/erwik/wiki/manifest"
)

// Options configure an export. Progress is required.
type Options struct {
	Prune    bool // remove the files of pages and attachments that are gone
	Progress func(stage string, done, total int)
}

// Result is what an export did.
type Result struct {
	Pages, Files int
	Failed       []error // pages and files that were not written
	Warnings     []string
	Conflicts    []string // of which only one version was written
	IsBehind     bool     // the node is still copying the wiki
	Partial      bool     // access rules restrict the caller
	// Incomplete says why the export may lack something, if it may. Nothing counts as gone then.
	Incomplete string
	Stale      Stale
	// Replaced are the paths whose earlier versions the node lacks. These are now in [ReplacedFolder].
	Replaced []string
}

// export is one run.
type export struct {
	Options
	Result
	node    *apiclient.Client
	status  api.Status // from before anything was listed
	rules   manifest.Rules
	folder  *folder
	earlier manifest.Manifest
	entries map[string]manifest.Entry // by path: the earlier ones, until they are replaced or removed
	current map[identity]string       // the paths of what the wiki has, also if it could not be written
	edited  map[string]bool           // written paths at which a file, if there was one, was not as an export had left it

	isStatusHidden bool // the caller may not see the node, so status has no figures
}

// identity tells the pages and files of a wiki apart.
type identity struct {
	kind manifest.Kind
	name string
}

// Run exports a wiki to a directory, which it creates if need be.
func Run(ctx context.Context, node apiclient.Client, dir string, o Options) (Result, error) {
	folder, err := openFolder(dir)
	if err != nil {
		return Result{}, err
	}
	defer folder.Close()
	e := &export{Options: o, node: &node, folder: folder, entries: map[string]manifest.Entry{}, current: map[identity]string{}}
	e.edited = map[string]bool{}
	if err := e.readStatus(ctx); err != nil {
		return Result{}, err
	}
	e.readManifest()
	m := e.earlier
	err = e.run(ctx, &m)
	// Also after an error, the manifest must describe the files that were written.
	err = errors.Join(err, e.writeManifest(m))
	e.reportReplaced()
	if len(folder.stripped) > 0 {
		count := words.Count(len(folder.stripped), "file")
		e.Warnings = append(e.Warnings, fmt.Sprintf("the owner or some attributes of %s could not be kept, such as %q", count, folder.stripped[0]))
	}
	return e.Result, err
}

// reportReplaced names the files that were moved aside, by their reason.
func (e *export) reportReplaced() {
	var edited []string
	for _, file := range e.folder.replaced {
		if e.edited[file] {
			edited = append(edited, strconv.Quote(file))
		} else {
			e.Replaced = append(e.Replaced, file)
		}
	}
	if len(edited) > 0 {
		e.Warnings = append(e.Warnings, fmt.Sprintf("replaced what was added or changed in the folder: %s. The earlier files are in %s", words.List(edited), ReplacedFolder))
	}
}

func (e *export) run(ctx context.Context, m *manifest.Manifest) error {
	isClosed, err := e.readRules(ctx)
	if err != nil {
		return err
	}
	m.Closed = m.Closed || isClosed // for good, since stale files may be closed ones
	if err := e.copyAll(ctx); err != nil {
		return err
	}
	if e.Prune { // a page that was renamed during the listing may have been in neither place
		if err := e.copyAll(ctx); err != nil {
			return err
		}
	}
	if err := e.settleStale(ctx); err != nil {
		return err
	}
	order, err := e.readOrder(ctx)
	if err != nil {
		return err
	}
	if e.Incomplete != "" || len(e.Stale.Unknown) > 0 {
		order = joinOrders(e.earlier.Order, order)
	}
	m.Order = order
	return nil
}

func (e *export) readManifest() {
	var err error
	e.earlier, err = manifest.Read(e.folder.FS())
	if err != nil {
		e.Warnings = append(e.Warnings, err.Error()+"; it is written anew")
	}
	for _, entry := range e.earlier.Entries {
		e.entries[entry.Path] = entry
		key := filesys.Fold(entry.Path)
		e.folder.earlier[key] = append(e.folder.earlier[key], entry)
	}
}

func (e *export) writeManifest(m manifest.Manifest) error {
	m.Entries = slices.AppendSeq([]manifest.Entry{}, maps.Values(e.entries))
	slices.SortFunc(m.Entries, func(a, b manifest.Entry) int { return strings.Compare(a.Path, b.Path) })
	text, err := m.Encode()
	if err == nil {
		_, err = e.folder.write(manifest.File, bytes.NewReader(text), false)
	}
	if err != nil {
		return fmt.Errorf("export %s: %w", manifest.File, err)
	}
	return nil
}

// joinOrders returns one order for each folder, and prefers those of the first list.
func joinOrders(preferred, others []api.FolderOrder) []api.FolderOrder {
	all := slices.Concat(preferred, others)
	slices.SortStableFunc(all, func(a, b api.FolderOrder) int { return strings.Compare(a.Folder, b.Folder) })
	return slices.CompactFunc(all, func(a, b api.FolderOrder) bool { return a.Folder == b.Folder })
}
