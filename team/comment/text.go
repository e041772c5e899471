package comment

import (
	"cmp"
	"html/template"
	"regexp"
	"strings"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/team/comment/mention"
)

// maxLinks is how many links of a comment work. The rest stays text.
const maxLinks = 100

var link = regexp.MustCompile(mention.Address + "|" + mention.PageLink)

// Links returns the address that the target of a [[link]] has for one reader on one page, or "" if it can have none.
type Links func(target string) (address string, exists bool)

// markup writes the text of a comment as HTML.
type markup struct {
	links  Links
	worked map[string]string // see [mention.Reach]
	person func(id, otherwise string) api.Person
	out    strings.Builder
}

// html returns a text with its links, and with the mentions that have notified somebody. All else is escaped.
func (m *markup) html(text string) template.HTML {
	from := 0
	for _, at := range link.FindAllStringSubmatchIndex(text, maxLinks) {
		m.writeWords(text[from:at[0]])
		from = at[1]
		if at[2] < 0 {
			address := withoutPunctuation(text[at[0]:at[1]])
			from = at[0] + len(address)
			m.writeLink(address, `rel="nofollow noreferrer"`, address)
			continue
		}
		target := strings.TrimSpace(text[at[2]:at[3]])
		label := text[max(0, at[4]):max(0, at[5])]
		switch address, exists := m.links(target); {
		case address == "":
			m.write(text[at[0]:at[1]])
		case exists:
			m.writeLink(address, `class="wikilink"`, cmp.Or(label, target))
		default:
			m.writeLink(address, `class="missing"`, cmp.Or(label, target))
		}
	}
	m.writeWords(text[from:])
	return template.HTML(m.out.String())
}

// withoutPunctuation cuts off what belongs to the sentence around an address.
func withoutPunctuation(address string) string {
	unopened := strings.Count(address, ")") - strings.Count(address, "(")
	for {
		address = strings.TrimRight(address, ".,;:!?'`*]»”’")
		if unopened <= 0 || !strings.HasSuffix(address, ")") {
			return address
		}
		address, unopened = address[:len(address)-1], unopened-1
	}
}

func (m *markup) write(text string) { m.out.WriteString(template.HTMLEscapeString(text)) }

func (m *markup) writeLink(address, attribute, label string) {
	m.out.WriteString(`<a ` + attribute + ` href="`)
	m.write(address)
	m.out.WriteString(`">`)
	m.write(label)
	m.out.WriteString("</a>")
}

func (m *markup) writeWords(text string) {
	hasWorked := func(name string) bool {
		_, found := m.worked[mention.Fold(name)]
		return found
	}
	from := 0
	for found := range mention.Scan(text, hasWorked) {
		if !hasWorked(found.Name) {
			continue
		}
		person := m.person(m.worked[mention.Fold(found.Name)], found.Name)
		m.write(text[from:found.Start])
		m.out.WriteString(`<bdi class="mention" title="@`)
		m.write(person.Name)
		m.out.WriteString(`">@`)
		m.write(cmp.Or(person.DisplayName, person.Name))
		m.out.WriteString("</bdi>")
		from = found.End
	}
	m.write(text[from:])
}
