package rename

import (
	"bytes"
	"cmp"
	"context"
	"iter"
	"path"
	"slices"
	"strings"

	"github.com/erwik/erwik/internal/lib/frontmatter"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/markdown"
	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/scoped"
)

// LinkIndex knows the links between pages.
type LinkIndex interface {
	// Await returns when the index has all saves so far.
	Await(ctx context.Context) error
	// LinkedFiles returns the files that a page links to.
	LinkedFiles(name page.Name) []page.Name
	// AllLinkers returns the pages that link to a file, even those that the mover may not read.
	AllLinkers(file string) []string
	// Preview returns where links lead around a move from old names to new ones. planned is nil if no rule changes.
	Preview(names map[string]string, planned *scoped.Plan) Preview
	// PreviewCopy is Preview where the old names stay.
	PreviewCopy(names map[string]string, planned *scoped.Plan) Preview
	// PreviewNew is Preview for new pages and files, as in [page.Creation]. Until then, the former names among them lead on.
	PreviewNew(ctx context.Context, texts map[string][]byte, former map[string]string) (Preview, error)
}

// Preview resolves links as before a move, and as after it. It stays the same while the move is saved.
type Preview interface {
	Before(from page.Name) markdown.Links
	After(from page.Name) markdown.Links
	// Redirected is After, where the full old names exist, too, since they lead on.
	Redirected(from page.Name) markdown.Links
	// MayWrite reports whether the mover may change a page.
	MayWrite(name page.Name) bool
	// Candidates yields the links of each page that the mover may read, and that the move may concern.
	Candidates() iter.Seq2[page.Name, []markdown.Reference]
	// Tables returns the values of "in:" in each page that the mover may read, as they are written.
	Tables() map[page.Name][]string
	// TableFolder returns what such a value, without its quotes, means before the move.
	TableFolder(in string, holder page.Name) (TableFolder, error)
}

// Relinker changes links so that they lead to the same pages after a move.
type Relinker struct {
	names    map[string]string
	preview  Preview
	markdown *markdown.Renderer
	retitled string // the old name of a page that also gets another title, or ""
	// isUnasked spares the wikilinks that still lead there. An editor may have the page open, and would undo the change.
	isUnasked  bool
	folder     Pair // is zero unless a folder is renamed
	keepsWords bool // each changed wikilink shows the words that it did
	// onlyTaken has the endangered pages in which links break only because a new name takes them.
	onlyTaken map[page.Name]bool
}

// NewRelinker prepares a move from old names to new ones.
func NewRelinker(w Wiki, names map[string]string) *Relinker { return relinkerUnder(nil, w, names) }

// relinkerUnder is NewRelinker for a move that may take rules along, on which embeds depend.
func relinkerUnder(planned *scoped.Plan, w Wiki, names map[string]string) *Relinker {
	return &Relinker{names: names, preview: w.Links.Preview(names, planned), markdown: w.Markdown}
}

// LinkingPages returns the writable pages that do not move, and have links that the move concerns: to
// moved pages, or to pages whose short names moved ones take over. Tables count
// as links. They are sorted.
func (r *Relinker) LinkingPages() []string {
	var linking []string
	for from, links := range r.preview.Candidates() {
		isConcerned := func(l markdown.Reference) bool {
			was, want, still := r.leads(l, from, from)
			return !still || was != want && !l.GoesByTitle(r.preview.Before(from))
		}
		if r.names[string(from)] == "" && r.preview.MayWrite(from) && slices.ContainsFunc(links, isConcerned) {
			linking = append(linking, string(from))
		}
	}
	linking = append(linking, r.pagesWithTables()...)
	slices.Sort(linking)
	return slices.Compact(linking)
}

