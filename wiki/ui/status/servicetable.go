package status

import (
	"bytes"
	"html"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/erwik/erwik/wiki/server"
	"github.com/erwik/erwik/wiki/ui/screens"
	"github.com/erwik/erwik/wiki/web"
)

// listBlock matches the HTML of a code block of the language "services", and captures the block's escaped text.
var listBlock = regexp.MustCompile(`(?s)<pre data-language="services"><code class="language-services">(.*?)</code></pre>`)

// HasServiceLists reports whether body, the HTML of a page, has a code block of the language "services". Such a page
// shows live states, so its response must not be cached.
func HasServiceLists(body []byte) bool {
	return bytes.Contains(body, []byte(`<pre data-language="services">`))
}

// ExpandLists returns body, the HTML of a page, with each code block of the language "services" replaced by a table of
// the listed services' instances and their present health. To bound the work, a page shows at most
// [server.MaxShownServices] services, and later blocks stay code. If the reader may not see services, all blocks stay.
// body itself is not modified.
func (h *Services) ExpandLists(r *http.Request, body []byte) ([]byte, error) {
	if h.Wiki.Services == nil || !HasServiceLists(body) {
		return body, nil
	}
	var failed error
	room := server.MaxShownServices
	shown := listBlock.ReplaceAllFunc(body, func(block []byte) []byte {
		if room == 0 {
			return block
		}
		table, err := h.serviceTable(r, &room, html.UnescapeString(string(listBlock.FindSubmatch(block)[1])))
		if err != nil {
			failed = err
		}
		return table
	})
	return shown, failed
}

// serviceTable returns the HTML table for one code block "services", given the lines of the block. The table has all
// instances of each service that a line names, and explains invalid lines and unknown services. The room argument
// points to the number of services that the page may still show; serviceTable reduces it, and skips services once it is
// 0.
func (h *Services) serviceTable(r *http.Request, room *int, lines string) ([]byte, error) {
	show := &web.ServiceTable{Chrome: &web.Chrome{}}
	var names []string
	checked := time.Time{}
	for line := range strings.Lines(lines) {
		if strings.TrimSpace(line) == "" {
			continue
		}
		name, err := h.Wiki.ShownService(line)
		if err != nil {
			p := server.ProblemOf(err)
			_, why, _ := strings.Cut(p.Detail, ": ")
			show.Wrong = append(show.Wrong, web.Mistake{Line: strings.TrimSpace(line), Why: h.Words.Sentence(why) + " " + h.Words.Sentence(p.Next)})
		} else if !slices.Contains(names, name) && *room > 0 {
			*room--
			names = append(names, name)
		}
	}
	for _, name := range names {
		s, all := h.readService(r, name)
		if len(all) == 0 {
			show.Wrong = append(show.Wrong, web.Mistake{Line: name, Why: h.Lang.T("No program has registered by this name.")})
		}
		for _, i := range all {
			if i.Checked != nil && i.Checked.After(checked) {
				checked = *i.Checked
			}
		}
		for _, row := range s.Rows {
			show.Rows = append(show.Rows, web.NamedRow{Service: name, URL: s.URL, ServiceRow: row})
		}
	}
	if !checked.IsZero() {
		show.Checked = new(web.At(checked))
	}
	show.Several = len(names) > 1
	var b bytes.Buffer
	err := h.Layout.Write(&b, screens.ServiceTable(show))
	return b.Bytes(), err
}
