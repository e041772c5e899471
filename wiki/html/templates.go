package html

import (
	"cmp"
	"net/http"
	"strings"
	"time"

	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/web"
)

const (
	templateFolder = "Templates/"
	shownTemplates = 30
)

// offerTemplates lets a new page start from a page in Templates/: the one in ?template=, or else a choice.
func (h *Handler) offerTemplates(r *http.Request, show *web.Edit, name page.Name) error {
	if chosen := r.URL.Query().Get("template"); chosen != "" {
		from, err := page.ParseName(templateFolder + strings.TrimPrefix(chosen, templateFolder))
		if err != nil {
			return err
		}
		p, err := h.Pages.Page(r.Context(), from)
		if err != nil || !p.Live {
			return cmp.Or(err, page.ErrNoPage)
		}
		if !h.mayFill(r, show, string(from), name) {
			return nil
		}
		show.Text = strings.NewReplacer("{{title}}", name.Title(), "{{date}}", time.Now().Format(time.DateOnly)).Replace(string(p.Text))
		return nil
	}
	all, _, err := h.Pages.Pages(templateFolder, "", shownTemplates)
	for _, t := range all {
		short := strings.TrimPrefix(string(t.Name), templateFolder)
		show.Templates = append(show.Templates, web.Link{URL: withQuery(name, "edit", "", "new", "", "template", short), Text: short})
	}
	return err
}
