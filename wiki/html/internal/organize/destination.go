package organize

import (
	"cmp"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strings"

	"github.com/erwik/erwik/internal/route"
	"github.com/erwik/erwik/wiki/html/internal/editing"
	"github.com/erwik/erwik/wiki/internal/scoped"
	"github.com/erwik/erwik/wiki/internal/screens"
	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/server"
	"github.com/erwik/erwik/wiki/starter"
)

// newName is the state of a form that renames, moves or duplicates a page.
type newName struct {
	from                page.Name
	to                  string
	title               string // that the form has, or empty
	refusal             error  // why that title gives no name
	isTyped             bool   // the form has given the whole name
	hasTitle            bool
	isCopy              bool
	withRule, withBelow bool
}

// newNameIn reads the field to, or else title and parent. Whichever of those two is missing stays as it is.
func (h *Handler) newNameIn(form url.Values, from page.Name, isCopy bool) newName {
	n := newName{from: from, isCopy: isCopy, withRule: form.Has("rule"), withBelow: form.Has("below")}
	if n.isTyped = form.Has("to"); n.isTyped {
		n.to = strings.TrimSpace(form.Get("to"))
		if strings.HasSuffix(n.to, "/") {
			n.to += from.Title()
		}
		return n
	}
	parent := strings.Trim(cmp.Or(form.Get("parent"), from.Folder()), "/")
	n.to = strings.TrimPrefix(parent+"/"+from.Title(), "/")
	n.title, n.hasTitle = editing.NamingOf(form).Title, form.Has("title")
	if !n.hasTitle || !isCopy && n.title != "" && h.keepsName(from) {
		return n
	}
	name, err := editing.Naming{Folder: parent, Title: n.title}.Name()
	if err != nil {
		n.refusal = err
		return n
	}
	n.to = string(name)
	if twin := editing.TwinOf(h.wiki.Pages, h.wiki.Catalog, name); twin != "" && (isCopy || twin != from) {
		n.to, n.refusal = string(twin), page.ErrPageExists
	}
	return n
}

// keepsName reports whether it is its name that makes a page the start of the wiki or of its folder.
func (h *Handler) keepsName(name page.Name) bool {
	return name == starter.Home || name.Folder() != "" && h.wiki.Catalog.IndexOf(name.Folder()) == name
}

// nameFields returns what the form asks for. A whole name that only changes the folder is shown as a parent.
func (h *Handler) nameFields(n newName) screens.NameFields {
	to, err := page.ParseName(n.to)
	if n.isTyped && (err != nil || n.isCopy || to.Title() != n.from.Title()) {
		return screens.NameFields{}
	}
	fields := screens.NameFields{AsksTitle: n.hasTitle, NewTitle: n.title}
	if n.hasTitle && !n.isCopy && to.Folder() == n.from.Folder() {
		return fields
	}
	picker := route.Picker{Form: server.PageURL(n.from) + "?move", Field: "parent", Without: string(n.from), IsParent: true}
	if n.isCopy {
		picker.Form, picker.Without = server.PageURL(n.from)+"?duplicate", ""
	}
	fields.Parent = &screens.Parent{Value: "/", Title: h.lang.T("Top level"), Picker: picker.Address()}
	if folder := to.Folder(); folder != "" {
		fields.Parent.Value, fields.Parent.Title = folder, h.titles.InFolder(page.Name(folder))
	}
	return fields
}

// boxes describes those that decide about readers.
func (n newName) boxes() string { return fmt.Sprint(n.withRule, n.withBelow) }

// isConfirmed reports whether a form agrees to the question that was asked about this name, with these boxes.
func isConfirmed(form url.Values, to string) bool {
	ticked := newName{withRule: form.Has("rule"), withBelow: form.Has("below")}
	return form.Get("confirm") == to && (!form.Has("asked") || form.Get("asked") == ticked.boxes())
}

// futureReaders says who will read the result. It is empty in a wiki without rules.
func (h *Handler) futureReaders(n newName) string {
	plan, err := h.wiki.Readers.Plan()
	if err != nil || !plan.HasRules() {
		return ""
	}
	to, err := page.ParseName(n.to)
	if err != nil || n.refusal != nil || h.planRules(n, plan, string(to)) != nil {
		return h.lang.T("You cannot use this name.")
	}
	return h.lang.T("Who will read “%s”: %s.", to, plan.Who(h.lang, string(to)))
}

func (h *Handler) planRules(n newName, plan *scoped.Plan, to string) error {
	from := string(n.from)
	if err := plan.CheckWrite(to); err != nil {
		return err
	}
	if n.isCopy {
		return plan.Copy(from, to, n.withRule)
	}
	if n.withBelow || !h.wiki.Pages.IsLive(n.from) {
		if err := plan.Follow(from, to); err != nil {
			return err
		}
	}
	if n.withRule {
		return plan.Keep(from, to)
	}
	return nil
}

// SendReaders serves GET /{page}?move&readers and ?duplicate&readers, with the fields of those forms.
func (h *Handler) SendReaders(w http.ResponseWriter, query url.Values, name page.Name) error {
	if !h.wiki.Pages.IsLive(name) && h.wiki.Catalog.Count(string(name)) == 0 {
		return page.ErrNoPage
	}
	w.Header().Set("Content-Type", "text/plain; charset=utf-8")
	w.Header().Set("Cache-Control", "no-store")
	chosen := h.newNameIn(query, name, query.Has("duplicate"))
	_, err := io.WriteString(w, h.futureReaders(chosen))
	return err
}
