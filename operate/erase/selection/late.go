package selection

import (
	"cmp"
	"context"
	"crypto/sha256"
	"errors"
	"io"
	"slices"
	"unicode/utf8"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/operate/erase/ledger"
	"github.com/erwik/erwik/operate/erase/pattern"
	"github.com/erwik/erwik/storage"
)

// maxForms is how many spellings of an erased text a node looks for.
const maxForms = 8

// Late selects the copies that the writer of a record could not see. Call it while this node still has the contents of
// the record's targets. known are the texts of earlier erasures, as far as it has learnt them.
func (f Selector) Late(ctx context.Context, r *ledger.Record, known []*pattern.Pattern) (*Selection, error) {
	s := f.begin(r.Kind)
	s.earlier, s.listed = r, map[storage.Hash]bool{}
	s.Choices = r.Choices
	s.doubtful = map[storage.Hash]pattern.Match{}
	l := &lateSearch{Selection: s, known: known}
	if err := l.readTargets(); err != nil {
		return nil, err
	}
	notComment := func(k storage.Kind) bool { return k != storage.KindRecord }
	if err := s.scan(ctx, notComment, l.visit); err != nil {
		return nil, err
	}
	if err := l.followEdits(ctx); err != nil {
		return nil, err
	}
	if err := s.addComments(ctx); err != nil {
		return nil, err
	}
	l.completeReview()
	return s, nil
}

type lateSearch struct {
	*Selection
	known    []*pattern.Pattern
	contents contentSet
	texts    map[storage.Hash]bool // targets that are revisions of pages, whose descendants may be copies
	edits    []storage.Revision    // all that were not searched before
}

// readTargets learns from the targets that are here what was erased.
func (l *lateSearch) readTargets() (err error) {
	l.texts = map[storage.Hash]bool{}
	var forms []string
	var here []storage.Hash
	first := l.earlier.Commit.Arrival
	for _, t := range l.earlier.Targets {
		l.listed[t.Commit] = true
		r, err := l.store.Revision(t.Commit)
		if errors.Is(err, storage.ErrNotFound) || err == nil && !r.Erasable() {
			continue
		}
		if err != nil {
			return err
		}
		here, first = append(here, t.Commit), min(first, r.Arrival)
		l.byPath[r.Path] = nil
		l.texts[t.Commit] = r.Kind == storage.KindPage
		form, err := l.readMatch(t)
		if err != nil {
			return err
		}
		if form != "" && utf8.ValidString(form) && len(forms) < maxForms && !slices.Contains(forms, form) {
			forms = append(forms, form)
		}
	}
	if l.earlier.IsLate() {
		l.since = first
	}
	l.Pattern, _ = pattern.New(forms...) // without one, edits are kept for a review
	l.Pattern = l.Pattern.With(l.Options)
	l.contents, err = l.contentsOf(here)
	return err
}

// readMatch returns the erased text, or "" if this node does not have it.
func (l *lateSearch) readMatch(t ledger.Target) (string, error) {
	if !t.Found() || t.Length > pattern.MaxMatch {
		return "", nil
	}
	r, err := l.reconstruct(t.Commit, len(l.known))
	if err != nil || r.Erased {
		return "", err
	}
	content, err := l.open(r.Commit, r.Content)
	if err != nil {
		return "", err
	}
	defer content.Close()
	form := make([]byte, t.Length)
	searched := pattern.WithScene(content) // the place may lie in the scene of a drawing
	if _, err = io.CopyN(io.Discard, searched, t.At); err == nil {
		_, err = io.ReadFull(searched, form)
	}
	if errors.Is(err, storage.ErrNotFound) || errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF) {
		return "", nil
	}
	if t.Escaped {
		return pattern.Unescape(string(form)), err
	}
	return string(form), err
}

