package importer

import (
	"bufio"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/words"
)

// sendHistory streams the revisions of all pages, except where they would revive a name that the
// wiki has deleted or renamed.
func (im *Import) sendHistory(ctx context.Context, node Node, result *Result) error {
	if im.inventory.History.Each == nil {
		return nil
	}
	wanted := map[string]bool{}
	for _, e := range filter(im.entries, func(e *entry) bool { return e.tip != nil && e.tip.First != "" }) {
		wanted[e.Name] = e.takesHistory()
		e.streamed = wanted[e.Name] && e.result.Outcome != api.ImportOverwritten
	}
	reader, writer := io.Pipe()
	sent := make(chan error, 1)
	go func() {
		err := im.writeHistory(ctx, writer, wanted)
		writer.CloseWithError(err)
		sent <- err
	}()
	response, err := node.Stream(ctx, reader)
	if err == nil {
		defer response.Close()
		err = im.readProgress(response, result)
	}
	reader.Close()
	if sendErr := <-sent; sendErr != nil && !errors.Is(sendErr, io.ErrClosedPipe) { // otherwise the node has ended the stream
		err = fmt.Errorf("import: read source: %w", sendErr)
	}
	return err
}

// writeHistory writes the revisions of the wanted pages as lines of JSON.
func (im *Import) writeHistory(ctx context.Context, to io.Writer, wanted map[string]bool) error {
	w := bufio.NewWriterSize(to, 256<<10)
	encoder := json.NewEncoder(w)
	encoder.SetEscapeHTML(false)
	err := im.inventory.History.Each(func(r api.ImportRevision) (err error) {
		if !wanted[r.Path] {
			return nil
		}
		if r.From != nil && !wanted[r.From.Path] {
			r.From = nil
		}
		if r.Text, err = im.placement.Relink(ctx, r.Path, r.Text); err != nil {
			return err
		}
		return encoder.Encode(r)
	})
	return errors.Join(err, w.Flush())
}

// readProgress follows the response of POST import.
func (im *Import) readProgress(body io.Reader, r *Result) error {
	for lines := json.NewDecoder(body); ; {
		var p api.ImportProgress
		if err := lines.Decode(&p); err != nil {
			return fmt.Errorf("import interrupted: %w. Run it again to continue", err)
		}
		for _, f := range p.Failures {
			r.Warnings = append(r.Warnings, f.Path+": "+f.Detail)
		}
		im.options.Progress("importing", p.Done+p.Skipped+p.Failed, im.inventory.History.Revisions)
		if p.Error != "" {
			return fmt.Errorf("import interrupted: %s. Run it again to continue", p.Error)
		}
		if p.Final {
			r.Done, r.Skipped, r.Failed = r.Done+p.Done, r.Skipped+p.Skipped, r.Failed+p.Failed
			return nil
		}
	}
}

// continueHistories finds the revision at which an earlier import of each page has ended, and predicts those pages
// again. A dump need not hold that revision: it may have only current texts, or only recent changes.
func (im *Import) continueHistories(ctx context.Context, node Node) error {
	e, ok := im.source.(Resumable)
	if !ok {
		return nil
	}
	known := filter(im.entries, func(en *entry) bool {
		return en.tip != nil && en.tip.First != "" && en.result.Outcome != api.ImportCreated
	})
	var changed []*entry
	for i, en := range known {
		previous, err := node.LastSource(ctx, en.Name, e.IDPrefix(en.Name))
		if err != nil {
			return err
		}
		im.options.Progress("comparing", i+1, len(known))
		moved, err := e.Continue(en.tip, previous)
		if err != nil {
			return err
		}
		if moved {
			changed = append(changed, en)
		}
	}
	return im.submit(ctx, node, changed, true)
}

// sendRevisions is sendHistory, but converts and sends only those of another engine that the wiki lacks.
func (im *Import) sendRevisions(ctx context.Context, node Node, result *Result) error {
	e, ok := im.source.(Resumable)
	if !ok {
		return im.sendHistory(ctx, node, result)
	}
	wanted := map[string]bool{}
	for _, en := range filter(im.entries, (*entry).takesHistory) {
		wanted[en.Name] = true
	}
	if len(wanted) == 0 {
		return nil
	}
	skipped, err := e.SelectRevisions(ctx, wanted)
	if err != nil {
		return err
	}
	result.Skipped += skipped
	err = im.sendHistory(ctx, node, result)
	if e.Unconverted() > 0 {
		warning := fmt.Sprintf("not converted, and kept as their source: %s of the past", words.Count(e.Unconverted(), "revision"))
		result.Warnings = append(result.Warnings, warning)
	}
	return err
}

// takesHistory reports whether an entry has revisions, and they would not revive a name that the wiki has deleted
// or renamed.
func (e *entry) takesHistory() bool {
	return e.tip != nil && e.tip.First != "" && e.result.Outcome != api.ImportKeptDeleted && e.result.Path == e.Name
}
