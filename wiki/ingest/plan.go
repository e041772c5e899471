package ingest

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/merge/blockmerge"
	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/page/editkind"
	"github.com/erwik/erwik/wiki/rename"
)

// plan is the outcome for an item, with the commits that bring it about.
type plan struct {
	api.ImportResult
	version *storage.Draft // the source's content
	merge   *storage.Draft // joins version and the wiki's edits
}

func failure(item api.ImportItem, err error) *plan {
	return &plan{ImportResult: api.ImportResult{Path: item.Path, Outcome: api.ImportFailed, Detail: err.Error()}}
}

// incoming is a valid item.
type incoming struct {
	api.ImportItem
	record   page.Record
	draft    storage.Draft
	content  string     // as in target
	exported []exported // the versions that the request names for it
}

func (in *incoming) isFile() bool { return in.SHA256 != "" }

func (in *incoming) isEmpty(content string) bool {
	return strings.TrimSpace(content) == "" || in.isFile() && content == fmt.Sprintf("%x", sha256.Sum256(nil))
}

func (b *Batch) validate(item api.ImportItem) (in *incoming, err error) {
	in = &incoming{ImportItem: item, record: page.Record{Author: item.Author, Summary: item.Summary, Time: item.Time, Content: b.Upload}}
	switch {
	case !b.Options.DryRun && (item.Deleted || in.isFile() && b.Upload == nil):
		return nil, errors.New(`"deleted" and "sha256" need "dry_run"`)
	case in.isFile():
		in.content = item.SHA256
		in.record.File, err = page.ParseFileName(item.Path)
	default:
		in.record.Text = page.PlainText([]byte(item.Text))
		in.content = string(in.record.Text)
		in.record.Name, err = page.ParseName(item.Path)
	}
	if err == nil {
		in.record.Source = markOf(b.Options.Source)
		in.draft, err = in.record.Draft()
	}
	return in, err
}

func (b *Batch) plan(ctx context.Context, item api.ImportItem, exported map[string][]exported) (*plan, error) {
	in, err := b.validate(item)
	if err != nil {
		return failure(item, err), nil
	}
	if in.First == "" { // a history finds its page by its own revisions
		in.exported = exported[in.draft.Path]
	}
	t, err := b.findTarget(ctx, in)
	if err != nil {
		return nil, err
	}
	if t == nil {
		return b.planLost(in)
	}
	if !in.isFile() && !in.Deleted && in.content != t.content {
		if err := rename.CheckOne(b.Readers, string(in.record.Name), t.name); err != nil { // the wiki has renamed the page
			return failure(item, fmt.Errorf("%w. If that is intended, give it the new name in the source", err)), nil
		}
	}
	if skip, err := b.planErased(ctx, in, t); skip != nil || err != nil {
		return skip, err
	}
	p := &plan{ImportResult: api.ImportResult{Path: t.name, Outcome: api.ImportUnchanged, Incomplete: t.incomplete}}
	if err := b.noteErased(p, in); err != nil {
		return nil, err
	}
	switch {
	case in.Deleted && (t.vacant || !t.live):
	case t.vacant:
		p.save(api.ImportCreated, in, t, t.parents())
	case b.Options.Overwrite && !in.Deleted:
		if !in.equals(t) {
			p.save(api.ImportOverwritten, in, t, t.parents())
			err = b.compare(ctx, p, in, t)
		}
	case !t.live:
		p.Outcome = api.ImportKeptDeleted
		err = b.compare(ctx, p, in, t)
	default:
		err = b.reconcile(ctx, p, in, t)
	}
	if p.version != nil && len(in.exported) > 0 {
		if refusal := b.checkExported(in, t); refusal != nil {
			return failure(item, refusal), err
		}
	}
	if p.version != nil && !t.live {
		name, _ := page.ShownPath(t.path)
		if refusal := b.Pages.CheckNewName(name); refusal != nil {
			return failure(item, refusal), err
		}
	}
	if p.version != nil && !t.vacant && in.First == "" && in.isEmpty(in.content) && !in.isEmpty(t.content) {
		return failure(item, errors.New("skipped, because the file is empty and its version in the wiki is not")), err
	}
	return p, err
}

func (in *incoming) equals(t *target) bool {
	return t.live && !t.conflict && !in.Deleted && in.content == t.content
}

// save plans the commit of the source's content.
func (p *plan) save(outcome api.ImportOutcome, in *incoming, t *target, parents []storage.Hash) {
	d := in.draft
	d.Path, d.Parents, d.CheckHeads, d.IfHeads = t.path, parents, true, t.heads
	p.Outcome, p.version = outcome, &d
}

// compare tells a dry run whether this source has imported something like the item under its name.
func (b *Batch) compare(ctx context.Context, p *plan, in *incoming, t *target) error {
	if !b.Options.DryRun {
		return nil
	}
	l, err := b.trace(ctx, in, t)
	if l.last != nil {
		p.Resemblance = l.resemblance(in)
	}
	return err
}

// reconcile plans an item whose page or file exists.
func (b *Batch) reconcile(ctx context.Context, p *plan, in *incoming, t *target) error {
	l, err := b.trace(ctx, in, t)
	if err != nil {
		return err
	}
	if l.witness != nil && !in.isEmpty(in.content) {
		p.Origin, p.OtherSource = l.witness.origin(), l.witness.isMarked()
	}
	p.Resemblance = l.resemblance(in)
	switch {
	case l.known || in.equals(t):
		return nil
	case l.base == nil:
		p.save(api.ImportConflict, in, t, nil)
		return nil
	case !t.conflict && l.base.content == t.content:
		p.save(api.ImportUpdated, in, t, t.parents())
		return nil
	}
	var parents []storage.Hash
	if l.base.Path == t.path { // a commit cannot follow one from before a rename
		parents = []storage.Hash{l.base.Hash}
	}
	p.save(api.ImportConflict, in, t, parents)
	if t.conflict || in.isFile() || in.Deleted || b.Pages.Erasures().Check(t.heads...) != nil {
		return nil
	}
	merged, err := blockmerge.Merge(ctx, l.base.content, in.content, t.content)
	if clashes := merged.Clashes; len(clashes) > 0 && parents != nil { // readers see the two heads as a merge to check
		p.Outcome, p.Warnings = api.ImportMerged, blockmerge.Describe(clashes)
	}
	if err != nil || !merged.Clean() {
		return err
	}
	text := []byte(merged.Text())
	if err := page.CheckText(text); err != nil {
		*p = *failure(in.ImportItem, fmt.Errorf("merge with the wiki's edits: %w", err))
		return nil
	}
	p.Outcome = api.ImportMerged
	p.Warnings = merged.Warnings()
	p.merge = &storage.Draft{
		Kind: storage.KindPage, Path: t.path, Content: text, Author: storage.Ident{Name: in.draft.Author.Name}, Message: editkind.ImportMergeSummary,
		Parents: slices.DeleteFunc(t.parents(), func(h storage.Hash) bool { return h == l.base.Hash }),
	}
	editkind.Mark(p.merge, editkind.Import)
	return nil
}