// leads returns the page or file to which a link leads before the move, and where it must
// lead afterwards. It reports whether the link does so without a change. The names are empty
// for a link to a missing page.
func (r *Relinker) leads(l markdown.Reference, from, renamed page.Name) (was, want string, still bool) {
	was, exists := l.Find(r.preview.Before(from))
	if !exists {
		return r.leadsToFolder(l, from, renamed)
	}
	want = cmp.Or(r.names[was], was)
	after := r.preview.After(renamed)
	if l.GoesByTitle(after) && (was == r.retitled || !l.GoesByTitle(r.preview.Before(from))) {
		return was, want, false // a link by name must not come to depend on a title, which any edit can change
	}
	name, _ := l.Find(after)
	return was, want, name == want
}

// Rewrite returns the text of a page with links that lead to the same pages after the move. The page itself gets the
// name renamed. may is asked about each link that would change, with the name to which it must lead.
func (r *Relinker) Rewrite(
	ctx context.Context, from *page.Page, renamed page.Name, may func(l markdown.Reference, target string) bool,
) (text []byte, changed bool, err error) {
	result, err := r.rewrite(ctx, from, renamed, may)
	return result.text, result.changed, err
}

// rewritten is a page after a move.
type rewritten struct {
	text    []byte
	changed bool
	kept    []markdown.Reference // has all links that should have changed, and have not
}

