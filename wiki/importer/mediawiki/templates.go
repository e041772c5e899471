package mediawiki

import (
	"cmp"
	"html"
	"maps"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"github.com/erwik/erwik/internal/lib/lazyregexp"
	"github.com/erwik/erwik/wiki/importer/draft"
	"github.com/erwik/erwik/wiki/importer/oldwiki"
)

const (
	// maxCallDepth is how deeply templates may call one another.
	maxCallDepth = 20
	// maxExpansion bounds the work for the templates of one revision, in bytes. Text counts once for each level.
	maxExpansion = 16 << 20
	// nodeCost is what a node counts besides its text, in bytes.
	nodeCost = 8
	// templateCache bounds the sources of the templates that are kept in their parsed form, in bytes.
	templateCache = 1 << 20
)

// template is a page as others include it.
type template struct {
	nodes []node
	whole bool // it shows others what it shows itself
}

var (
	// moduleCall matches the call of a module of Lua, and bareModuleCall a text that says nothing else.
	moduleCall      = lazyregexp.New(`(?i)` + callStart + `#invoke:`)
	bareModuleCall  = lazyregexp.New(`^\s*` + moduleCall.String() + `[^\x{FDE0}-\x{FDE3}]*` + callBar + `[^\x{FDE0}-\x{FDE3}]*` + callEnd + `\s*$`)
	inclusionMarkup = lazyregexp.New(`(?i)<(?:noinclude|includeonly|onlyinclude)>|\{\{\{`)
	modifier        = lazyregexp.New(`(?i)^\s*(?:(?:safe)?subst:|msg:|raw:)?\s*`)
	blockStart      = lazyregexp.New(`^(?:\{\||[:;#*])`)
	templateName    = lazyregexp.New(`^(?:#\pL+:|\p{Lu}[^\n{}\[\]<>=]*$|[^\n{}\[\]<>=,]+$)`)
)

// template returns the current revision of a page, which MediaWiki uses for old revisions of its callers, too.
func (s *Site) template(p *oldwiki.Page) (template, error) {
	if t, known := s.templates.Get(p); known {
		return t, nil
	}
	source, err := s.wiki.Source(p)
	if err != nil {
		return template{}, err
	}
	text, _ := withoutHidden(markUnknown(withoutCallMarks.Replace(source)), true)
	t := template{nodes: parseBraces(text), whole: !inclusionMarkup.MatchString(source)}
	s.templates.Put(p, t, len(text)+nodeCost)
	return t, nil
}

// expansion replaces the calls in one revision by their text. Those that it cannot expand get marks for
// [conversion.calls].
type expansion struct {
	*Site
	page    title
	changes map[string]int
	callers []*oldwiki.Page
	depth   int // of nodes
	work    int
	shallow bool // no template is expanded
	err     error
}

// arguments are those of the template that is being expanded, by name or number.
type arguments map[string]*argument

type argument struct {
	value string
	place int // in the call
	used  bool
}

// expand returns a text without comments and with its templates, and counts what it leaves out.
func (s *Site) expand(page title, text string) (_ string, changes map[string]int, err error) {
	text, comments := withoutHidden(markUnknown(withoutCallMarks.Replace(text)), false)
	nodes := []node{{text: text}}
	if strings.Contains(text, "{{") {
		nodes = parseBraces(text)
	}
	e := &expansion{Site: s, page: page, changes: map[string]int{}}
	text = e.text(nodes, nil)
	if e.work > maxExpansion || len(text) > oldwiki.MaxSource {
		e = &expansion{Site: s, page: page, changes: map[string]int{}, shallow: true}
		text = e.text(nodes, nil)
	}
	if e.work > maxExpansion {
		return "", nil, draft.ErrNested
	}
	if comments > 0 {
		e.changes[lostComments] = comments
	}
	return text, e.changes, e.err
}

func (e *expansion) text(nodes []node, args arguments) string {
	e.depth++
	defer func() { e.depth-- }()
	var b strings.Builder
	tables := 0
	for _, n := range nodes {
		if e.work > maxExpansion {
			return ""
		}
		before, text := b.String(), n.text
		beginsLine := before == "" || strings.HasSuffix(before, "\n")
		switch n.braces {
		case 2:
			text = e.call(n, args, beginsLine && e.depth == 1 && tables <= 0)
			if !beginsLine && blockStart.MatchString(text) {
				text = "\n" + text
			}
		case 3:
			text = e.parameter(n, args)
		}
		b.WriteString(text)
		added := b.String()[max(0, len(before)-1):]
		tables += strings.Count(added, "{|") - strings.Count(added, "|}")
		e.work += len(text) + nodeCost
	}
	return b.String()
}