// reconstruct reads a commit. If two texts were erased from a page in a row, the second stands only in the revision that
// has cleaned the first, and that arrives as a stub. So it repeats up to some cleanings, as far as the hashes agree.
func (l *lateSearch) reconstruct(h storage.Hash, cleanings int) (storage.Record, error) {
	r, err := l.store.Record(h)
	if err != nil || !r.Erased || cleanings == 0 || r.Kind != storage.KindPage || !isCleaning(r.Commit) || len(r.Parents) != 1 {
		return r, err
	}
	parent, err := l.reconstruct(r.Parents[0], cleanings-1)
	if errors.Is(err, storage.ErrNotFound) {
		return r, nil
	}
	for _, p := range l.known {
		for _, text := range [][]byte{p.Replace(parent.Content), p.ReplacePlain(parent.Content)} {
			if storage.ContentSum(r.Kind, r.Path, text) == r.SHA256 {
				r.Erased, r.Content = false, text
			}
		}
	}
	return r, err
}

func (l *lateSearch) visit(r storage.Revision, content []byte) error {
	if r.Kind == storage.KindPush {
		return l.visitPush(r)
	}
	if l.Tidies() {
		return nil
	}
	l.edits = append(l.edits, r)
	if how, err := l.latenessOf(r); err != nil || how == notLate {
		return err
	}
	if l.Pattern != nil {
		return l.search(r, content)
	}
	if l.Kind == api.EraseText || isCleaning(r.Commit) || !l.contents.has(content) {
		return nil
	}
	if _, samePath := l.byPath[r.Path]; samePath && l.takesAll() { // it was restored
		err := l.addIfLate(r, pattern.Match{})
		_, isDoubtful := l.doubtful[r.Hash]
		l.texts[r.Hash] = r.Kind == storage.KindPage && (!isDoubtful || l.listed[r.Hash])
		return err
	}
	l.Review = append(l.Review, r.Hash)
	return nil
}

func (l *lateSearch) visitPush(r storage.Revision) error {
	record := l.earlier.Commit
	savedHere, err := l.store.SavedHere(r.Commit)
	isOlder := r.Arrival < record.Arrival && (savedHere || r.Committer.Time <= record.Committer.Time)
	if isOlder && !l.ledger.Names(r.Hash) {
		l.UnseenPushes = append(l.UnseenPushes, r.Hash)
	}
	return err
}

// takesAll reports whether a whole page or file goes.
func (s *Selection) takesAll() bool { return s.Kind == api.ErasePage || s.Kind == api.EraseFile }

// followEdits deals with the edits that were made on erased revisions. They go with a whole page or file, are merged
// into the cleaned page after the erasure of a revision, lose an erased text, and stay after "erase deleted".
func (l *lateSearch) followEdits(ctx context.Context) error {
	slices.SortFunc(l.edits, func(a, b storage.Revision) int { return cmp.Compare(a.Arrival, b.Arrival) })
	switch {
	case l.takesAll():
		l.addDescendants()
	case l.Kind == api.EraseRevision:
		for path, edits := range l.ownDescendants() {
			if err := l.addMerged(ctx, path, edits); err != nil {
				return err
			}
		}
	case l.Pattern != nil:
		l.addHeirs()
		l.dropLeftOut()
	case slices.ContainsFunc(l.earlier.Targets, ledger.Target.Found):
		return l.reviewUnsearched(ctx)
	}
	return nil
}

// addHeirs adds the doubtful edits that have the text from an erased revision. Whoever knows of the erasure builds on
// its cleaning instead.
func (l *lateSearch) addHeirs() {
	for _, r := range l.edits {
		if m := l.doubtful[r.Hash]; m.Found() && l.followsText(r) {
			l.add(r.Commit, m)
		}
		if l.has(r.Hash) {
			l.texts[r.Hash] = r.Kind == storage.KindPage
		}
	}
}

// dropLeftOut asks for no review of an edit whose page has kept the text although it was searched.
func (l *lateSearch) dropLeftOut() {
	kept := map[storage.Hash]bool{}
	isLeftOut := func(h storage.Hash) bool {
		r, err := l.store.Record(h)
		return kept[h] || err == nil && l.earlier.Seen.Has(r.Commit) && !l.ledger.Names(h) && l.Pattern.Find(r.Content).Found()
	}
	for _, r := range l.edits {
		if l.Except && slices.ContainsFunc(predecessors(r.Commit), isLeftOut) {
			kept[r.Hash] = true
			delete(l.doubtful, r.Hash)
		}
	}
}

