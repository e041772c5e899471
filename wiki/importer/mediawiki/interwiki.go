package mediawiki

import (
	"net/url"
	"strings"

	"golang.org/x/text/language"

	"github.com/erwik/erwik/internal/lib/lazyregexp"
)

// otherWikis are the standard prefixes of links to other sites, with the address before a title, if that is known.
// A dump does not list them.
var otherWikis = map[string]string{
	"w": "https://en.wikipedia.org/wiki/", "wikipedia": "https://en.wikipedia.org/wiki/",
	"wikt": "https://en.wiktionary.org/wiki/", "wiktionary": "https://en.wiktionary.org/wiki/",
	"b": "https://en.wikibooks.org/wiki/", "wikibooks": "https://en.wikibooks.org/wiki/",
	"n": "https://en.wikinews.org/wiki/", "wikinews": "https://en.wikinews.org/wiki/",
	"q": "https://en.wikiquote.org/wiki/", "wikiquote": "https://en.wikiquote.org/wiki/",
	"s": "https://en.wikisource.org/wiki/", "wikisource": "https://en.wikisource.org/wiki/",
	"v": "https://en.wikiversity.org/wiki/", "wikiversity": "https://en.wikiversity.org/wiki/",
	"voy": "https://en.wikivoyage.org/wiki/", "wikivoyage": "https://en.wikivoyage.org/wiki/",
	"d": "https://www.wikidata.org/wiki/", "wikidata": "https://www.wikidata.org/wiki/",
	"c": "https://commons.wikimedia.org/wiki/", "commons": "https://commons.wikimedia.org/wiki/",
	"species": "https://species.wikimedia.org/wiki/", "wikispecies": "https://species.wikimedia.org/wiki/",
	"m": "https://meta.wikimedia.org/wiki/", "meta": "https://meta.wikimedia.org/wiki/",
	"metawikimedia": "https://meta.wikimedia.org/wiki/", "incubator": "https://incubator.wikimedia.org/wiki/",
	"mw": "https://www.mediawiki.org/wiki/", "mediawikiwiki": "https://www.mediawiki.org/wiki/",
	"wmf": "https://foundation.wikimedia.org/wiki/", "wikimedia": "https://foundation.wikimedia.org/wiki/",
	"foundation": "https://foundation.wikimedia.org/wiki/", "phab": "https://phabricator.wikimedia.org/",
	"translatewiki": "https://translatewiki.net/wiki/", "betawiki": "https://translatewiki.net/wiki/",
	"doi": "https://doi.org/", "rfc": "https://www.rfc-editor.org/rfc/rfc", "arxiv": "https://arxiv.org/abs/",
	"bugzilla": "", "mediazilla": "", "google": "", "wikia": "",
}

// otherWiki is the site to which the prefix of a link leads.
type otherWiki struct {
	pages      string // the address before a title; empty if it is unknown
	isLanguage bool   // it is this wiki in another language
}

// otherWiki returns the site that a title belongs to. A prefix that begins a title of the dump names none.
func (s *Site) otherWiki(t title) (_ otherWiki, found bool) {
	prefix := strings.ToLower(t.prefix())
	if prefix == "" || s.prefixes[prefix] {
		return otherWiki{}, false
	}
	if pages, known := otherWikis[prefix]; known {
		return otherWiki{pages: pages}, true
	}
	switch {
	case !isLanguage(t.prefix()):
		return otherWiki{}, false
	case s.family == "":
		return otherWiki{isLanguage: true}, true
	}
	return otherWiki{pages: "https://" + prefix + "." + s.family + "/wiki/", isLanguage: true}, true
}

// address returns where a link with the prefix of this site leads.
func (o otherWiki) address(l link) string {
	_, rest, _ := strings.Cut(l.text, ":")
	rest = strings.ReplaceAll(strings.TrimSpace(rest), " ", "_")
	address := url.URL{Path: "/" + rest, Fragment: strings.ReplaceAll(l.heading, " ", "_")}
	return o.pages + strings.TrimPrefix(address.String(), "/")
}

// prefix returns what stands before the colon in a title without a namespace, or "".
func (t title) prefix() string {
	prefix, _, found := strings.Cut(t.text, ":")
	if !found || t.namespace != nsMain {
		return ""
	}
	return strings.TrimSpace(prefix)
}

func (t title) isTalk() bool { return t.namespace%2 == 1 }

// languageCode matches codes such as "fr" and "zh-min-nan". "API" is none, although ISO 639 has it.
var languageCode = lazyregexp.New(`^([A-Za-z]{2}|[A-Za-z][a-z]{2})(?:-[a-z]+)*$`)

func isLanguage(prefix string) bool {
	switch strings.ToLower(prefix) {
	case "simple", "tokipona", "eml": // Wikimedia's own
		return true
	}
	found := languageCode.FindStringSubmatch(prefix)
	if found == nil {
		return false
	}
	_, err := language.ParseBase(found[1])
	return err == nil
}

var familyHost = lazyregexp.New(
	`^https?://[a-z-]+\.((?:wiktionary|wiki(?:pedia|books|news|quote|source|versity|voyage))\.org)/`)

// familyOf returns the domain that the languages of a site share, or "".
func familyOf(address string) string {
	found := familyHost.FindStringSubmatch(strings.TrimSpace(address))
	if found == nil {
		return ""
	}
	return found[1]
}