func (e *expansion) parameter(n node, args arguments) string {
	name := e.text(n.parts[0].value, args)
	if given := args[strings.TrimSpace(name)]; given != nil {
		given.used = true
		return given.value
	}
	if len(n.parts) > 1 {
		return e.text(n.parts[1].whole(), args)
	}
	return "{{{" + name + "}}}"
}

// call returns what replaces a call. The wiki can embed a page only between blocks; elsewhere its text is copied.
func (e *expansion) call(n node, args arguments, canEmbed bool) string {
	written := e.text(n.parts[0].value, args)
	name := strings.TrimSpace(modifier.ReplaceAllString(written, ""))
	if value, known := e.variable(name); known {
		return value
	}
	if value, known := e.function(name, n.parts[1:], args); known {
		return value
	}
	if strings.HasPrefix(name, "#") && templateName.MatchString(name) {
		return e.keep(name, n.parts[1:], args, true)
	}
	p := e.pages[e.called(name)]
	if p == nil || p.Language != "" {
		return e.keep(written, n.parts[1:], args, templateName.MatchString(name))
	}
	t, err := e.template(p)
	e.err = cmp.Or(e.err, err)
	isPage := e.called(name).namespace != nsTemplate
	switch {
	case isPage && canEmbed && t.whole && len(n.parts) == 1:
		return callStart + callEmbeds + url.QueryEscape(p.Name) + callEnd
	case e.shallow, len(e.callers) >= maxCallDepth, slices.Contains(e.callers, p):
		return e.keep(written, n.parts[1:], args, true)
	}
	return e.apply(name, p, t, e.bind(n.parts[1:], args))
}

// called returns the page that the name in a call means.
func (e *expansion) called(name string) title {
	t := e.link(name).title
	switch {
	case strings.HasPrefix(name, "/"):
		t = e.titleIn(e.page.namespace, e.page.text+name)
	case t.namespace == nsMain && !strings.HasPrefix(name, ":"):
		t = e.link(canonical[nsTemplate] + ":" + name).title
	}
	return e.follow(link{title: t}).title
}

// bind expands the arguments of a call. Only named ones lose the space around them.
func (e *expansion) bind(parts []part, outer arguments) arguments {
	args := arguments{}
	number := 0
	for i, p := range parts {
		value := e.text(p.value, outer)
		if p.named {
			args[strings.TrimSpace(e.text(p.key, outer))] = &argument{value: strings.TrimSpace(value), place: i}
			continue
		}
		number++
		args[strconv.Itoa(number)] = &argument{value: value, place: i}
	}
	return args
}

func (e *expansion) apply(name string, p *oldwiki.Page, t template, args arguments) string {
	e.callers = append(e.callers, p)
	text := e.text(t.nodes, args)
	e.callers = e.callers[:len(e.callers)-1]
	if isUnknown(text) && moduleCall.MatchString(text) {
		return withUnused(text, name, args)
	}
	for _, a := range args {
		if len(e.callers) == 0 && !a.used && strings.TrimSpace(a.value) != "" {
			e.changes[lostArguments]++
		}
	}
	return text
}

// withUnused adds the arguments that a template has not used to its text, since a module in it may show them.
func withUnused(text, name string, args arguments) string {
	var unused strings.Builder
	for _, key := range slices.SortedFunc(maps.Keys(args), func(a, b string) int { return args[a].place - args[b].place }) {
		if a := args[key]; !a.used && strings.TrimSpace(a.value) != "" {
			unused.WriteString(callBar + key + callEquals + a.value)
		}
	}
	call := callStart + name + unused.String() + callEnd
	switch {
	case bareModuleCall.MatchString(text):
		return call
	case unused.Len() == 0:
		return text
	}
	return text + " " + call
}

// keep returns a call with expanded arguments. If it is no call, its braces belong to code, and stay.
func (e *expansion) keep(name string, parts []part, args arguments, isCall bool) string {
	if strings.EqualFold(strings.TrimSpace(name), "anchor") { // many wikis have copied this one from Wikipedia
		return e.anchors(parts, args)
	}
	start, bar, equals, end := "{{", "|", "=", "}}"
	if isCall {
		start, bar, equals, end = callStart, callBar, callEquals, callEnd
	}
	var b strings.Builder
	b.WriteString(start + name)
	for _, p := range parts {
		b.WriteString(bar)
		if p.named {
			b.WriteString(e.text(p.key, args) + equals)
		}
		b.WriteString(e.text(p.value, args))
	}
	return b.String() + end
}

func (e *expansion) anchors(parts []part, args arguments) string {
	var b strings.Builder
	for _, p := range parts {
		b.WriteString(`<span id="` + html.EscapeString(e.text(p.value, args)) + `"></span>`)
	}
	return b.String()
}
