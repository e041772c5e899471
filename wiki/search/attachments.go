package search

import (
	"context"
	"fmt"
	"log/slog"
	"path"
	"slices"
	"strings"
	"time"

	"github.com/blevesearch/bleve/v2/document"
	index "github.com/blevesearch/bleve_index_api"

	"github.com/erwik/erwik/internal/api/filesearch"
	"github.com/erwik/erwik/wiki/page"
)

// documentsInMemory is how long batches of documents stay in memory. A fast machine indexes 10 MB of their text a second.
const documentsInMemory = 500 * time.Millisecond

// attachmentIndex implements [filesearch.Index].
type attachmentIndex struct{ core }

// OpenAttachments opens an index for the texts of attached documents in dir. It begins an empty one if dir has none
// that was closed and is intact.
func OpenAttachments(dir string, log *slog.Logger) (filesearch.Index, error) {
	opened, err := openSealed(dir, documentsInMemory, log)
	if err != nil {
		log.Warn("the index of documents is damaged, and is rebuilt", "err", err)
	}
	if opened == nil {
		if opened, err = create(dir, documentsInMemory); err != nil {
			return nil, fmt.Errorf("open the index of documents: %w", err)
		}
	}
	return &attachmentIndex{core{dir: dir, bleve: opened}}, nil
}

func (x *attachmentIndex) Close() error { return x.close() }

func (x *attachmentIndex) Keys(ctx context.Context) (keys []string, err error) {
	err = x.read(ctx, func(r *reader) error {
		for p := range r.postings(fieldText, everyPage) {
			keys = append(keys, r.names[p.doc])
		}
		return nil
	})
	return keys, err
}

func (x *attachmentIndex) Apply(add []filesearch.Document, remove []string) error {
	batch := index.NewBatch()
	for _, key := range remove {
		batch.Delete(key)
	}
	for _, d := range add {
		batch.Update(newAttachment(d))
	}
	return x.use(func(to *engine) error { return to.Batch(batch) })
}

// newAttachment returns a document as the index has it.
func newAttachment(from filesearch.Document) *document.Document {
	name := path.Base(from.Path)
	texts := append([]string{name}, from.Passages...)
	foldedText, lengths := foldPassages(from.Passages)
	writtenIn := languagesOf(strings.Join(texts, " "), foldedText)
	parts := slices.AppendSeq(joinedTermsOf(texts...), strings.FieldsSeq(partsOf(texts...)))

	d := document.NewDocument(from.Key)
	d.AddField(textField(fieldName, folded(name)))
	d.AddField(textField(fieldText, foldedText))
	d.AddField(textField(fieldAuthor, folded(from.Author)))
	d.AddField(setField(fieldLanguages, slices.Values([]string{writtenIn.term()})))
	d.AddField(setField(fieldParts, slices.Values(parts)))
	d.AddField(setField(fieldFolders, slices.Values(foldersOf(page.Name(from.Path)))))
	d.AddField(document.NewTextFieldWithIndexingOptions(fieldShown, nil, lengths, index.StoreField))
	return d
}

func (x *attachmentIndex) Search(ctx context.Context, asked filesearch.Query, from filesearch.Source) (found filesearch.Found, err error) {
	q, err := parse(asked.Text)
	if err != nil || len(q.parts) == 0 || asked.Skip >= MaxFound {
		return found, err
	}
	err = x.read(ctx, func(r *reader) error {
		s := x.newScorer(r, from.Shows)
		s.strict = true
		hits := s.find(q)
		guessed := s.guessesAmong(q, hits)
		found.Total, found.Guesses = len(hits), guessed.report
		marker := newMarker(q, s.marks, s.phrases...)
		for _, h := range r.best(hits, asked.Skip, asked.Limit) {
			match := r.matchOf(int(h.doc), marker, from)
			match.Lacks = guessed.explain(h)
			found.Matches = append(found.Matches, match)
		}
		x.scratches.Put(s.scratch)
		return nil
	})
	return found, err
}
