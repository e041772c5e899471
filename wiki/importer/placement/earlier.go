package placement

import (
	"context"
	"maps"
	"path"
	"slices"

	"github.com/erwik/erwik/internal/api"
)

// maxUsersAsked is below how many of its pages a shared file is looked for by name. A logo may have thousands.
const maxUsersAsked = 8

// findPages asks wiki which pages it has already, and whether it has renamed them.
func (p *Plan) findPages(ctx context.Context, wiki Wiki) error {
	var asked []*sourcePage
	for _, page := range p.pages {
		if page.converted || len(page.uses) > 0 {
			asked = append(asked, page)
		}
	}
	// Any text will do, but the node refuses an empty one.
	results, err := wiki.Probe(ctx, api.Map(asked, func(page *sourcePage) api.ImportItem {
		return api.ImportItem{Path: page.name, Text: "?"}
	}))
	hasHistory := map[string]bool{}
	for _, tip := range p.inv.History.Tips {
		hasHistory[tip.Path] = tip.Last != ""
	}
	for i, result := range results {
		page := asked[i]
		page.present = result.Path
		page.exists = result.Outcome != api.ImportCreated
		page.keepsText = page.exists && (hasHistory[page.name] || !isImported(result))
	}
	return err
}

// probe is a name that an earlier import may have given to a file, with what the wiki has under that name.
type probe struct {
	*file
	name     string
	suffixed bool // no other file can have got that name
	result   api.ImportResult
}

func (p probe) isSourceName() bool { return p.name == p.Name }

// isImported reports whether result is about something that an import has stored: from this source, or from one at
// another path, which may be an earlier download of it.
func isImported(result api.ImportResult) bool {
	return result.OtherSource || result.Resemblance != nil && result.Origin == ""
}

// keepEarlierNames gives each file the name under which wiki has or had it. Releases up to 0.6.0 have used source
// names, and later ones mostly names below pages. Several files of a page may have one real name, so the surest
// evidence is weighed first, for all files.
func (p *Plan) keepEarlierNames(ctx context.Context, wiki Wiki) error {
	probes, err := p.probeNames(ctx, wiki)
	if err != nil {
		return err
	}
	for _, fits := range []func(probe) bool{
		func(q probe) bool { return q.isSourceName() && q.result.Path != q.name && p.isSameFile(q) }, // the node follows the rename
		func(q probe) bool { return q.suffixed },
		func(q probe) bool {
			return !q.isSourceName() && isImported(q.result) && q.result.Outcome == api.ImportUnchanged
		},
		func(q probe) bool { return !q.isSourceName() && isImported(q.result) && q.mayMove() },
		func(q probe) bool { return q.isSourceName() && p.isSameFile(q) },
		func(q probe) bool { return !q.isSourceName() && q.result.Outcome != api.ImportConflict },
	} {
		for _, q := range probes {
			if q.place == "" && fits(q) && (q.isSourceName() || p.claim(q.name)) {
				q.place = q.name
			}
		}
	}
	for _, q := range probes {
		p.claim(q.name) // a new file makes way for what somebody has uploaded there
	}
	if err := p.keepLinkedNames(ctx, wiki); err != nil {
		return err
	}
	return p.findByContent(ctx, wiki)
}

// probeNames returns the possible names of files under which wiki has or had anything.
func (p *Plan) probeNames(ctx context.Context, wiki Wiki) ([]probe, error) {
	var probes []probe
	for _, f := range p.files {
		below := p.namesBelowPages(f)
		if len(below) > 0 {
			probes = append(probes, probe{file: f, name: f.Name})
			probes = append(probes, below...)
		}
	}
	results, err := wiki.Probe(ctx, api.Map(probes, func(q probe) api.ImportItem { return api.ImportItem{Path: q.name, SHA256: q.Sum} }))
	for i, result := range results {
		probes[i].result = result
	}
	return slices.DeleteFunc(probes, func(q probe) bool { return q.result.Outcome == api.ImportCreated }), err
}

// namesBelowPages returns the names that f would have got when only one of its pages had it.
func (p *Plan) namesBelowPages(f *file) (probes []probe) {
	if p.inv.IsPinned(f.File) {
		return nil
	}
	for _, user := range f.users[:min(len(f.users), maxUsersAsked)] {
		for _, folder := range slices.Compact([]string{user.name, user.present}) {
			for i, title := range p.titlesOf(f) {
				if name := folder + "/" + title; user.converted && isFileName(name) {
					probes = append(probes, probe{file: f, name: name, suffixed: i > 0})
				}
			}
		}
	}
	return probes
}

// isSameFile reports whether what the wiki has under the source name of q is that file. Unrelated sites share paths
// such as img/1.png, and unrelated documents share pictures. So for a page that is new, more than the name must agree.
// A deleted picture always counts, since it may have been erased.
func (p *Plan) isSameFile(q probe) bool {
	if q.users[0].exists || q.result.Outcome == api.ImportKeptDeleted {
		return true
	}
	return q.result.Outcome != api.ImportConflict && !p.inv.IsEmbedded(q.File)
}

// keepLinkedNames leaves a new file its source name if its page in wiki links to that name, and cannot simply get new
// links. An earlier import has then lacked the file, as that of a MediaWiki without --files does.
func (p *Plan) keepLinkedNames(ctx context.Context, wiki Wiki) error {
	read := map[*sourcePage]bool{}
	for _, f := range p.files {
		if !f.mayMove() || !f.users[0].keepsText || read[f.users[0]] {
			continue
		}
		page := f.users[0]
		read[page] = true
		text, err := wiki.Text(ctx, page.present)
		if err != nil {
			return err
		}
		links, err := p.inv.LinksIn(ctx, text)
		if err != nil {
			return err
		}
		for _, link := range links {
			target, isExact := p.find(page.present, link)
			if linked := page.uses[target]; isExact && linked != nil && linked.place == "" {
				linked.place = linked.Name
			}
		}
	}
	return nil
}

// findByContent recognizes the files that an earlier import has put below a page which no longer uses them. Without
// that, a picture that was taken off a closed page would arrive again, under its open source name.
func (p *Plan) findByContent(ctx context.Context, wiki Wiki) error {
	folders := map[string]bool{}
	for _, page := range p.pages {
		if page.converted && page.exists {
			folders[page.name], folders[page.present] = true, true
		}
	}
	type content struct{ title, sum string }
	wanted := map[content]*file{}
	for _, f := range p.files {
		hasOwner := p.inv.IsEmbedded(f.File) || p.inv.OwnershipOf(f.File).Page != ""
		if f.place != "" || f.pinned || hasOwner {
			continue
		}
		for _, title := range p.titlesOf(f) {
			wanted[content{title, f.Sum}] = f
		}
	}
	if len(folders) == 0 || len(wanted) == 0 {
		return nil
	}
	stored, err := wiki.Files(ctx, slices.Collect(maps.Keys(folders)))
	for _, s := range stored {
		f := wanted[content{path.Base(s.Path), s.SHA256}]
		if f != nil && f.place == "" && folders[path.Dir(s.Path)] && p.claim(s.Path) {
			f.place = s.Path
		}
	}
	return err
}
