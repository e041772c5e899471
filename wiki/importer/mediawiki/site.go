package mediawiki

import (
	"cmp"
	"io/fs"
	"net/url"
	"strings"
	"unicode"
	"unicode/utf8"

	"golang.org/x/text/unicode/norm"

	"github.com/erwik/erwik/internal/lib/lazyregexp"
	"github.com/erwik/erwik/internal/lib/lru"
	"github.com/erwik/erwik/wiki/importer/draft"
	"github.com/erwik/erwik/wiki/importer/oldwiki"
)

// The namespaces that have a meaning.
const (
	nsMedia     = -2
	nsSpecial   = -1
	nsMain      = 0
	nsUser      = 2
	nsUserTalk  = 3
	nsFile      = 6
	nsInterface = 8
	nsTemplate  = 10
	nsCategory  = 14
)

// canonical are the names of namespaces that work in every language.
var canonical = map[int]string{
	nsMedia: "Media", nsSpecial: "Special", 1: "Talk", nsUser: "User", nsUserTalk: "User talk", 4: "Project",
	5: "Project talk", nsFile: "File", 7: "File talk", nsInterface: "MediaWiki", 9: "MediaWiki talk",
	nsTemplate: "Template", 11: "Template talk", 12: "Help", 13: "Help talk", nsCategory: "Category", 15: "Category talk",
}

// filesFolder receives the uploads.
const filesFolder = "images"

// Site is what the conversion of a page must know about the others.
type Site struct {
	wiki          *oldwiki.Wiki
	lineage       string
	name          string
	base          string // the address of the main page
	templates     *lru.Cache[*oldwiki.Page, template]
	folders       map[int]string // by namespace
	namespaces    map[string]int // by name, in lower case
	keepsCase     map[int]bool   // the first letter of a title may be small
	pages         map[title]*oldwiki.Page
	redirects     map[title]link
	redirectWords map[string]bool   // in upper case
	files         map[string]string // names in the wiki, by title
	prefixes      map[string]bool   // of the titles without a namespace, in lower case
	family        string            // such as "wikipedia.org", if the site has a host for each language
}

// title is the name of a page in its canonical form.
type title struct {
	namespace int
	text      string
}

// link is a title with a heading.
type link struct {
	title
	heading string
}

// siteInfo is the element <siteinfo>.
type siteInfo struct {
	Name       string `xml:"sitename"`
	Database   string `xml:"dbname"`
	Case       string `xml:"case"`
	Base       string `xml:"base"`
	Namespaces []struct {
		Key  int    `xml:"key,attr"`
		Case string `xml:"case,attr"`
		Name string `xml:",chardata"`
	} `xml:"namespaces>namespace"`
}

func newSite(w *oldwiki.Wiki) *Site {
	s := &Site{
		wiki: w, lineage: "mediawiki", folders: map[int]string{}, namespaces: map[string]int{"image": nsFile},
		keepsCase: map[int]bool{}, pages: map[title]*oldwiki.Page{}, redirects: map[title]link{},
		redirectWords: map[string]bool{"REDIRECT": true}, files: map[string]string{}, prefixes: map[string]bool{},
		templates: lru.New[*oldwiki.Page, template](templateCache, nil),
	}
	for key, name := range canonical {
		s.folders[key], s.namespaces[strings.ToLower(name)] = name, key
	}
	return s
}

func (s *Site) configure(info siteInfo) {
	s.lineage = "mediawiki\x00" + spaced(info.Name) + "\x00" + spaced(info.Database)
	s.name, s.base = withoutCallMarks.Replace(draft.Clean(info.Name)), info.Base
	s.family = familyOf(info.Base)
	s.keepsCase[nsMain] = info.Case == "case-sensitive"
	for _, n := range info.Namespaces {
		s.keepsCase[n.Key] = cmp.Or(n.Case, info.Case) == "case-sensitive"
		if name := spaced(n.Name); name != "" {
			s.folders[n.Key], s.namespaces[strings.ToLower(name)] = name, n.Key
		}
	}
}

// spaced replaces underscores, and runs of white space, by one space.
func spaced(s string) string {
	return strings.Join(strings.FieldsFunc(s, func(r rune) bool { return r == '_' || unicode.IsSpace(r) }), " ")
}

// title normalizes a title as MediaWiki does.
func (s *Site) title(written string) title {
	prefix, rest, _ := strings.Cut(written, ":")
	if namespace, ok := s.namespaces[strings.ToLower(spaced(prefix))]; ok && spaced(rest) != "" {
		return s.titleIn(namespace, rest)
	}
	return s.titleIn(nsMain, written)
}

