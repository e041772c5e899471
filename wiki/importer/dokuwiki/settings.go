package dokuwiki

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/erwik/erwik/internal/lib/lazyregexp"
	"github.com/erwik/erwik/wiki/importer/draft"
)

// settings are those of a DokuWiki on which the meaning of its files depends, by name.
type settings map[string]string

// understood has the default of each such setting, and a pattern of the values that the import follows.
var understood = map[string]struct{ standard, values string }{
	"autoplural": {"0", `0|1`},
	"camelcase":  {"0", `0`},
	"deaccent":   {"1", `0|1|2`},
	"fnencode":   {"url", `url|safe|utf-8`},
	"hidepages":  {"", ``},
	"sepchar":    {"_", `[\w.-]`},
	"start":      {"start", `[^:;/]+`},
	"syntax":     {"dw", `dw|md|dw\+md|md\+dw`},
	"useacl":     {"", `0|1`},
	"useheading": {"0", `0|1|content|navigation`},
	"useslash":   {"0", `0|1`},
	// These move folders away from where the import looks.
	"datadir": {}, "mediadir": {}, "metadir": {}, "olddir": {},
}

func defaultSettings() settings {
	s := settings{}
	for name, setting := range understood {
		s[name] = setting.standard
	}
	return s
}

// maxSettings is the longest file of settings or rules, in bytes.
const maxSettings = 4 << 20

// readSettings reads the folder "conf", and warns of what it cannot follow. It runs no PHP.
func readSettings(conf fs.FS, warn func(string)) settings {
	s := defaultSettings()
	if _, err := fs.Stat(conf, "."); err != nil {
		warn("the folder conf of this DokuWiki is not beside its data, so its settings and closed pages are unknown")
		return s
	}
	for _, file := range []string{"dokuwiki.php", "local.php", "local.protected.php"} { // later ones win
		source, err := readConf(conf, file)
		if err != nil && !errors.Is(err, fs.ErrNotExist) {
			warn(fmt.Sprintf("the settings in conf/%s are ignored: %v", file, err))
		}
		for _, name := range s.apply(source) {
			warn(fmt.Sprintf("the import cannot follow DokuWiki's setting %q in conf/%s, and ignores it", name, file))
		}
		if file == "dokuwiki.php" { // a copy may lack the file that turns the rules on
			s["useacl"] = ""
		}
	}
	if s["deaccent"] == "2" {
		warn(`DokuWiki's setting "deaccent" is followed for Latin and Cyrillic letters; links in other scripts may miss their pages`)
	}
	return s
}

func readConf(conf fs.FS, name string) (string, error) {
	file, err := conf.Open(name)
	if err != nil {
		return "", err
	}
	defer file.Close()
	content, err := io.ReadAll(io.LimitReader(file, maxSettings+1))
	if len(content) > maxSettings {
		return "", fmt.Errorf("it has more than %d bytes", maxSettings)
	}
	return draft.Clean(string(content)), err
}

const phpString = `'(?:[^'\\]|\\.)*'|"(?:[^"\\]|\\.)*"`

var (
	// assignment matches one with its name and its value as groups, and the comments and strings that hide one.
	assignment = lazyregexp.New(`(?s)/\*.*?\*/|(?://|#)[^\n]*|` + phpString +
		`|\$conf\s*\[\s*['"](\w+)['"]\s*\]\s*=((?:` + phpString + `|[^;'"])*?)(?:;|\?>|$)`)
	constant = lazyregexp.New(`^(?:'([^'\\]*)'|"([^"\\$]*)"|(\d+)|(?i:(true)|(false)))$`)
)

// apply takes the settings from PHP, and returns the names of those whose values it cannot follow.
func (s settings) apply(source string) (ignored []string) {
	for _, found := range assignment.FindAllStringSubmatch(source, -1) {
		name := found[1]
		setting, matters := understood[name]
		if !matters {
			continue
		}
		value, isConstant := valueOf(found[2])
		if isConstant && lazyregexp.New(`^(?:`+setting.values+`)$`).MatchString(value) {
			s[name] = value
		} else if !slices.Contains(ignored, name) {
			ignored = append(ignored, name)
		}
	}
	return ignored
}

func valueOf(expression string) (value string, isConstant bool) {
	found := constant.FindStringSubmatch(strings.TrimSpace(expression))
	switch {
	case found == nil, strings.ContainsRune(expression, utf8.RuneError):
		return "", false
	case found[4] != "":
		return "1", true
	case found[5] != "":
		return "0", true
	}
	return found[1] + found[2] + found[3], true
}

func (s settings) readsMarkdown() bool { return s["syntax"] != "dw" }

func (s settings) readsOwnMarkup() bool { return s["syntax"] != "md" }

// prefersOwnMarkup decides where both languages use the same signs: in lists, indented lines and __words__.
func (s settings) prefersOwnMarkup() bool { return strings.HasPrefix(s["syntax"], "dw") }
