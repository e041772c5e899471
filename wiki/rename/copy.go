package rename

import (
	"context"
	"fmt"
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/markdown"
	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/page/editkind"
	"github.com/erwik/erwik/wiki/scoped"
)

const (
	// maxCopiedFiles is how many files a page may have that is duplicated. All are saved as a whole.
	maxCopiedFiles = 1000
	// copySummary has no name, because the copy may get other readers than the original.
	copySummary = "duplicated a page"
)

// CopyRequest asks for a new page with the text and the files of another.
type CopyRequest struct {
	From, To page.Name
	Title    string // of the copy; if it is empty, the names decide
	Author   string
	WithRule bool // the rule that the original has of its own narrows the readers of the copy
	Confirm  bool // it may have wider readers
}

// copyPlan is the plan of a move whose old names stay.
type copyPlan struct{ plan }

// Copy duplicates a page with its files, without history, comments and the pages below. It returns the pages whose
// links now lead to the copy, because [KeepLinks] has had to leave them.
//
// Errors: *[scoped.ChangeError], *[page.EditError], [page.ErrNoPage], [page.ErrPageExists], [page.ErrInConflict].
func Copy(ctx context.Context, w Wiki, r CopyRequest) (redirected []page.Name, err error) {
	p, err := newCopyPlan(ctx, w, r)
	if err != nil {
		return nil, err
	}
	step, err := p.copyPage(ctx)
	if err != nil {
		return nil, err
	}
	files, err := p.copyFiles()
	if err != nil {
		return nil, err
	}
	if !r.Confirm {
		if err := p.checkReaders(); err != nil {
			return nil, err
		}
	}
	if err := p.readers.Save(ctx); err != nil {
		return nil, err
	}
	step = append(step, files...)
	if err := w.Pages.KeepLinks(ctx, w.Pages.CreationOf(step)); err != nil {
		return nil, err
	}
	redirected = p.capturedLinks()[p.to]
	slices.Sort(redirected)
	taken := func(int) (page.Step, error) { return nil, page.ErrBusy }
	_, err = w.Pages.Move(ctx, editkind.Duplicate, r.Author, copySummary, []page.Step{step}, taken)
	return slices.Compact(redirected), err
}

func newCopyPlan(ctx context.Context, w Wiki, r CopyRequest) (*copyPlan, error) {
	readers, err := w.Readers.Plan()
	if err != nil {
		return nil, err
	}
	p := &copyPlan{plan{wiki: w, readers: readers, from: string(r.From), to: string(r.To)}}
	p.Title = r.Title
	p.names = map[string]string{p.from: p.to}
	if err := readers.CheckWrite(p.to); err != nil {
		return nil, err
	}
	if !w.Pages.IsLive(r.From) {
		return nil, fmt.Errorf("duplicate %q: %w", r.From, page.ErrNoPage)
	}
	if err := w.Links.Await(ctx); err != nil {
		return nil, err
	}
	if err := readers.Copy(p.from, p.to, r.WithRule); err != nil {
		return nil, err
	}
	if err := readers.CheckCapitals(p.to); err != nil {
		return nil, err
	}
	return p, p.nameFiles()
}

// nameFiles puts the copies of the files below the new page: of those below the original, and those that only it uses.
func (p *copyPlan) nameFiles() error {
	files := slices.DeleteFunc(LiveFilesOf(p.wiki, page.Name(p.from)), p.isLinkedByOthers)
	err := eachBelow(p.wiki.Pages.Files, p.from+"/", func(f *page.File) error {
		if p.isOwnFile(owner{from: p.from, to: p.to, now: p.from}, f.Name.Shown(), true) {
			files = append(files, f.Name.Shown())
		}
		return nil
	})
	if err != nil {
		return err
	}
	files = slices.Compact(slices.Sorted(slices.Values(files)))
	files = slices.DeleteFunc(files, p.staysClosed)
	if len(files) > maxCopiedFiles {
		return &page.EditError{Field: "from", Why: fmt.Sprintf("the page has more than %d files", maxCopiedFiles)}
	}
	for len(files) > 0 {
		for _, file := range files {
			p.names[file] = p.nextName(file)
		}
		// A copy that would take the place of another file in some page gets the next number.
		captured := p.capturedLinks()
		files = slices.DeleteFunc(files, func(file string) bool { return captured[p.names[file]] == nil })
	}
	return nil
}

