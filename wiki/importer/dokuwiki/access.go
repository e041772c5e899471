package dokuwiki

import (
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"slices"
	"strings"

	"github.com/erwik/erwik/internal/lib/lazyregexp"
)

// rulesFile has a line for each rule: a page or "namespace:*", a user or "@group", and a level, of which 1 may read.
const rulesFile = "acl.auth.php"

// closed returns the names in the wiki of the pages and folders that the rules hide from somebody.
func (s *site) closed(conf fs.FS) []string {
	rules, err := readConf(conf, rulesFile)
	switch {
	case s.settings["useacl"] == "0", s.settings["useacl"] == "" && errors.Is(err, fs.ErrNotExist):
		return nil
	case err != nil:
		s.wiki.Report.Warn(fmt.Sprintf("all pages count as closed, since conf/%s cannot be read: %v", rulesFile, err))
		return []string{s.wiki.Top()}
	}
	scopes, unread := closedScopes(rules)
	if len(unread) > 0 {
		s.wiki.Report.Warn(fmt.Sprintf("all pages count as closed, since line %d of conf/%s is no rule", unread[0], rulesFile))
		scopes = append(scopes, "*")
	}
	s.wiki.AdmitsUsers = len(unread) == 0 && admitsUsers.MatchString(rules)
	var closed []string
	for _, scope := range scopes {
		if name := s.nameOfScope(scope); name != "" {
			closed = append(closed, name)
		}
	}
	slices.Sort(closed)
	return slices.Compact(closed)
}

// admitsUsers matches the rule that lets the group of all accounts read the whole wiki.
var admitsUsers = lazyregexp.New(`(?m)^\s*\*\s+@user\s+(0*[1-9]|AUTH_(READ|EDIT|CREATE|UPLOAD|DELETE))`)

var accessRule = lazyregexp.New(`^([^\s\x{FFFD}]+)\s+(\S+)\s+(\d+|AUTH_[A-Z]+)$`)

// closedScopes returns those whose rules refuse a reader, and the numbers of the lines that are no rules. Within a
// scope the highest level counts, and DokuWiki refuses everybody for whom it finds no rule at all.
func closedScopes(rules string) (scopes []string, unread []int) {
	refusing := map[string]bool{"*": true}
	public := map[string]bool{}
	for i, line := range strings.Split(rules, "\n") {
		line, _, _ = strings.Cut(line, "#")
		line = strings.TrimSpace(line)
		found := accessRule.FindStringSubmatch(line)
		switch {
		case line == "":
		case found == nil:
			unread = append(unread, i+1)
		case strings.Trim(found[3], "0") == "", found[3] == "AUTH_NONE":
			refusing[found[1]] = true
		case found[2] == "@ALL":
			public[found[1]] = true
		}
	}
	return slices.DeleteFunc(slices.Sorted(maps.Keys(refusing)), func(scope string) bool { return public[scope] }), unread
}

// wildcard matches a scope from the first part on that stands for many names.
var wildcard = lazyregexp.New(`:?[^:]*(?:\*|%USER%|%GROUP%).*`)

// nameOfScope returns the page or folder that a rule is about, or "" if the source has nothing there.
func (s *site) nameOfScope(scope string) string {
	id := wildcard.ReplaceAllString(scope, "")
	switch id {
	case "":
		return s.wiki.Top()
	case scope:
		return s.find(s.pages, id)
	}
	id = s.cleanID(id)
	for _, all := range []names{s.pages, s.media} {
		for known := range all {
			if strings.HasPrefix(known, id+":") {
				return s.wiki.Name(strings.Split(id, ":")...)
			}
		}
	}
	return ""
}
