package catalog

import (
	"bytes"
	"context"
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/markdown"
	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/page/editkind"
	"github.com/erwik/erwik/wiki/rename"
)

// maxSplitPages bounds the pages whose links to a file are traced to their authors.
const maxSplitPages = 100

// SplitUploads ends a conflict between files that two nodes have uploaded under one name. The node self
// gives its file another name, unless it is the one that readers get, and changes the links that were
// written on this node. The conflict stays if it is unsure which file a link means, or if none means
// this node's file. It returns [storage.ErrHeadsMoved] if a save came between, and
// [storage.ErrMissingChunk] while the other file is on its way.
func (c *Catalog) SplitUploads(ctx context.Context, name page.FileName, self storage.NodeID) error {
	f, err := c.pages.File(name)
	if err != nil || len(f.Heads) != 2 || len(f.Versions) != 2 {
		return err
	}
	kept, own := f.Versions[0], f.Versions[1]
	if kept.Manifest == nil || own.Manifest == nil || own.Log.Node != self || kept.Log.Node == self {
		return nil
	}
	if unrelated, err := c.pages.Unrelated(kept.Hash, own.Hash); err != nil || !unrelated {
		return err
	}
	if kept.Missing > 0 {
		return storage.ErrMissingChunk
	}
	ending := path.Ext(string(name))
	renamed, err := page.ParseFileName(fmt.Sprintf("%s-%.6s%s", strings.TrimSuffix(string(name), ending), own.Hash, ending))
	if err != nil || c.pages.FileLive(renamed) || c.Readers.Widens(name.Shown(), renamed.Shown()) {
		return nil // there is no such name to give
	}
	relinker := rename.NewRelinker(c.WithLinks(), map[string]string{name.Shown(): renamed.Shown()})
	linking := relinker.LinkingPages()
	if len(linking) > maxSplitPages {
		return nil
	}
	var step page.Step
	for _, from := range linking {
		edit, sure, err := c.relinkUpload(ctx, relinker, page.Name(from), self, kept.Log.Node)
		if err != nil || !sure {
			return err
		}
		step = append(step, edit...)
	}
	if len(step) == 0 {
		return nil
	}
	step = slices.Insert(step, 0, storage.Draft{Kind: storage.KindFile, Path: renamed.Path(), Content: own.Manifest.Encode()})
	step = append(step, storage.Draft{Kind: storage.KindFile, Path: name.Path(), Content: kept.Manifest.Encode(), Parents: f.Heads})
	summary := fmt.Sprintf("two nodes got different files named %s; one is %s now", path.Base(string(name)), path.Base(string(renamed)))
	_, err = c.pages.Move(ctx, editkind.Move, own.Author.Name, summary, []page.Step{step}, func(int) (page.Step, error) { return nil, storage.ErrHeadsMoved })
	return err
}

// relinkUpload returns the edit that changes a page's links to the file, where they were written on the
// node self. It is not sure if a link comes from neither of the two nodes.
func (c *Catalog) relinkUpload(ctx context.Context, relinker *rename.Relinker, name page.Name, self, other storage.NodeID) (edit page.Step, sure bool, err error) {
	p, err := c.pages.Page(ctx, name)
	if err != nil || !p.Live || p.Conflict {
		return nil, false, err
	}
	lines, more, err := c.pages.Blame(ctx, name, 0, page.MaxBlame)
	if err != nil || more {
		return nil, false, err
	}
	sure = true
	isOwn := func(l markdown.Reference, _ string) bool {
		var writer storage.NodeID
		if at := bytes.Count(p.Text[:l.Start], []byte("\n")); at < len(lines) && lines[at].By != nil && !lines[at].Earlier {
			writer = lines[at].By.Log.Node
		}
		sure = sure && (writer == self || writer == other)
		return writer == self
	}
	text, changed, err := relinker.Rewrite(ctx, p, name, isOwn)
	if changed {
		edit = page.EditStep(p, text)
	}
	return edit, sure, err
}

// LinkedFiles returns the files that a page links to, by their names below [page.FilesFolder]. Some may be missing,
// since any link that leads nowhere can mean a file that was deleted or renamed.
func (c *Catalog) LinkedFiles(name page.Name) (files []page.Name) {
	writers := c.followRules()
	c.mu.RLock()
	defer c.mu.RUnlock()
	if e := c.byName[string(name)]; e != nil {
		from := c.indexedLinks(e, writers)
		for _, l := range e.links {
			to, exists := l.reference().Find(from)
			switch {
			case strings.HasPrefix(to, page.FilesFolder):
				files = append(files, page.Name(to))
			case !exists && to != "":
				files = append(files, page.Name(page.FilesFolder+to))
			}
		}
	}
	return files
}
