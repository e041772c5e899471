package organize

import (
	"cmp"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strings"

	"github.com/erwik/erwik/internal/route"
	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/scoped"
	"github.com/erwik/erwik/wiki/server"
	"github.com/erwik/erwik/wiki/starter"
	"github.com/erwik/erwik/wiki/ui/editing"
	"github.com/erwik/erwik/wiki/ui/screens"
)

// destination describes where a form wants to rename, move or duplicate the page from. to is the full new name, which
// may still be invalid.
type destination struct {
	from      page.Name
	to        string
	title     string // the title in the form, or empty
	refusal   error  // why the title gives no usable name, or nil
	isTyped   bool   // the form has given the whole name
	hasTitle  bool   // the form has a field for the title
	isCopy    bool   // the page is duplicated, not moved
	withRule  bool   // the page's own access rule comes along
	withBelow bool   // the pages below the page come along
}

// destinationIn parses the submitted form that moves or duplicates a page, and returns the page's destination; isCopy
// says that the page is duplicated and not moved.
//
// The field "to" gives the whole name; with a closing slash, as in "Archive/", it gives only the folder. Without "to",
// the name is made of the fields "parent" and "title", and a missing field leaves its part of the name unchanged. If
// the title gives an invalid name, or one that differs from another page's only in letter case, the result's refusal
// says so.
func (h *Handler) destinationIn(form url.Values, from page.Name, isCopy bool) destination {
	n := destination{from: from, isCopy: isCopy, withRule: form.Has("rule"), withBelow: form.Has("below")}
	if !isCopy {
		n.withRule = !leavesRule(form)
	}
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
	if twin := editing.TwinOf(h.Wiki.Pages, h.Wiki.Catalog, name); twin != "" && (isCopy || twin != from) {
		n.to, n.refusal = string(twin), page.ErrPageExists
	}
	return n
}

// leavesRule reports whether the form for moving a page has offered to take its access rule along, and the user has
// unticked that. Other forms that move a page, such as Undo, have no such box, and the rule goes along.
func leavesRule(form url.Values) bool { return form.Has("offers_rule") && !form.Has("rule") }

// keepsName reports whether the named page must keep its name when it gets a new title. That holds for Home and for the
// index page of a folder, such as "Team/README", which would lose their role under another name.
func (h *Handler) keepsName(name page.Name) bool {
	return name == starter.Home || name.Folder() != "" && h.Wiki.Catalog.IndexOf(name.Folder()) == name
}

// nameFields returns the inputs that the form for moving or copying a page needs in order to show the destination n: a
// field for the title, a picker for the parent folder, or both. An empty result means one text field for the whole
// name. It is used if the reader has typed a whole name, unless the name only moves the page to another folder.
func (h *Handler) nameFields(n destination) screens.NameFields {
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
	fields.Parent = &screens.Parent{Value: "/", Title: h.Lang.T("Top level"), Picker: picker.Address()}
	if folder := to.Folder(); folder != "" {
		fields.Parent.Value, fields.Parent.Title = folder, h.Titles.InFolder(page.Name(folder))
	}
	return fields
}

// boxes encodes the two checkboxes of the move or copy form that affect who can read the result: whether to include the
// page's access rule, and its subpages. The form keeps this text in a hidden field, so that a confirmation becomes
// invalid if the user changes either box.
func (n destination) boxes() string { return fmt.Sprint(n.withRule, n.withBelow) }

// isConfirmed reports whether the user has confirmed, in form, a move or copy that changes who can read a page. A
// confirmation counts only for the destination name and the checkboxes that it was given for. If the user has changed
// either since, other people might gain access, so the question must be asked again.
func isConfirmed(form url.Values, chosen destination) bool {
	return form.Get("confirm") == chosen.to && (!form.Has("asked") || form.Get("asked") == chosen.boxes())
}

// futureReaders returns a sentence that says who will be able to read a page after it is moved or copied to the
// destination n, or that the name cannot be used. It returns "" in a wiki without access rules. Nothing is changed.
func (h *Handler) futureReaders(n destination) string {
	plan, err := h.Wiki.Readers.Plan()
	if err != nil || !plan.HasRules() {
		return ""
	}
	to, err := page.ParseName(n.to)
	if err != nil || n.refusal != nil || h.planRules(n, plan, string(to)) != nil {
		return h.Lang.T("You cannot use this name.")
	}
	return h.Lang.T("Who will read “%s”: %s.", to, plan.Who(h.Lang, string(to)))
}

// planRules records in plan how the access rules would change if the page n.from were moved or copied to the given
// name. A moved folder takes its rules along, and a single page takes its own rule only if n.withRule is set. planRules
// saves nothing. It fails if the reader may not write there, or if plan refuses the change.
func (h *Handler) planRules(n destination, plan *scoped.Plan, to string) error {
	from := string(n.from)
	if err := plan.CheckWrite(to); err != nil {
		return err
	}
	if n.isCopy {
		return plan.Copy(from, to, n.withRule)
	}
	if n.withBelow || !h.Wiki.Pages.IsLive(n.from) {
		return plan.Follow(from, to, !n.withRule)
	}
	if n.withRule {
		return plan.Keep(from, to)
	}
	return nil
}

// SendReaders serves GET /{page}?move&readers and ?duplicate&readers, which the form's script calls when its input
// changes. query has the form's present fields. The response is a plain sentence that says who would be able to read
// the named page at its destination.
func (h *Handler) SendReaders(w http.ResponseWriter, query url.Values, name page.Name) error {
	if !h.Wiki.Pages.IsLive(name) && h.Wiki.Catalog.Count(string(name)) == 0 {
		return page.ErrNoPage
	}
	w.Header().Set("Content-Type", "text/plain; charset=utf-8")
	w.Header().Set("Cache-Control", "no-store")
	chosen := h.destinationIn(query, name, query.Has("duplicate"))
	_, err := io.WriteString(w, h.futureReaders(chosen))
	return err
}