func (s *Site) titleIn(namespace int, written string) title {
	text := norm.NFC.String(spaced(strings.NewReplacer("\u200e", "", "\u200f", "").Replace(written)))
	if first, size := utf8.DecodeRuneInString(text); size > 0 && !s.keepsCase[namespace] {
		text = string(unicode.ToTitle(first)) + text[size:]
	}
	return title{namespace, text}
}

// link reads the target of a link.
func (s *Site) link(written string) link {
	if decoded, err := url.PathUnescape(written); err == nil {
		written = draft.Clean(decoded)
	}
	written, heading, _ := strings.Cut(draft.Unescape(written), "#")
	return link{s.title(strings.TrimLeft(written, ": ")), spaced(heading)}
}

// parts returns the folder and the name that a title should have in the wiki.
func (s *Site) parts(t title) []string {
	if t.namespace == nsMain {
		return []string{t.text}
	}
	return []string{s.folders[t.namespace], t.text}
}

// redirectLine matches the beginning of a redirect, whose first word depends on the language.
var redirectLine = lazyregexp.New(`^\s*[#＃]([\pL\pM_]+)\s*:?\s*\[\[([^\[\]|\n]+)(?:\|[^\[\]\n]*)?\]\]`)

// languages names the code in pages that are not wikitext, by content model.
var languages = map[string]string{
	"css": "css", "sanitized-css": "css", "javascript": "javascript", "json": "json", "Scribunto": "lua",
}

// add enters a page that was read.
func (s *Site) add(in *dumpedPage) error {
	t, report := s.title(in.written), s.wiki.Report
	switch {
	case t.namespace == nsInterface:
		report.Skipped("text of MediaWiki's interface", in.written)
		return nil
	case isAnonymous(t):
		report.Skipped("page of an IP address", in.written)
		return nil
	}
	if in.hidden > 0 {
		report.Dropped("revisions whose text is not in the dump", in.written, in.hidden)
	}
	if in.uploads > 0 {
		report.Dropped("uploads within the dump", in.written, in.uploads)
	}
	p := s.pages[t]
	if p == nil {
		p = &oldwiki.Page{Title: in.written, Lineage: s.lineage}
	}
	if in.model != "" && in.model != "wikitext" {
		p.Language = cmp.Or(languages[in.model], "text")
	}
	if err := s.wiki.Add(p, s.parts(t), in.revisions); err != nil || p.Name == "" {
		return err
	}
	s.pages[t] = p
	if prefix := t.prefix(); prefix != "" {
		s.prefixes[strings.ToLower(prefix)] = true
	}
	delete(s.redirects, t)
	if found := redirectLine.FindStringSubmatch(in.opening); found != nil {
		word := strings.ToUpper(found[1])
		s.redirectWords[word] = s.redirectWords[word] || in.redirect
		if s.redirectWords[word] {
			s.redirects[t] = s.link(found[2])
		}
	}
	return nil
}

// maxRedirects is how many redirects in a row a link passes.
const maxRedirects = 5

// follow returns where a link ends, after redirects to pages of the dump.
func (s *Site) follow(l link) link {
	for range maxRedirects {
		to, redirected := s.redirects[l.title]
		if !redirected || s.pages[to.title] == nil && to.namespace != nsFile {
			break
		}
		l = link{to.title, cmp.Or(l.heading, to.heading)}
	}
	return l
}

// ownFolders are those in which MediaWiki keeps previews, and replaced or deleted uploads.
var ownFolders = map[string]bool{
	"thumb": true, "archive": true, "deleted": true, "temp": true, "tmp": true, "lockdir": true, "transcoded": true,
	"math": true, "timeline": true, "cache": true,
}

// AddFiles adds the uploads in a folder, which is MediaWiki's images or has the files side by side.
func (s *Site) AddFiles(folder fs.FS) error {
	return fs.WalkDir(folder, ".", func(path string, d fs.DirEntry, err error) error {
		if err != nil || path == "." {
			return err
		}
		own := ownFolders[path] || path == "README" || strings.HasPrefix(d.Name(), ".")
		switch {
		case own && d.IsDir():
			s.wiki.Report.Skipped("not a current upload", path+"/")
			return fs.SkipDir
		case d.IsDir():
		case own || !d.Type().IsRegular():
			s.wiki.Report.Skipped("not a current upload", path)
		default:
			t := s.titleIn(nsFile, d.Name())
			if name := s.wiki.AddFile(path, filesFolder, t.text); name != "" {
				s.files[t.text] = name
			}
		}
		return nil
	})
}
