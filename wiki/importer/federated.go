// This file reads a page or a site of Federated Wiki, exported as JSON, as the source of an import.
//
// The journal of a page becomes its history. Links are resolved by slug, and images become attachments.

package importer

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/lazyregexp"
	"github.com/erwik/erwik/internal/lib/textfile"
	"github.com/erwik/erwik/wiki/fedwiki"
	"github.com/erwik/erwik/wiki/importer/inventory"
	"github.com/erwik/erwik/wiki/importer/mdtext"
	"github.com/erwik/erwik/wiki/markdown"
	"github.com/erwik/erwik/wiki/page"
)

// maxFederated is the largest export of Federated Wiki, in bytes.
const maxFederated = 1 << 30

// isFederatedExport reports whether a file may be an export, by its name.
func isFederatedExport(path string) bool { return strings.EqualFold(filepath.Ext(path), ".json") }

// readPages reads a page or the export of a site.
func readPages(path string) (pages []fedwiki.Page, err error) {
	if info, err := os.Stat(path); err == nil && info.Size() > maxFederated {
		return nil, fmt.Errorf("it is larger than %d bytes", maxFederated)
	}
	text, err := os.ReadFile(path)
	if err != nil {
		return nil, err
	}
	if text, err = textfile.Decode(text); err != nil {
		return nil, err
	}
	var one fedwiki.Page
	if json.Unmarshal(text, &one) == nil && one.Title != "" && one.Story != nil {
		return []fedwiki.Page{one}, nil
	}
	var site map[string]json.RawMessage
	if err := json.Unmarshal(text, &site); err != nil {
		return nil, fmt.Errorf("it is no export of Federated Wiki: %w", err)
	}
	for _, slug := range slices.Sorted(maps.Keys(site)) {
		var p fedwiki.Page
		if err := json.Unmarshal(site[slug], &p); err != nil {
			return nil, fmt.Errorf("page %q: %w", slug, err)
		}
		p.Title = cmp.Or(strings.TrimSpace(p.Title), slug)
		pages = append(pages, p)
	}
	return pages, nil
}

// federatedSite converts the pages of an export.
type federatedSite struct {
	inv             *inventory.Inventory
	renderer        *markdown.Renderer
	root            *os.Root          // the directory of the export, which may hold its assets
	byTitle, bySlug map[string]string // names in the wiki; "" for an ambiguous slug
	assets          map[string]bool
}

// readFederated enters the pages in the inventory's file, with their journals as history.
func readFederated(ctx context.Context, inv *inventory.Inventory, _ sourceInput) (pageSource, error) {
	pages, err := readPages(inv.Path)
	if err != nil {
		return nil, err
	}
	site := federatedSite{inv: inv, renderer: markdown.New(), byTitle: map[string]string{}, bySlug: map[string]string{}, assets: map[string]bool{}}
	site.root, err = inv.UseRoot(filepath.Dir(inv.Path))
	if err != nil {
		return nil, err
	}
	var all []api.ImportRevision
	for _, p := range site.name(pages) {
		revisions, err := site.revisions(ctx, p)
		switch {
		case err != nil:
			return nil, err
		case len(revisions) == 0:
			inv.Report.Drop("pages without text", p.Title, 1)
		case len(p.Journal) == 0: // like a file, it has only its current version
			r := revisions[0]
			inv.History.Tips = append(inv.History.Tips, &api.ImportItem{Path: r.Path, Text: r.Text, Author: r.Author, Last: r.Source})
			inv.History.Revisions++
		default:
			all = append(all, revisions...)
		}
	}
	inv.History.Each = func(visit func(api.ImportRevision) error) error {
		for _, r := range all {
			if err := visit(r); err != nil {
				return err
			}
		}
		return nil
	}
	inv.History.Revisions += len(all)
	return plainSource{Inventory: inv}, inv.History.Each(inv.History.TipCollector())
}

// name gives the pages their names, and returns those that have one.
func (s *federatedSite) name(pages []fedwiki.Page) (named []fedwiki.Page) {
	taken := map[page.Name]bool{}
	for _, p := range pages {
		name, err := page.ParseName(s.inv.Prefix + strings.ReplaceAll(p.Title, "/", "-"))
		if err == nil && taken[name] {
			err = fmt.Errorf("skipped, because another page has the same name %q in the wiki; rename one of them", name)
		}
		if err != nil {
			s.inv.Report.Refuse(strconv.Quote(p.Title), err)
			continue
		}
		taken[name], s.byTitle[p.Title], named = true, string(name), append(named, p)
		s.inv.MarkConverted(string(name))
		slug := fedwiki.Slug(p.Title)
		if _, ambiguous := s.bySlug[slug]; ambiguous || strings.Trim(slug, "-") == "" {
			name = ""
		}
		s.bySlug[slug] = string(name)
	}
	return named
}

func (s *federatedSite) revisions(ctx context.Context, p fedwiki.Page) (all []api.ImportRevision, err error) {
	parents := []string{}
	for i, r := range p.Revisions() {
		// The hash is of the unconverted text, so that it matches what earlier releases imported.
		sum := sha256.Sum256(fmt.Append(nil, p.Title, "\x00", i, "\x00", r.Text))
		line := api.ImportRevision{
			Path: s.byTitle[p.Title], Author: cmp.Or(r.Author, "Federated Wiki"), Time: r.Time.UTC().Truncate(time.Second),
			Source: hex.EncodeToString(sum[:]), Parents: parents,
		}
		if line.Text, err = s.convert(ctx, p.Title, r.Text); err != nil {
			return nil, err
		}
		all, parents = append(all, line), []string{line.Source}
	}
	if len(all) == 0 {
		return nil, nil
	}
	return all, s.inv.Measure(ctx, p.Title, visibleText(p), all[len(all)-1].Text)
}

// unshown matches tags, entities and the addresses of links.
var unshown = lazyregexp.New(`<[^<>]*>|&#?\w+;|\[https?://\S+|\]\([^()\s]*\)`)

// visibleText returns the words of a page, without the items that are Markdown already or stay as they are.
func visibleText(p fedwiki.Page) string {
	var b strings.Builder
	for _, item := range p.Story {
		switch item["type"] {
		case "paragraph", "html", "pagefold", "image", "reference":
			text, _ := item["text"].(string)
			b.WriteString(unshown.ReplaceAllString(text, " ") + "\n")
		}
	}
	return b.String()
}

// convert resolves links by slug, as Federated Wiki does, and makes attachments of images.
func (s *federatedSite) convert(ctx context.Context, title, text string) (string, error) {
	missing := 0
	text, err := mdtext.RewriteLinks(ctx, s.renderer, text, func(r markdown.Reference, written string) string {
		if name := cmp.Or(s.byTitle[r.Target], s.bySlug[fedwiki.Slug(r.Target)]); r.Wiki && name != "" {
			return markdown.WikiTarget(name)
		}
		if r.Wiki || !strings.HasPrefix(r.Target, "/assets/") {
			return written
		}
		file := r.Target[1:]
		if info, err := s.root.Lstat(file); err != nil || !info.Mode().IsRegular() || page.IsPageFile(file) {
			missing++
		} else if !s.assets[file] {
			s.assets[file] = true
			s.inv.Add(file)
		}
		return markdown.URL(s.inv.Place(file))
	})
	text = fedwiki.ExtractImages(text, func(data string) string {
		if name := s.inv.Embed(data); name != "" {
			return markdown.URL(name)
		}
		missing++
		return ""
	})
	if missing > 0 {
		s.inv.Report.Drop("images that are neither in the export nor in assets/ beside it", title, missing)
	}
	return text, err
}
