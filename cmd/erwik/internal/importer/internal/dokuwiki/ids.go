package dokuwiki

import (
	"cmp"
	"regexp"
	"strings"
	"unicode"

	"golang.org/x/text/unicode/norm"

	"github.com/erwik/erwik/cmd/erwik/internal/importer/internal/oldwiki"
)

// site is what the conversion of a page must know about the others.
type site struct {
	wiki         *oldwiki.Wiki
	pages, media names
}

func newSite(w *oldwiki.Wiki) *site { return &site{wiki: w, pages: names{}, media: names{}} }

// names has those in the wiki, by ID.
type names map[string]string

func (n names) add(id, name string) {
	if name != "" {
		n[cleanID(id)] = name
	}
}

// find returns the name for an ID as somebody wrote it, or "". Whether accents count is a setting of DokuWiki.
func (n names) find(id string) string {
	id = cleanID(id)
	return cmp.Or(n[id], n[withoutAccents(id)])
}

var (
	underscores = regexp.MustCompile(`_+`)
	colons      = regexp.MustCompile(`[:._-]*:[:._-]*`)
)

// cleanID normalizes an ID as DokuWiki does, but keeps accents.
func cleanID(id string) string {
	id = strings.Map(func(r rune) rune {
		if unicode.In(r, unicode.L, unicode.M, unicode.Nd) || strings.ContainsRune(":.-", r) {
			return unicode.ToLower(r)
		}
		return '_'
	}, norm.NFC.String(id))
	id = underscores.ReplaceAllString(id, "_")
	return colons.ReplaceAllString(strings.Trim(id, ":._-"), ":")
}

// spelledOut are the letters for which DokuWiki does more than drop an accent.
var spelledOut = strings.NewReplacer(
	"ä", "ae", "ö", "oe", "ü", "ue", "ß", "ss", "æ", "ae", "ø", "o", "ð", "dh", "þ", "th", "đ", "d", "ħ", "h",
	"ı", "i", "ł", "l", "ŧ", "t", "µ", "u",
)

func withoutAccents(id string) string {
	return strings.Map(func(r rune) rune {
		if unicode.Is(unicode.Latin, r) {
			return []rune(norm.NFD.String(string(r)))[0]
		}
		return r
	}, spelledOut.Replace(id))
}

var leadingDots = regexp.MustCompile(`^((?:\.+:)*\.+)([^:.])`)

// absolute returns the ID that a link on the page from means. That of a namespace ends with a colon.
func absolute(from, written string) string {
	id := strings.ReplaceAll(strings.TrimSpace(written), ";", ":")
	namespace := from[:strings.LastIndexByte(from, ':')+1]
	switch {
	case strings.HasPrefix(id, "~"):
		id = from + ":" + id[1:]
	case strings.HasPrefix(id, "."):
		id = namespace + leadingDots.ReplaceAllString(id, "$1:$2")
	case !strings.Contains(id, ":"):
		id = namespace + id
	}
	var parts []string
	for part := range strings.SplitSeq(id, ":") {
		switch part {
		case "", ".":
		case "..":
			parts = parts[:max(0, len(parts)-1)]
		default:
			parts = append(parts, part)
		}
	}
	if strings.HasSuffix(id, ":") {
		parts = append(parts, "")
	}
	return strings.Join(parts, ":")
}

// pageName returns the name in the wiki of the page that a link means. The page need not exist.
func (s *site) pageName(from, written string) (name string, exists bool) {
	id := absolute(from, written)
	candidates := []string{id, absolute(from, strings.ReplaceAll(written, "/", ":"))} // a setting allows slashes
	if id == "" || strings.HasSuffix(id, ":") {
		namespace := strings.TrimSuffix(id, ":")
		candidates = []string{id + "start", id + namespace[strings.LastIndexByte(namespace, ':')+1:], namespace}
	}
	for _, candidate := range candidates {
		if name := s.pages.find(candidate); name != "" {
			return name, true
		}
	}
	return s.wiki.Name(partsOf(candidates[0])...), false
}

// mediaName is like pageName, for media.
func (s *site) mediaName(from, written string) (name string, exists bool) {
	id := absolute(from, written)
	name = cmp.Or(s.media.find(id), s.media.find(absolute(from, strings.ReplaceAll(written, "/", ":"))))
	if name != "" {
		return name, true
	}
	return s.wiki.FileName(partsOf(id)...), false
}

func partsOf(id string) []string { return strings.Split(withoutAccents(cleanID(id)), ":") }
