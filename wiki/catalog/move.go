package catalog

import "github.com/erwik/erwik/wiki/rename"

// WithLinks returns the wiki of the caller, for changes that must know the links between its pages.
func (c *Catalog) WithLinks() rename.Wiki {
	return rename.Wiki{Pages: c.pages, Readers: c.Readers, Markdown: c.markdown, Links: linkIndex{c}}
}
