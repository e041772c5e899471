package generator

import (
	"fmt"
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

const hugoEndings = ".toml .yaml .yml .json"

// These patterns read TOML, YAML and JSON alike.
var (
	buildsFuture  = regexp.MustCompile(`(?im)^\s*"?buildFuture"?\s*[:=]\s*true`)
	buildsExpired = regexp.MustCompile(`(?im)^\s*"?buildExpired"?\s*[:=]\s*true`)
	// ignoreFiles captures a list in brackets, or one with a dash before each item.
	ignoreFiles = regexp.MustCompile(`(?im)^\s*"?ignoreFiles"?\s*[:=]\s*(?:\[((?:` + quoted + `|#.*|[\s,])*)\]|((?:\s*(?:- |#).*)+))`)
	listItem    = regexp.MustCompile(`(?m)#.*|(` + quoted + `)|- +([^\s'"]\S*)`)

	cascade      = regexp.MustCompile(`(?i)(^|[\n\[{,])\s*"?cascade\b`)
	setsDraft    = regexp.MustCompile(`(?i)\bdraft"?\s*[:=]\s*"?true`)
	rendersNever = regexp.MustCompile(`(?i)\brender"?\s*[:=]\s*["']?(never|false)`)
	listsNever   = regexp.MustCompile(`(?i)\blist"?\s*[:=]\s*["']?(never|false)`)
)

const quoted = `"(?:[^"\\\n]|\\.)*"|'[^'\n]*'`

// readHugo leaves out drafts even with buildDrafts, which people set for their previews.
func readHugo(settings string) (rules, error) {
	ignored, err := ignoredByHugo(settings)
	takesFuture, takesExpired := buildsFuture.MatchString(settings), buildsExpired.MatchString(settings)
	holdsBack := func(p *sitePage) verdict {
		start, hasStart := p.date("publishdate", "pubdate", "published", "date")
		end, hasEnd := p.date("expirydate", "unpublishdate")
		return hugoVerdict(p, hasStart && start.After(p.now) && !takesFuture || hasEnd && end.Before(p.now) && !takesExpired)
	}
	excludes := func(file string) bool {
		for at := "/" + file; at != "/"; at = path.Dir(at) {
			if slices.ContainsFunc(ignored, func(r *regexp.Regexp) bool { return r.MatchString(at) }) {
				return true
			}
		}
		return false
	}
	return rules{holdsBack: holdsBack, excludes: excludes}, err
}

// hugoVerdict judges a page, of which isUntimely says that it is yet to come or has expired. Hugo publishes what lies
// below a section that is a draft, unless the section passes that on with cascade.
func hugoVerdict(p *sitePage, isUntimely bool) verdict {
	v := verdict{isBundle: stemOf(p.file) == "index"}
	v.isDraft = isUntimely || p.isTrue("draft") || p.isFalse("published") || isUnbuilt(p.data)
	if at := cascade.FindStringIndex(p.data); at != nil && stemOf(p.file) == "_index" {
		passedOn := p.data[at[1]:]
		v.takesFolder = setsDraft.MatchString(passedOn) || isUnbuilt(passedOn)
	}
	return v
}

// isUnbuilt reports whether build options keep a page both from being rendered and from all lists.
func isUnbuilt(data string) bool {
	return rendersNever.MatchString(data) && listsNever.MatchString(data)
}

// stemOf returns the name of file without its language and ending.
func stemOf(file string) string {
	stem, _, _ := strings.Cut(path.Base(file), ".")
	return stem
}

// ignoredByHugo returns the regular expressions of the setting ignoreFiles.
func ignoredByHugo(settings string) (patterns []*regexp.Regexp, err error) {
	list := ignoreFiles.FindStringSubmatch(settings)
	if list == nil {
		return nil, nil
	}
	for _, item := range listItem.FindAllStringSubmatch(list[1]+list[2], -1) {
		text := item[2] + strings.Trim(item[1], "'")
		if unquoted, err := strconv.Unquote(text); err == nil {
			text = unquoted
		}
		if text == "" { // a comment
			continue
		}
		pattern, err := regexp.Compile(text)
		if err != nil {
			return nil, fmt.Errorf("ignoreFiles: %w", err)
		}
		patterns = append(patterns, pattern)
	}
	return patterns, nil
}

// readZola differs from Hugo: a section that is a draft takes all below it along, and dates hold nothing back.
func readZola(string) (rules, error) {
	return rules{holdsBack: func(p *sitePage) verdict {
		isDraft, stem := p.isTrue("draft"), stemOf(p.file)
		return verdict{isDraft: isDraft, isBundle: stem == "index", takesFolder: isDraft && stem == "_index"}
	}}, nil
}
