package catalog

import (
	"context"
	"runtime/debug"

	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/starter"
)

// Load enters all pages and files. Call it once, before the changes since its start.
func (c *Catalog) Load(ctx context.Context) error {
	for _, name := range starter.Names() {
		if err := c.read(ctx, name); err != nil {
			return err
		}
	}
	for after := ""; ; {
		list, next, err := c.pages.Pages("", after, page.MaxList)
		if err != nil {
			return err
		}
		for _, p := range list {
			if err := c.read(ctx, p.Name); err != nil {
				return err
			}
		}
		if after = next; next == "" {
			break
		}
	}
	for after := ""; ; {
		list, next, err := c.pages.Files("", after, page.MaxList)
		if err != nil {
			return err
		}
		for _, f := range list {
			if err := c.Apply(ctx, &page.Page{Name: page.Name(f.Name.Shown()), View: &page.View{Live: true}, File: true}); err != nil {
				return err
			}
		}
		if after = next; next == "" {
			break
		}
	}
	c.readGraph() // the first reader need not wait for it
	c.mu.RUnlock()
	debug.FreeOSMemory() // the texts of all pages were in memory
	close(c.loaded)
	return nil
}

func (c *Catalog) read(ctx context.Context, name page.Name) error {
	p, err := c.pages.Page(ctx, name)
	if err != nil {
		return err
	}
	return c.Apply(ctx, p)
}

// Reach notes that all changes up to a position of the change feed are entered.
func (c *Catalog) Reach(position uint64) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.reached = position
	close(c.news)
	c.news = make(chan struct{})
}

// Reached returns the position of the change feed up to which all changes are entered.
func (c *Catalog) Reached() uint64 {
	c.mu.RLock()
	defer c.mu.RUnlock()
	return c.reached
}

// await returns when all changes up to a position are entered.
func (c *Catalog) await(ctx context.Context, position uint64) error {
	for {
		c.mu.RLock()
		reached, news := c.reached, c.news
		c.mu.RUnlock()
		if reached >= position {
			return nil
		}
		select {
		case <-news:
		case <-ctx.Done():
			return ctx.Err()
		}
	}
}

// Loaded is closed when the catalog has all pages.
func (c *Catalog) Loaded() <-chan struct{} { return c.loaded }