func (l *lateSearch) completeReview() {
	for h := range l.doubtful {
		if !l.ledger.Names(h) {
			l.Review = append(l.Review, h)
		}
	}
	slices.SortFunc(l.Review, storage.Hash.Compare)
	l.Review = slices.DeleteFunc(slices.Compact(l.Review), l.takes)
}

func (l *lateSearch) followsText(r storage.Revision) bool {
	isText := func(h storage.Hash) bool { return l.texts[h] }
	return r.Kind == storage.KindPage && !isCleaning(r.Commit) && slices.ContainsFunc(predecessors(r.Commit), isText)
}

// addDescendants ends at deletions: what follows one is a new page. A new upload has nothing of the old file.
func (l *lateSearch) addDescendants() {
	for _, r := range l.edits {
		l.texts[r.Hash] = l.texts[r.Hash] || l.followsText(r)
		moves := r.Kind == storage.KindFile && r.From != nil && l.takes(r.From.Commit)
		deletes := r.Kind == storage.KindDelete && slices.ContainsFunc(r.Parents, l.takes)
		if l.texts[r.Hash] || moves || deletes {
			l.add(r.Commit, pattern.Match{})
		}
	}
}

func (l *lateSearch) ownDescendants() map[string]map[storage.Hash]bool {
	byPath := map[string]map[storage.Hash]bool{}
	for _, r := range l.edits {
		if !l.followsText(r) {
			continue
		}
		l.texts[r.Hash] = true
		if !l.isOwn(r) {
			continue
		}
		if byPath[r.Path] == nil {
			byPath[r.Path] = map[storage.Hash]bool{}
		}
		byPath[r.Path][r.Hash] = true
	}
	return byPath
}

// addMerged adds late edits if their work lives on in a merge with what the eraser has left. Otherwise they stay,
// unless they are automatic merges.
func (l *lateSearch) addMerged(ctx context.Context, path string, edits map[storage.Hash]bool) error {
	revisions, err := l.store.Revisions(path)
	if err != nil {
		return err
	}
	seen := map[storage.Hash]bool{} // the record may omit the logs of some ancestors
	for _, r := range revisions {
		if !seen[r.Hash] && !l.earlier.Seen.Has(r.Commit) {
			continue
		}
		delete(edits, r.Hash)
		for _, parent := range r.Parents {
			seen[parent] = true
		}
	}
	heads, view, err := l.view(ctx, path)
	if err != nil {
		return err
	}
	isMerged := !view.Conflict && slices.ContainsFunc(heads, func(h storage.Head) bool { return !l.texts[h.Hash] })
	for _, r := range slices.Backward(revisions) {
		if edits[r.Hash] && (isMerged || api.IsAutomaticMerge(r.Commit)) {
			err = errors.Join(err, l.addIfLate(r, pattern.Match{}))
		} else if edits[r.Hash] {
			l.Review = append(l.Review, r.Hash)
		}
	}
	return err
}

// reviewUnsearched is for a node that cannot read the text anywhere: it never had the targets, or another erasure has
// taken them. Any of its own edits may have the text, so only a repeated erasure can tell.
func (l *lateSearch) reviewUnsearched(ctx context.Context) error {
	hasText := func(k storage.Kind) bool { return k != storage.KindDelete && k != storage.KindPush }
	return l.scan(ctx, hasText, func(r storage.Revision, _ []byte) error {
		isLate := r.Arrival < l.earlier.Commit.Arrival || isCleaning(r.Commit)
		if isLate && l.isOwn(r) && r.Arrival > l.since && !l.ledger.Names(r.Hash) {
			l.Review = append(l.Review, r.Hash)
		}
		return nil
	})
}

type contentSet map[[sha256.Size]byte]bool

func (c contentSet) has(content []byte) bool { return len(content) > 0 && c[sha256.Sum256(content)] }

func (s *Selection) contentsOf(commits []storage.Hash) (contentSet, error) {
	set := contentSet{}
	for _, h := range commits {
		r, err := s.store.Record(h)
		if err != nil {
			return nil, err
		}
		set[sha256.Sum256(r.Content)] = true
	}
	return set, nil
}
