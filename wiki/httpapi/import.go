package httpapi

import (
	"bufio"
	"bytes"
	"encoding/hex"
	"encoding/json"
	"errors"
	"io"
	"net/http"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/storage/format"
	"github.com/erwik/erwik/wiki/limit"
	"github.com/erwik/erwik/wiki/metrics"
	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/server"
)

// maxImportLine is the longest line of an import, in bytes.
const maxImportLine = server.MaxJSONBody

// Import saves a stream of revisions, and reports its progress while it reads.
func (h *Handler) Import(w http.ResponseWriter, r *http.Request) error {
	if !h.Guard.IsOperator(r) {
		return server.ErrNotOperator
	}
	control := http.NewResponseController(w)
	// HTTP/1.1 needs this to read and write at the same time.
	_ = control.EnableFullDuplex()
	w.Header().Set("Content-Type", "application/x-ndjson")
	w.Header().Set("Cache-Control", "no-store")
	limit.FreeBody(r) // the operator's own; the source may be slow to read
	im := h.Pages.NewImporter()
	defer func() { h.Metrics.Commits(metrics.OriginImport, im.Tally.Done) }()
	encoder := json.NewEncoder(w)
	reported := 0
	report := func(p api.ImportProgress) error {
		p.Done, p.Skipped, p.Failed = im.Tally.Done, im.Tally.Skipped, im.Tally.Failed
		for _, f := range im.TakeFailures() {
			p.Failures = append(p.Failures, api.ImportFailure{Line: f.Line, Path: string(f.Name), Detail: f.Err.Error()})
		}
		if err := encoder.Encode(p); err != nil {
			return err
		}
		return control.Flush()
	}
	lines := bufio.NewReaderSize(r.Body, 64<<10)
	var readErr error
	for number := 1; readErr == nil; number++ {
		var line []byte
		if line, readErr = readLine(lines); errors.Is(readErr, server.ErrBodyTooLarge) {
			im.Fail(number, "", readErr)
			readErr = nil
			continue
		}
		if len(bytes.TrimSpace(line)) == 0 {
			continue
		}
		if err := h.importOne(r, im, number, line); err != nil {
			return h.endImport(report, err)
		}
		if sum := im.Tally.Done + im.Tally.Skipped + im.Tally.Failed; sum >= reported+256 {
			reported = sum
			if err := report(api.ImportProgress{}); err != nil {
				return nil // the client is gone; it will resume
			}
		}
	}
	if !errors.Is(readErr, io.EOF) {
		return h.endImport(report, readErr)
	}
	if err := im.Flush(r.Context()); err != nil {
		return h.endImport(report, err)
	}
	digest := h.Store.Stats().Digest
	_ = report(api.ImportProgress{Final: true, Digest: hex.EncodeToString(digest[:])}) // an error means that the client has left
	return nil
}

// endImport reports in the answer, which has begun, why the import ended early.
func (h *Handler) endImport(report func(api.ImportProgress) error, err error) error {
	h.Log.Warn("import ended early", "err", err)
	_ = report(api.ImportProgress{Final: true, Error: server.ProblemOf(err).Detail}) // an error means that the client has left
	return nil
}

// importOne imports one line.
func (h *Handler) importOne(r *http.Request, im *page.Importer, number int, line []byte) error {
	var in api.ImportRevision
	if err := server.ParseJSON(line, &in); err != nil {
		im.Fail(number, "", err)
		return nil
	}
	if source, err := storage.ParseHash(in.Source); err == nil && h.OnMain != nil && h.OnMain(source) {
		return api.BadRequest("source", "this is a clone of this wiki; to bring its changes back, run git push in it")
	}
	name, err := page.ParseName(in.Path)
	if err != nil {
		im.Fail(number, "", err)
		return nil
	}
	record := page.Record{
		Name: name, Text: []byte(in.Text), Delete: in.Deleted, Author: in.Author, Time: in.Time,
		Summary: in.Summary, Source: in.Source, Parents: in.Parents,
	}
	if in.From != nil {
		from, err := page.ParseName(in.From.Path)
		if err != nil {
			im.Fail(number, name, err)
			return nil
		}
		record.From = &page.Origin{Name: from, Source: in.From.Source}
	}
	wasErased, err := h.Pages.Erasures().Recognises(storage.KindPage, name.Path(), page.PlainText(record.Text))
	if err != nil {
		return err
	}
	if wasErased && in.Parents == nil {
		im.Tally.Skipped++
		return nil
	}
	if wasErased { // later revisions name it as their parent
		record.Text, record.Author, record.Summary = []byte(format.ErasedMark), format.ErasedMark, ""
	}
	return im.Add(r.Context(), number, record)
}

// readLine reads up to and including the next newline. A line that is too long
// is read to its end but not kept.
func readLine(r *bufio.Reader) ([]byte, error) {
	var line []byte
	tooLong := false
	for {
		part, err := r.ReadSlice('\n')
		if len(line)+len(part) > maxImportLine {
			tooLong, line = true, nil
		}
		if !tooLong {
			line = append(line, part...)
		}
		switch {
		case errors.Is(err, bufio.ErrBufferFull):
			continue
		case tooLong && err == nil:
			return nil, server.ErrBodyTooLarge
		}
		return line, err
	}
}
