package pagequery

import (
	"context"
	"time"

	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/property"
	"github.com/erwik/erwik/wiki/server"
)

// Folder holds the pages that a filter looks at, as one reader sees them.
type Folder struct {
	Name  string // empty for the whole wiki
	Pages []property.Page
	// HasMore is set if the limit has left pages out.
	HasMore bool
}

// Incomplete is the warning for programs when [Await] reports false.
const Incomplete = "the node is still reading pages, so some may be missing"

// catalogWait is how long a request waits for the catalog.
const catalogWait = 2 * time.Second

// Await waits briefly until the catalog has all saves so far, and reports whether the node then knows all pages.
func Await(ctx context.Context, wiki *server.View) bool {
	ctx, cancel := context.WithTimeout(ctx, catalogWait)
	defer cancel()
	select {
	case <-wiki.Catalog.Loaded():
		return wiki.Catalog.Await(ctx) == nil && wiki.NodeInfo.Copying() == nil
	case <-ctx.Done():
		return false
	}
}

// Open returns at most so many pages of the folder that the field In of a filter names. holder is the page that has the
// block, or "". It is not among the result.
func Open(wiki *server.View, in string, holder page.Name, most int) (f Folder, err error) {
	source, err := wiki.Catalog.TableFolder(in, holder)
	if f.Name = source.Name; err != nil {
		return f, err
	}
	pages, hasMore := wiki.Catalog.PropertiesIn(f.Name, source.OnlyChildren, most)
	f.Pages, f.HasMore = pages[:0], hasMore
	for _, p := range pages {
		if p.Name != string(holder) {
			f.Pages = append(f.Pages, p)
		}
	}
	return f, nil
}