func (r *Relinker) rewrite(
	ctx context.Context, from *page.Page, renamed page.Name, may func(l markdown.Reference, target string) bool,
) (rewritten, error) {
	outline, err := r.markdown.Outline(ctx, from.Text)
	if err != nil {
		return rewritten{}, err
	}
	var text []byte
	var kept []markdown.Reference
	last := 0
	for _, l := range outline.Links {
		l = l.Meant(r.preview.Before(from.Name))
		was, want, still := r.leads(l, from.Name, renamed)
		sameBase := l.Wiki || from.Name.Folder() == renamed.Folder()
		if was == "" || was == want && still && sameBase || l.Start < last { // several links can use one definition
			continue
		}
		wentByTitle := l.GoesByTitle(r.preview.Before(from.Name))
		if still && (wentByTitle || l.Wiki && r.isUnasked) {
			continue
		}
		if !may(l, want) {
			kept = append(kept, l)
			continue
		}
		var written string
		if l.Wiki {
			written = r.wikiTarget(l, renamed, was, want)
		} else {
			written = r.markdownTarget(l, from.Name, renamed, was, want, still, l.Start > 0 && from.Text[l.Start-1] == '<')
		}
		inProperties := l.Start < frontmatter.Length(from.Text)
		if written == "" || written == strings.TrimSpace(string(from.Text[l.Start:l.End])) || inProperties && strings.ContainsAny(written, `'"\`) {
			kept = append(kept, l)
			continue
		}
		gainsFolders := was != want && addsFolders(string(from.Text[l.Start:l.End]), written)
		needsLabel := (gainsFolders || r.keepsWords) && !l.Embed && !inProperties
		if l.Wiki && (wentByTitle || needsLabel) {
			written += asLabel(from.Text, l)
		}
		text = append(append(text, from.Text[last:l.Start]...), written...)
		last = l.End
	}
	text = append(text, from.Text[last:]...)
	if last == 0 || len(text) > page.MaxText {
		return rewritten{text: from.Text, kept: outline.Links}, nil
	}
	return rewritten{text: text, changed: true, kept: kept}, nil
}

// addsFolders reports whether the target old has no folder, and written is the same one with folders before it.
func addsFolders(old, written string) bool {
	return strings.Contains(written, "/") && strings.EqualFold(path.Base(written), strings.TrimSpace(old))
}

// asLabel returns the target of a wikilink as its label, so that its sentence keeps its words. It returns "" for a link
// that has a label.
func asLabel(text []byte, l markdown.Reference) string {
	if !bytes.HasPrefix(text[l.End:], []byte("]]")) || bytes.HasSuffix(bytes.TrimSpace(text[:l.Start]), []byte("|")) {
		return ""
	}
	bar, line := "|", text[bytes.LastIndexByte(text[:l.Start], '\n')+1:l.Start]
	if bytes.HasPrefix(bytes.TrimLeft(line, "> \t"), []byte("|")) { // in a table
		bar = `\|`
	}
	return bar + string(text[l.Start:l.End])
}

// wikiTarget returns how a wikilink is written after a move, if it led to the page was and
// must lead to want. A short link or an alias stays short if it then leads there.
func (r *Relinker) wikiTarget(l markdown.Reference, from page.Name, was, want string) string {
	old, renamed := strings.TrimPrefix(was, page.FilesFolder), strings.TrimPrefix(want, page.FilesFolder)
	heading := l.Heading(r.preview.Before(from))
	written := markdown.TrimMDSuffix(strings.TrimSpace(strings.TrimSuffix(l.Target, heading)))
	leadsThere := func(target string) bool {
		l.Target = target + heading
		name, _ := l.Find(r.preview.After(from))
		return name == want && !l.GoesByTitle(r.preview.After(from))
	}
	whole := renamed
	if l.Embed && !leadsThere(whole) && leadsThere("/"+whole) { // a name at the top would count as a short one
		whole = "/" + whole
	}
	if strings.HasPrefix(want, page.FilesFolder) && !leadsThere(whole) { // a page has the name, too
		whole = "/" + want
	}
	if strings.Contains(written, "/") || strings.EqualFold(written, old) {
		return markdown.WikiTarget(whole + heading)
	}
	short := path.Base(renamed)
	if strings.EqualFold(short, written) || !strings.EqualFold(written, path.Base(old)) { // other capitals, or an alias
		short = written
	}
	if leadsThere(short) {
		return markdown.WikiTarget(short + heading)
	}
	return markdown.WikiTarget(whole + heading)
}

// markdownTarget is wikiTarget for a link of Markdown, which depends on the folder of its
// page. That page has the name from before the move, and renamed after it.
func (r *Relinker) markdownTarget(l markdown.Reference, from, renamed page.Name, was, want string, still, brackets bool) string {
	file := strings.HasPrefix(want, page.FilesFolder)
	old, target := strings.TrimPrefix(was, page.FilesFolder), strings.TrimPrefix(want, page.FilesFolder)
	written := markdown.TrimMDSuffix(path.Clean(l.Target))
	prefix := ""
	switch {
	case strings.HasPrefix(l.Target, "/"+page.FilesFolder):
		prefix = "/" + page.FilesFolder
	case l.Target[0] == '/':
		prefix = "/"
	default:
		inFolder := strings.TrimPrefix(path.Clean("/"+from.Folder()+"/"+written), "/") == old
		name, _ := markdown.Reference{Target: target, Embed: l.Embed}.Find(r.preview.After(renamed))
		switch {
		case !inFolder && written == old && name == want: // it began at the root
		case !inFolder && still: // it was found by the end of its name
			return ""
		default:
			target = relative(renamed.Folder(), target)
		}
	}
	if file {
		name, _ := markdown.Reference{Target: prefix + target, Embed: l.Embed}.Find(r.preview.After(renamed))
		if name != want { // a page has the name, too
			prefix, target = "/", want
		}
	}
	if markdown.HasMDSuffix(l.Target) && !file {
		target += storage.PageSuffix
	}
	if first, _, _ := strings.Cut(target, "/"); prefix == "" && strings.Contains(first, ":") {
		prefix = "./" // otherwise it would be the scheme of an address
	}
	if l.HTML {
		return prefix + strings.NewReplacer("'", "%27", "&", "%26", "=", "%3D").Replace(markdown.URL(target)[1:])
	}
	if brackets {
		return prefix + strings.NewReplacer("<", "%3C", ">", "%3E", "%", "%25", "#", "%23", "?", "%3F", `\`, "%5C").Replace(target)
	}
	return prefix + strings.NewReplacer("(", "%28", ")", "%29").Replace(markdown.URL(target)[1:])
}

// relative returns the path from a folder to a name.
func relative(folder, name string) string {
	up := ""
	for folder != "" && !strings.HasPrefix(name, folder+"/") {
		up, folder = up+"../", page.Name(folder).Folder()
	}
	if folder != "" {
		name = name[len(folder)+1:]
	}
	return up + name
}
