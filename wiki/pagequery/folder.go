package pagequery

import (
	"cmp"
	"context"
	"path"
	"strings"
	"time"

	"golang.org/x/text/unicode/norm"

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
	in = norm.NFC.String(strings.TrimSpace(in))
	if strings.HasPrefix(in, "[[") {
		in = property.Plain(in)
	}
	onlyChildren := in == "*" || strings.HasSuffix(in, "/*")
	if onlyChildren {
		in = strings.TrimSuffix(in, "*")
	}
	if f.Name, err = resolve(wiki, in, holder); err != nil {
		return f, err
	}
	pages, hasMore := wiki.Catalog.PropertiesIn(f.Name, onlyChildren, most)
	f.Pages, f.HasMore = pages[:0], hasMore
	for _, p := range pages {
		if p.Name != string(holder) {
			f.Pages = append(f.Pages, p)
		}
	}
	return f, nil
}

// resolve returns the folder that a name means. A name that no page or folder has is looked for where a rename has taken
// it, below and beside the holder, and as the target of a link. If all that fails, it is a folder without pages yet.
func resolve(wiki *server.View, in string, holder page.Name) (string, error) {
	place := wiki.Catalog.StandsFor(holder)
	isRelative := in == "" || in == "." || in == ".." || strings.HasPrefix(in, "./") || strings.HasPrefix(in, "../")
	if isRelative {
		in = path.Join("/", place, in)
	}
	typed := strings.Trim(in, "/")
	if typed == "" {
		return "", nil
	}
	name, err := page.ParseName(typed)
	if err != nil || isRelative || wiki.Catalog.Count(typed) > 0 || wiki.Pages.IsLive(name) {
		return typed, err
	}
	moved, err := wiki.Pages.FolderMovedTo(name)
	if err != nil {
		return "", err
	}
	candidates := []string{string(cmp.Or(moved, wiki.Pages.RenamedTo(name)))}
	if holder != "" && in == typed {
		linked, _ := wiki.Catalog.LinksOf(holder).Resolve(typed, true) // empty if it can be no page
		candidates = append(candidates, path.Join(place, typed), path.Join(page.Name(place).Folder(), typed), wiki.Catalog.StandsFor(page.Name(linked)))
	}
	for _, candidate := range candidates {
		if candidate != "" && wiki.Catalog.Count(candidate) > 0 {
			return candidate, nil
		}
	}
	return typed, nil
}
