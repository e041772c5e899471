package dokuwiki

import (
	"errors"
	"fmt"
	"io/fs"
	"net/url"
	"strings"

	"github.com/erwik/erwik/internal/lib/lazyregexp"
	"github.com/erwik/erwik/wiki/importer/draft"
)

// interwiki has the address for each prefix of links such as [[wp>Gull]]. One that begins with a colon is a page's ID.
type interwiki map[string]string

// defaultInterwiki returns the prefixes that DokuWiki knows from the start, since a copy may lack their file.
func defaultInterwiki() interwiki {
	prefixes := interwiki{
		"wpmeta": "https://meta.wikimedia.org/wiki/{NAME}", "doku": "https://www.dokuwiki.org/{NAME}", "user": ":user:{NAME}",
		"rfc": "https://www.rfc-editor.org/rfc/rfc", "phpfn": "https://www.php.net/{NAME}", "tel": "tel:{NAME}",
	}
	for suffix, language := range map[string]string{"": "en", "de": "de", "fr": "fr", "es": "es", "pl": "pl", "jp": "ja", "ru": "ru"} {
		prefixes["wp"+suffix] = "https://" + language + ".wikipedia.org/wiki/{NAME}"
	}
	return prefixes
}

// read adds the prefixes in the folder "conf", and warns of what it cannot follow.
func (prefixes interwiki) read(conf fs.FS, warn func(string)) {
	for _, file := range []string{"interwiki.conf", "interwiki.local.conf"} { // the later one wins
		source, err := readConf(conf, file)
		if err == nil {
			err = prefixes.apply(source)
		}
		if err != nil && !errors.Is(err, fs.ErrNotExist) {
			warn(fmt.Sprintf("link prefixes in conf/%s are ignored: %v", file, err))
		}
	}
}

const (
	maxAddress      = 2000 // bytes
	maxPlaceholders = 8
)

var (
	confComment = lazyregexp.New(`(^|[^&\\])#.*`)
	prefixLine  = lazyregexp.New(`^([\w.-]+)(?:[\s\x{A0}]+([^\x{FFFD}]+))?$`)
	placeholder = lazyregexp.New(`\{(?:URL|NAME|SCHEME|HOST|PORT|PATH|QUERY)\}`)
	// anywhere makes what is escaped for a query fit a path, too.
	anywhere = strings.NewReplacer("+", "%20", "%3A", ":")
	// inAddress escapes what an address cannot hold.
	inAddress = strings.NewReplacer(" ", "%20", "%", "%25", "[", "%5B", "]", "%5D", `\`, "%5C", "#", "%23")
)

// apply takes all valid lines of a file. A prefix without an address is switched off. The error names the first other line.
func (prefixes interwiki) apply(source string) (err error) {
	for i, line := range strings.Split(source, "\n") {
		line = strings.TrimSpace(confComment.ReplaceAllString(line, "$1"))
		found := prefixLine.FindStringSubmatch(line)
		switch {
		case found != nil && len(line) <= maxAddress && strings.Count(line, "{") <= maxPlaceholders:
			prefixes[strings.ToLower(found[1])] = draft.Unescape(strings.ReplaceAll(found[2], `\#`, "#"))
		case line != "" && err == nil:
			err = fmt.Errorf("line %d is not a prefix, a space and an address in UTF-8", i+1)
		}
	}
	return err
}

// resolve returns the address or ID to which a link leads, or "" for an unknown prefix.
func (prefixes interwiki) resolve(prefix, name string) string {
	pattern := prefixes[strings.ToLower(prefix)]
	if pattern == "" {
		return ""
	}
	fragment := ""
	if at := strings.LastIndexByte(name, '#'); at >= 0 {
		name, fragment = name[:at], name[at:]
	}
	if !placeholder.MatchString(pattern) {
		pattern += "{URL}"
	}
	if pattern[0] == ':' {
		return placeholder.ReplaceAllLiteralString(pattern, name) + fragment
	}
	if strings.HasSuffix(pattern, ".org/wiki/{NAME}") { // as Wikipedia spells its titles
		name = strings.ReplaceAll(name, " ", "_")
	}
	return fillAddress(pattern, name) + strings.ReplaceAll(fragment, " ", "_")
}

func fillAddress(pattern, name string) string {
	parts, err := url.Parse(name)
	if err != nil {
		parts = &url.URL{}
	}
	return strings.NewReplacer(
		"{URL}", anywhere.Replace(url.QueryEscape(name)), "{NAME}", inAddress.Replace(name),
		"{SCHEME}", parts.Scheme, "{HOST}", parts.Hostname(), "{PORT}", parts.Port(), "{PATH}", parts.EscapedPath(), "{QUERY}", parts.RawQuery,
	).Replace(pattern)
}
