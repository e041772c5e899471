package generator

import (
	"path"
	"regexp"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"
)

// jekyll has the settings that hold files back. Hexo has a file of the same name, the same folder _drafts, and the same
// property published.
type jekyll struct {
	future           bool
	exclude, include []*regexp.Regexp
	collections      []string
	unpublished      []jekyllScope // in which published is false unless a page says otherwise
}

type jekyllScope struct {
	path       *regexp.Regexp
	collection string
}

// usedFolders are those with a leading "_" that go into a site without being named in its settings.
var usedFolders = strings.Fields("_posts _includes _layouts _data _sass _plugins _site")

// readJekyll reads nodes, not values, since Ruby accepts a key twice. The later one counts.
func readJekyll(settings string) (rules, error) {
	var document yaml.Node
	if err := yaml.Unmarshal([]byte(settings), &document); err != nil {
		return rules{}, err
	}
	top := &yaml.Node{}
	if len(document.Content) > 0 {
		top = document.Content[0]
	}
	j := jekyll{future: field(top, "future").Value == "true", collections: itemsOf(field(top, "collections"))}
	for _, pattern := range itemsOf(field(top, "exclude")) {
		j.exclude = append(j.exclude, jekyllPattern(pattern))
	}
	for _, pattern := range itemsOf(field(top, "include")) {
		j.include = append(j.include, jekyllPattern(pattern))
	}
	for _, item := range field(top, "defaults").Content {
		if scope := field(item, "scope"); field(field(item, "values"), "published").Value == "false" {
			j.unpublished = append(j.unpublished, jekyllScope{jekyllPattern(field(scope, "path").Value), field(scope, "type").Value})
		}
	}
	return rules{holdsBack: j.holdsBack, excludes: j.excludes}, nil
}

// field returns the value of key in the map n, or an empty node.
func field(n *yaml.Node, key string) *yaml.Node {
	value := &yaml.Node{}
	for pairs := n.Content; n.Kind == yaml.MappingNode && len(pairs) > 1; pairs = pairs[2:] {
		if pairs[0].Value == key {
			value = pairs[1]
		}
	}
	if value.Alias != nil {
		return value.Alias
	}
	return value
}

// itemsOf returns the texts in a list, the keys of a map, or a single text.
func itemsOf(n *yaml.Node) (items []string) {
	for i, item := range append([]*yaml.Node{n}, n.Content...) {
		isValueOfMap := n.Kind == yaml.MappingNode && i%2 == 0
		if item.Value != "" && item.Tag != "!!null" && !isValueOfMap {
			items = append(items, item.Value)
		}
	}
	return items
}

// globSigns turns the quoted signs of a pattern back into wildcards. A star also matches slashes.
var globSigns = strings.NewReplacer(`\*`, ".*", `\?`, ".")

// jekyllPattern matches the paths that begin with pattern, and those that fit its wildcards.
func jekyllPattern(pattern string) *regexp.Regexp {
	literal := regexp.QuoteMeta(strings.ToValidUTF8(strings.TrimPrefix(strings.TrimPrefix(pattern, "./"), "/"), ""))
	return regexp.MustCompile("^(?:" + literal + "|" + globSigns.Replace(literal) + "(?:/|$))")
}

func (j jekyll) holdsBack(p *sitePage) verdict {
	isByDefault := slices.ContainsFunc(j.unpublished, func(s jekyllScope) bool {
		return s.path.MatchString(p.file) && (s.collection == "" || s.collection == j.collectionOf(p.file))
	})
	return verdict{isDraft: p.isFalse("published") || isByDefault && !p.isTrue("published") || j.isYetToCome(p)}
}

// collectionOf returns the type by which defaults know file.
func (j jekyll) collectionOf(file string) string {
	for _, name := range append([]string{"posts"}, j.collections...) {
		if isIn(file, "_"+name) {
			return name
		}
	}
	return "pages"
}

// isYetToCome goes by the property date, or else by the day with which the name of the file begins.
func (j jekyll) isYetToCome(p *sitePage) bool {
	date, found := p.date("date")
	if !found {
		date, found = parseDate(path.Base(p.file))
	}
	return found && date.After(p.now) && !j.future && j.collectionOf(p.file) != "pages"
}

func (j jekyll) excludes(file string) bool {
	matches := func(pattern *regexp.Regexp) bool { return pattern.MatchString(file) }
	if slices.ContainsFunc(j.include, matches) {
		return false
	}
	return slices.ContainsFunc(j.exclude, matches) || slices.ContainsFunc(strings.Split(path.Dir(file), "/"), j.skipsFolder)
}

// skipsFolder reports whether name is that of a folder such as _drafts.
func (j jekyll) skipsFolder(name string) bool {
	collection, isSpecial := strings.CutPrefix(name, "_")
	isIncluded := slices.ContainsFunc(j.include, func(pattern *regexp.Regexp) bool { return pattern.MatchString(name) })
	isRead := isIncluded || slices.Contains(usedFolders, name) || slices.Contains(j.collections, collection)
	return name == "_drafts" || isSpecial && !isRead
}
