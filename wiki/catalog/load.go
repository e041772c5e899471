package catalog

import (
	"context"

	"github.com/erwik/erwik/wiki/catalog/snapshot"
	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/starter"
)

// Load enters all pages and files. Call it once, before the changes since its start.
func (c *Catalog) Load(ctx context.Context) error {
	c.loading.Store(true)
	defer c.loading.Store(false)
	unparsed, err := c.enterNames(ctx) // first, so that short links work while the pages are parsed
	if err != nil {
		return err
	}
	if err := c.enterFiles(ctx); err != nil {
		return err
	}
	for _, name := range append(unparsed, starter.Names()...) {
		if err := c.read(ctx, name); err != nil {
			return err
		}
	}
	c.followRules()
	left := c.lookUpSlice(c.staleEntries(), urgentLinks) // all links of a small wiki
	close(c.loaded)
	for len(left) > 0 && ctx.Err() == nil {
		left = c.lookUpSlice(left, sliceLinks)
	}
	return nil
}

// enterNames enters the pages that the snapshot knows, and the bare names of the others. It returns those.
func (c *Catalog) enterNames(ctx context.Context) (unparsed []page.Name, err error) {
	var kept map[string]*snapshot.Entry
	if c.Snapshot != nil {
		kept = c.Snapshot.Read()
	}
	for after := ""; ctx.Err() == nil; {
		list, next, err := c.pages.Pages("", after, page.MaxList)
		if err != nil {
			return nil, err
		}
		for _, p := range list {
			if k := kept[string(p.Name)]; k != nil && len(p.Heads) == 1 && p.Heads[0].Hash == k.Head && !c.isErased(k.Head) {
				c.enter(restored(k))
			} else {
				c.enter(newEntry(p.Name))
				unparsed = append(unparsed, p.Name)
			}
			delete(kept, string(p.Name))
		}
		if next == "" {
			return unparsed, nil
		}
		after = next
	}
	return nil, ctx.Err()
}

func (c *Catalog) enterFiles(ctx context.Context) error {
	for after := ""; ctx.Err() == nil; {
		list, next, err := c.pages.FileNames("", after, page.MaxList)
		if err != nil {
			return err
		}
		for _, name := range list {
			c.enter(newEntry(page.Name(name.Shown())))
		}
		if next == "" {
			return nil
		}
		after = next
	}
	return ctx.Err()
}

func (c *Catalog) enter(e *entry) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.put(e)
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
	c.waiters.Add(1)
	defer c.waiters.Add(-1)
	c.awaited.Notify()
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

// Await returns when the catalog has all saves so far.
func (c *Catalog) Await(ctx context.Context) error { return c.await(ctx, c.pages.Position()) }

// IsAwaited reports whether a request waits for changes to be entered.
func (c *Catalog) IsAwaited() bool { return c.waiters.Load() > 0 }

// NextAwaited returns a channel that is closed when the next request begins to wait.
func (c *Catalog) NextAwaited() <-chan struct{} { return c.awaited.Changed() }

// Loaded is closed when the catalog has all pages.
func (c *Catalog) Loaded() <-chan struct{} { return c.loaded }

// IsLoaded reports whether the catalog has all pages.
func (c *Catalog) IsLoaded() bool {
	select {
	case <-c.loaded:
		return true
	default:
		return false
	}
}
