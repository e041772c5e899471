package dokuwiki

import (
	"cmp"
	"strconv"
	"strings"
	"unicode"

	"golang.org/x/text/unicode/norm"

	"github.com/erwik/erwik/internal/lib/lazyregexp"
	"github.com/erwik/erwik/wiki/importer/oldwiki"
)

// site is what the conversion of a page must know about the others.
type site struct {
	wiki         *oldwiki.Wiki
	settings     settings
	prefixes     interwiki
	markupStart  *lazyregexp.Regexp
	pages, media names
	titles       map[string]string // first headings, by name in the wiki, if links show them
}

func newSite(w *oldwiki.Wiki, s settings) *site {
	return &site{
		wiki: w, settings: s, prefixes: defaultInterwiki(), markupStart: markupStartOf(s),
		pages: names{}, media: names{}, titles: map[string]string{},
	}
}

// names has those in the wiki, by ID.
type names map[string]string

func (s *site) add(to names, id, name string) {
	if name != "" {
		to[s.cleanID(id)] = name
	}
}

// find returns the name for an ID as somebody wrote it, or "". It also tries the accents, as a copy may lack its settings.
func (s *site) find(in names, id string) string {
	return cmp.Or(in[s.canonicalID(id)], in[s.cleanID(id)])
}

var colons = lazyregexp.New(`[:._-]*:[:._-]*`)

// cleanID normalizes an ID as DokuWiki does, but keeps accents.
func (s *site) cleanID(id string) string {
	separator := s.settings["sepchar"]
	words := strings.FieldsFunc(strings.ToLower(norm.NFC.String(s.withColons(id))), func(r rune) bool {
		return string(r) == separator || !unicode.In(r, unicode.L, unicode.M, unicode.Nd) && !strings.ContainsRune(":._-", r)
	})
	return colons.ReplaceAllString(strings.Trim(strings.Join(words, separator), ":._-"), ":")
}

// withColons replaces the other signs that end a namespace.
func (s *site) withColons(id string) string {
	if s.settings["useslash"] == "1" {
		id = strings.ReplaceAll(id, "/", ":")
	}
	return strings.ReplaceAll(id, ";", ":")
}

// canonicalID is like cleanID, and treats accents as the settings say.
func (s *site) canonicalID(id string) string {
	id = s.cleanID(id)
	switch s.settings["deaccent"] {
	case "0":
		return id
	case "2":
		id = romanized.Replace(id)
	}
	return withoutAccents(id)
}

var (
	withoutStops = strings.NewReplacer(":", "", ".", "")
	withoutGaps  = strings.NewReplacer("_", "", "-", "")
)

// SectionID implements [oldwiki.Markup]. An anchor begins with no number, unless it has nothing else.
func (s *site) SectionID(words string, repeats int) string {
	whole := withoutStops.Replace(s.canonicalID(strings.ReplaceAll(words, "_", " ")))
	id := cmp.Or(strings.TrimLeft(whole, "0123456789_-"), "section"+withoutGaps.Replace(whole))
	if repeats > 0 {
		id += strconv.Itoa(repeats)
	}
	return id
}

// romanized is how DokuWiki spells Swedish, Russian and Ukrainian letters if deaccent is 2.
var romanized = strings.NewReplacer(
	"ä", "a", "ö", "o", "ъ", "", "ь", "",
	"а", "a", "б", "b", "в", "v", "г", "g", "ґ", "gh", "д", "d", "е", "e", "ё", "jo", "є", "je", "ж", "zh",
	"з", "z", "и", "i", "і", "i", "ї", "ji", "й", "j", "к", "k", "л", "l", "м", "m", "н", "n", "о", "o",
	"п", "p", "р", "r", "с", "s", "т", "t", "у", "u", "ф", "f", "х", "x", "ц", "c", "ч", "ch", "ш", "sh",
	"щ", "sch", "ы", "y", "э", "eh", "ю", "ju", "я", "ja",
)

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

var leadingDots = lazyregexp.New(`^((?:\.+:)*\.+)([^:.])`)

// absolute returns the ID that a link on the page from means. That of a namespace ends with a colon.
func absolute(from, written string) string {
	id := strings.TrimSpace(written)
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
	written = s.withColons(written)
	id := absolute(from, written)
	candidates := []string{id, absolute(from, strings.ReplaceAll(written, "/", ":"))} // a copy may lack the setting useslash
	if id == "" || strings.HasSuffix(id, ":") {
		namespace := strings.TrimSuffix(id, ":")
		candidates = []string{id + s.settings["start"], id + namespace[strings.LastIndexByte(namespace, ':')+1:], namespace}
	}
	if s.settings["autoplural"] == "1" {
		candidates = append(candidates, otherNumber(s.cleanID(id)))
	}
	for _, candidate := range candidates {
		if name := s.find(s.pages, candidate); name != "" {
			return name, true
		}
	}
	return s.wiki.Name(s.partsOf(candidates[0])...), false
}

// mediaName is like pageName, for media.
func (s *site) mediaName(from, written string) (name string, exists bool) {
	written = s.withColons(written)
	id := absolute(from, written)
	name = cmp.Or(s.find(s.media, id), s.find(s.media, absolute(from, strings.ReplaceAll(written, "/", ":"))))
	if name != "" {
		return name, true
	}
	return s.wiki.FileName(s.partsOf(id)...), false
}

func (s *site) partsOf(id string) []string { return strings.Split(s.canonicalID(id), ":") }

// otherNumber returns the singular for a plural, and the other way round.
func otherNumber(id string) string {
	if singular, isPlural := strings.CutSuffix(id, "s"); isPlural {
		return singular
	}
	return id + "s"
}
