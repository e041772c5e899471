package importer

import (
	"bufio"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"

	"github.com/erwik/erwik/internal/api"
)

// history holds the pages that a source has with their revisions.
type history struct {
	each      func(func(api.ImportRevision) error) error // parents first
	tips      []*api.ImportItem                          // the last revision of each page
	revisions int
}

// tipCollector returns a function that fills tips from revisions in order.
func (h *history) tipCollector() func(api.ImportRevision) error {
	tips := map[string]*api.ImportItem{}
	return func(r api.ImportRevision) error {
		tip := tips[r.Path]
		if tip == nil {
			tip = &api.ImportItem{Path: r.Path, First: r.Source}
			tips[r.Path], h.tips = tip, append(h.tips, tip)
		}
		tip.Text, tip.Deleted, tip.Author, tip.Last = r.Text, r.Deleted, r.Author, r.Source
		return nil
	}
}

// sendHistory streams the revisions of all pages, except where they would revive a name that the
// wiki has deleted or renamed.
func (im *Import) sendHistory(ctx context.Context, node Node, result *Result) error {
	if im.history.each == nil {
		return nil
	}
	wanted := map[string]bool{}
	for _, e := range filter(im.entries, func(e *entry) bool { return e.tip != nil && e.tip.First != "" }) {
		wanted[e.name] = e.takesHistory()
		e.streamed = wanted[e.name] && e.result.Outcome != api.ImportOverwritten
	}
	reader, writer := io.Pipe()
	sent := make(chan error, 1)
	go func() {
		err := im.history.write(writer, wanted)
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

func (h *history) write(to io.Writer, wanted map[string]bool) error {
	w := bufio.NewWriterSize(to, 256<<10)
	encoder := json.NewEncoder(w)
	encoder.SetEscapeHTML(false)
	err := h.each(func(r api.ImportRevision) error {
		if !wanted[r.Path] {
			return nil
		}
		if r.From != nil && !wanted[r.From.Path] {
			r.From = nil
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
		im.options.Progress("importing", p.Done+p.Skipped+p.Failed, im.history.revisions)
		if p.Error != "" {
			return fmt.Errorf("import interrupted: %s. Run it again to continue", p.Error)
		}
		if p.Final {
			r.Done, r.Skipped, r.Failed = r.Done+p.Done, r.Skipped+p.Skipped, r.Failed+p.Failed
			return nil
		}
	}
}
