package importer

import (
	"bufio"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"

	"github.com/erwik/erwik/cmd/erwik/internal/importer/internal/oldwiki"
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/words"
)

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

// continueHistories finds the revision at which an earlier import of each page has ended, and predicts those pages
// again. A dump need not hold that revision: it may have only current texts, or only recent changes.
func (im *Import) continueHistories(ctx context.Context, node Node) error {
	e := im.engine
	if e == nil {
		return nil
	}
	e.previous = map[string]string{}
	known := filter(im.entries, func(en *entry) bool {
		return en.tip != nil && en.tip.First != "" && en.result.Outcome != api.ImportCreated
	})
	var changed []*entry
	for i, en := range known {
		p := e.pages[en.name]
		previous, err := node.LastSource(ctx, en.name, p.IDPrefix())
		if err != nil {
			return err
		}
		im.options.Progress("comparing", i+1, len(known))
		e.previous[en.name] = previous
		if previous == "" || previous == en.tip.Last {
			continue
		}
		all, err := e.wiki.Revisions(p)
		if err != nil {
			return err
		}
		en.tip.First = previous
		if len(p.After(previous, all)) == 0 { // the dump is older than the one before it
			en.tip.Last = previous
		}
		changed = append(changed, en)
	}
	return im.submit(ctx, node, changed, true)
}

// sendRevisions is sendHistory, but converts and sends only those of another engine that the wiki lacks.
func (im *Import) sendRevisions(ctx context.Context, node Node, result *Result) error {
	e := im.engine
	if e == nil {
		return im.sendHistory(ctx, node, result)
	}
	wanted := map[string]bool{}
	for _, en := range filter(im.entries, (*entry).takesHistory) {
		wanted[en.name] = true
	}
	if len(wanted) == 0 {
		return nil
	}
	lacking := func(p *oldwiki.Page, all []oldwiki.Revision) []oldwiki.Revision {
		switch previous := e.previous[p.Name]; {
		case !wanted[p.Name]:
			return nil
		case previous != "":
			return p.After(previous, all)
		}
		return all
	}
	im.history.revisions = 0
	for name := range wanted {
		all, err := e.wiki.Revisions(e.pages[name])
		if err != nil {
			return err
		}
		n := len(lacking(e.pages[name], all))
		im.history.revisions += n
		result.Skipped += len(all) - n
	}
	refused := 0
	im.history.each = func(visit func(api.ImportRevision) error) error {
		return e.converter.Each(ctx, lacking, func(c *oldwiki.Converted) error {
			if c.Refusal != nil {
				refused++
			}
			return visit(im.nextRevision(c))
		})
	}
	err := im.sendHistory(ctx, node, result)
	if refused > 0 {
		warning := fmt.Sprintf("not converted, and kept as their source: %s of the past", words.Count(refused, "revision"))
		result.Warnings = append(result.Warnings, warning)
	}
	return err
}

// takesHistory reports whether an entry has revisions, and they would not revive a name that the wiki has deleted
// or renamed.
func (e *entry) takesHistory() bool {
	return e.tip != nil && e.tip.First != "" && e.result.Outcome != api.ImportKeptDeleted && e.result.Path == e.name
}
