package importer

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"strings"

	"github.com/erwik/erwik/cmd/erwik/internal/importer/internal/oldwiki"
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/apiclient"
	"github.com/erwik/erwik/internal/lib/words"
)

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

// nextRevision returns the line for a revision that follows the previous one of its page.
func (im *Import) nextRevision(c *oldwiki.Converted) api.ImportRevision {
	name := c.Page.Name
	line := api.ImportRevision{Path: name, Text: c.Text, Time: c.Revision.Time, Source: c.Page.ID(c.Revision), Parents: []string{}}
	line.Author, line.Summary = im.byline(c.Revision)
	if previous := im.engine.previous[name]; previous != "" {
		line.Parents = []string{previous}
	}
	im.engine.previous[name] = line.Source
	return line
}

var errFound = errors.New("found")

// LastSource implements Node.
func (n *Remote) LastSource(ctx context.Context, name, prefix string) (source string, err error) {
	path := "history/" + url.PathEscape(name)
	err = apiclient.Each(ctx, n.Operator, path, url.Values{}, func(r struct{ Source string }, _ json.RawMessage) error {
		if !strings.HasPrefix(r.Source, prefix) {
			return nil
		}
		source = r.Source
		return errFound
	})
	if errors.Is(err, errFound) || statusOf(err) == http.StatusNotFound {
		return source, nil
	}
	return "", err
}
