package importer

import (
	"github.com/erwik/erwik/cmd/erwik/internal/importer/internal/oldwiki"
	"github.com/erwik/erwik/internal/api"
)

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
