package html

import (
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strings"

	"github.com/erwik/erwik/wiki/internal/scoped"
	"github.com/erwik/erwik/wiki/page"
)

// newName is the state of a form that renames or duplicates a page.
type newName struct {
	from                page.Name
	to                  string
	isCopy              bool
	withRule, withBelow bool
}

func newNameIn(form url.Values, from page.Name, isCopy bool) newName {
	n := newName{from: from, to: strings.TrimSpace(form.Get("to")), isCopy: isCopy, withRule: form.Has("rule"), withBelow: form.Has("below")}
	if strings.HasSuffix(n.to, "/") {
		n.to += from.Title()
	}
	return n
}

// boxes describes those that decide about readers.
func (n newName) boxes() string { return fmt.Sprint(n.withRule, n.withBelow) }

// isConfirmed reports whether a form agrees to the question that was asked about this name, with these boxes.
func isConfirmed(form url.Values, to string) bool {
	return form.Get("confirm") == to && (!form.Has("asked") || form.Get("asked") == newNameIn(form, "", false).boxes())
}

// readers says who will read the result. It is empty in a wiki without rules.
func (n newName) readers(h *Handler) string {
	plan, err := h.Readers.Plan()
	if err != nil || !plan.HasRules() {
		return ""
	}
	to, err := page.ParseName(n.to)
	if err != nil || n.planRules(h, plan, string(to)) != nil {
		return h.Lang.T("You cannot use this name.")
	}
	return h.Lang.T("Who will read “%s”: %s.", to, plan.Who(h.Lang, string(to)))
}

func (n newName) planRules(h *Handler, plan *scoped.Plan, to string) error {
	from := string(n.from)
	if err := plan.CheckWrite(to); err != nil {
		return err
	}
	if n.isCopy {
		return plan.Copy(from, to, n.withRule)
	}
	if n.withBelow || !h.Pages.IsLive(n.from) {
		if err := plan.Follow(from, to); err != nil {
			return err
		}
	}
	if n.withRule {
		return plan.Keep(from, to)
	}
	return nil
}

// sendReaders serves GET /{page}?move&readers and ?duplicate&readers, with the fields of those forms.
func sendReaders(h *Handler, w http.ResponseWriter, query url.Values, name page.Name) error {
	if !h.Pages.IsLive(name) && h.Catalog.Count(string(name)) == 0 {
		return page.ErrNoPage
	}
	w.Header().Set("Content-Type", "text/plain; charset=utf-8")
	w.Header().Set("Cache-Control", "no-store")
	_, err := io.WriteString(w, newNameIn(query, name, query.Has("duplicate")).readers(h))
	return err
}