// staysClosed reports whether a file is closed to some readers of the original and of the copy. Consent to the readers
// of the text does not cover it, so the copy only links to it.
func (p *copyPlan) staysClosed(file string) bool {
	return p.readers.Widens(file, p.from) && p.readers.Widens(file, p.to)
}

// nextName returns a name for the copy of a file that was not tried yet, and notes it.
func (p *copyPlan) nextName(file string) string {
	name := p.freeName(page.FilesFolder + path.Join(p.to, path.Base(file)))
	p.take(name)
	return name
}

// capturedLinks returns, by new names, the pages with a link that would leave its target for that name.
func (p *copyPlan) capturedLinks() map[string][]page.Name {
	preview := p.wiki.Links.PreviewCopy(p.names, p.readers)
	captured := map[string][]page.Name{}
	for from, links := range preview.Candidates() {
		for _, l := range links {
			was, exists := l.Find(preview.Before(from))
			now, _ := l.Find(preview.After(from))
			if exists && now != was {
				captured[now] = append(captured[now], from)
			}
		}
	}
	return captured
}

// checkReaders returns a *[scoped.ChangeError] if somebody gets the copy who does not get the original.
func (p *copyPlan) checkReaders() error {
	webhooks, err := p.readers.NewWebhooks(maps.All(p.names))
	if err != nil {
		return err
	}
	var gains []authz.ReaderChange
	for _, change := range changesOf(p.readers, p.pairs()) {
		change.Lose = nil // they keep the original
		if len(change.Gain) > 0 {
			gains = append(gains, change)
		}
	}
	if len(gains)+len(webhooks) == 0 {
		return nil
	}
	return &scoped.ChangeError{From: p.from, To: p.to, Changes: gains, Webhooks: webhooks, Opened: p.opened()}
}

func (p *copyPlan) copyPage(ctx context.Context) (page.Step, error) {
	from, err := p.wiki.Pages.Page(ctx, page.Name(p.from))
	if err != nil {
		return nil, err
	}
	to, err := p.wiki.Pages.Page(ctx, page.Name(p.to))
	if err != nil {
		return nil, err
	}
	if err := page.CheckMove(from, to); err != nil {
		return nil, err
	}
	links := Relinker{names: p.names, preview: p.wiki.Links.PreviewCopy(p.names, p.readers), markdown: p.wiki.Markdown}
	isKnown := func(_ markdown.Reference, target string) bool { return !p.readers.Widens(target, p.to) }
	text, _, err := links.Rewrite(ctx, from, to.Name, isKnown)
	if err != nil {
		return nil, err
	}
	if p.Title != "" {
		text, err = SetTitle(ctx, p.wiki.Markdown, text, to.Name, p.Title)
	} else {
		text, err = titleOfCopy(ctx, p.wiki.Markdown, text, from.Name.Title(), to.Name.Title())
	}
	if err != nil {
		return nil, err
	}
	return page.EditStep(to, text), nil
}

func (p *copyPlan) copyFiles() (drafts []storage.Draft, err error) {
	for _, pair := range p.pairs() {
		name, isFile := strings.CutPrefix(pair.From, page.FilesFolder)
		if !isFile {
			continue
		}
		target, err := page.ParseFileName(strings.TrimPrefix(pair.To, page.FilesFolder))
		if err != nil {
			return nil, err
		}
		from, err := p.wiki.Pages.File(page.FileName(name))
		if err != nil {
			return nil, err
		}
		to, err := p.wiki.Pages.File(target)
		if err != nil {
			return nil, err
		}
		if !from.Live || to.Live {
			return nil, fmt.Errorf("duplicate %q: %w", name, page.ErrBusy)
		}
		content := from.Shown.Manifest.Encode()
		drafts = append(drafts, storage.Draft{Kind: storage.KindFile, Path: target.Path(), Content: content, Parents: to.Heads})
	}
	return drafts, nil
}
