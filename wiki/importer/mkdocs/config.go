package mkdocs

import (
	"cmp"
	"errors"
	"fmt"
	"path"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/erwik/erwik/internal/api"
)

const (
	// maxEntries bounds the nodes of a menu that are read, since aliases can repeat them.
	maxEntries = 100_000
	// maxDepth is how deeply they may be nested. An alias can lead to itself.
	maxDepth = 50
)

// extensionPrefix may stand before the name of a built-in extension.
const extensionPrefix = "markdown.extensions."

// config is what an import takes from mkdocs.yml.
type config struct {
	docsDir        string
	nav            []entry // in the order of the menu
	inheritsNav    bool
	hasDefinitions bool // the extension def_list is on
	hasOwnAnchors  bool // the extension toc has a function for the anchors of headings
	namesDocsDir   bool
	metaFile       string // the name that the plugin meta is told to look for, or ""
	parent         string // the file with further settings, or ""

	drafts, excluded    string // patterns, a line each
	extensions, plugins []string

	visited int
}

// entry is a page or a link of the menu. A section without a page of its own has no target.
type entry struct{ label, target string }

// parse reads nodes, not values, so tags such as !!python/name need no meaning.
func parse(source string) (*config, error) {
	var document yaml.Node
	if err := yaml.Unmarshal([]byte(source), &document); err != nil {
		return nil, err
	}
	if len(document.Content) == 0 || document.Content[0].Kind != yaml.MappingNode {
		return nil, errors.New("it has no settings")
	}
	settings := map[string]*yaml.Node{}
	for pairs := document.Content[0].Content; len(pairs) > 1; pairs = pairs[2:] {
		settings[pairs[0].Value] = pairs[1]
	}
	c := &config{docsDir: cmp.Or(slashed(valueOf(settings["docs_dir"])), "docs"), hasDefinitions: strings.Contains(source, "def_list")}
	c.parent, c.namesDocsDir = slashed(valueOf(settings["INHERIT"])), settings["docs_dir"] != nil
	c.hasOwnAnchors = optionOf(optionOf(settings["markdown_extensions"], "toc"), "slugify") != nil
	c.drafts = strings.Join(namesIn(settings["draft_docs"]), "\n")
	c.excluded = strings.Join(namesIn(settings["exclude_docs"]), "\n")
	for _, name := range namesIn(settings["markdown_extensions"]) {
		c.extensions = append(c.extensions, strings.TrimPrefix(name, extensionPrefix))
	}
	for _, plugin := range optionsIn(settings["plugins"]) {
		name := path.Base(plugin.name) // without its theme, as in material/search
		c.plugins = append(c.plugins, name)
		if name == "meta" {
			c.metaFile = valueOf(optionOf(plugin.value, "meta_file"))
		}
	}
	nav := cmp.Or(settings["nav"], settings["pages"]) // its name before MkDocs 1.0
	if nav == nil {
		c.inheritsNav = c.parent != ""
		return c, nil
	}
	return c, c.readNav(nav, "", 0)
}

// valueOf returns the text of a setting, or "". For !ENV, that is the default: the import reads no variables.
func valueOf(n *yaml.Node) string {
	if n == nil {
		return ""
	}
	switch n = cmp.Or(n.Alias, n); {
	case n.Tag == "!ENV" && len(n.Content) > 1:
		return n.Content[len(n.Content)-1].Value
	case n.Tag == "!ENV", n.Tag == "!!null":
		return ""
	}
	return n.Value
}

// option is an entry of a setting such as plugins. Its value may be nil.
type option struct {
	name  string
	value *yaml.Node
}

// optionsIn returns the entries of the setting n, which may be nil, a text, a map, or a list of texts and maps.
func optionsIn(n *yaml.Node) (options []option) {
	if n == nil {
		return nil
	}
	n = cmp.Or(n.Alias, n)
	items := []*yaml.Node{n}
	if n.Kind == yaml.SequenceNode && n.Tag != "!ENV" {
		items = n.Content
	}
	for _, item := range items {
		if name := valueOf(item); name != "" {
			options = append(options, option{name: name})
		}
		for pairs := item.Content; item.Kind == yaml.MappingNode && len(pairs) > 1; pairs = pairs[2:] {
			options = append(options, option{pairs[0].Value, pairs[1]})
		}
	}
	return options
}

func namesIn(n *yaml.Node) []string {
	return api.Map(optionsIn(n), func(o option) string { return o.name })
}

// optionOf returns the value of the entry name in the setting n, or nil.
func optionOf(n *yaml.Node, name string) *yaml.Node {
	for _, o := range optionsIn(n) {
		if o.name == name || o.name == extensionPrefix+name {
			return o.value
		}
	}
	return nil
}

func slashed(file string) string { return strings.ReplaceAll(strings.TrimSpace(file), `\`, "/") }

func (c *config) readNav(n *yaml.Node, label string, depth int) error {
	c.visited++
	if c.visited > maxEntries || depth > maxDepth {
		return fmt.Errorf("its nav has more than %d entries or %d levels", maxEntries, maxDepth)
	}
	n = cmp.Or(n.Alias, n)
	if n.Kind == yaml.ScalarNode || n.Tag == "!ENV" {
		c.nav = append(c.nav, entry{label, slashed(valueOf(n))})
		return nil
	}
	first := len(c.nav)
	for rest := n.Content; len(rest) > 0; rest = rest[1:] {
		key := ""
		if n.Kind == yaml.MappingNode {
			key, rest = valueOf(rest[0]), rest[1:]
		}
		if err := c.readNav(rest[0], key, depth+1); err != nil {
			return err
		}
	}
	c.labelSection(first, label)
	return nil
}

// labelSection gives the label of a section to the index page that begins it, which stands for its folder.
func (c *config) labelSection(first int, label string) {
	switch {
	case label == "":
	case first < len(c.nav) && c.nav[first].label == "" && isIndex(c.nav[first].target):
		c.nav[first].label = label
	default:
		c.nav = append(c.nav, entry{label: label})
	}
}

func isIndex(file string) bool {
	return path.Base(file) == "index.md" || path.Base(file) == "README.md"
}
