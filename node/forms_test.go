package node

import (
	"net/http"
	"net/url"
	"slices"
	"strings"
	"testing"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/wiki/web/htmlform"
)

// namesIn returns the names of the fields of a form.
func namesIn(form htmlform.Form) string {
	fields := slices.DeleteFunc(slices.Clone(form.Controls), func(c htmlform.Control) bool { return c.Type == "submit" })
	return strings.Join(api.Map(fields, func(c htmlform.Control) string { return c.Name }), " ")
}

func isText(c htmlform.Control) bool { return c.Type == "text" && c.IsChoice() }

// pressesOfAdmin returns one button of each form that an admin is shown. Of those about pages, one page is enough.
func pressesOfAdmin(s surfer) []press {
	seen := map[string]bool{}
	return slices.DeleteFunc(s.crawl(func(string, string, shown) {}), func(p press) bool {
		kind := namesIn(p.form) + " " + p.button.Name + "=" + randomPart.ReplaceAllString(p.button.Value, "#")
		defer func() { seen[kind] = true }()
		return seen[kind]
	})
}

// chooseOthers returns the fields of a form in which each box and list differs from how it was shown.
func chooseOthers(form htmlform.Form, word string) url.Values {
	fields := typeInto(form, word)
	for _, c := range form.Controls {
		switch {
		case c.IsSecret() && !c.Has("readonly"):
			fields.Set(c.Name, "secret"+word)
		case c.Type == "select":
			other := slices.IndexFunc(c.Options, func(option htmlform.Tag) bool { return option.Attr("value") != c.Value })
			fields.Set(c.Name, c.Options[other].Attr("value"))
		case c.Type == "checkbox" && c.Has("checked"):
			fields.Del(c.Name)
		case c.Type == "checkbox":
			fields.Set(c.Name, c.Value)
		case c.Type == "text":
			fields.Set(c.Name, "<\x01>") // no name may look like that
		}
	}
	return fields
}

// hasChoices reports whether a form shows some fields in all controls that the sent form had.
func hasChoices(form, sent htmlform.Form, fields url.Values) bool {
	now := fieldsOf(form)
	for _, c := range sent.Controls {
		isThere := slices.ContainsFunc(form.Controls, func(other htmlform.Control) bool { return other.Name == c.Name })
		if c.IsChoice() && (!isThere || strings.TrimSpace(now.Get(c.Name)) != fields.Get(c.Name)) {
			return false
		}
	}
	return true
}

// TestRefusedFormsKeepTheirChoices sends each form with wrong passwords and names to a node whose disk is full.
func TestRefusedFormsKeepTheirChoices(t *testing.T) {
	t.Parallel()
	cfg := Config{Data: t.TempDir()}
	operator, s := startOffice(t, cfg, "root")
	all := pressesOfAdmin(s)
	if err := operator.node.Close(); err != nil {
		t.Fatal(err)
	}
	cfg.hosting.quota = 1
	s.client.Transport = nodeTransport{startAsOperator(t, cfg).node}

	all = slices.DeleteFunc(all, func(p press) bool { return !slices.ContainsFunc(p.form.Controls, htmlform.Control.IsChoice) })
	isRefused := map[string]bool{} // by the fields of a form with a text field; one of its buttons is enough
	pressAll(s, all, func() surfer { return s }, func(s surfer, page shown, p press, word string) {
		fields := chooseOthers(p.form, word)
		kind := namesIn(p.form)
		if slices.ContainsFunc(p.form.Controls, isText) && !isRefused[kind] {
			isRefused[kind] = false
		}
		for range 2 { // the second time from the refusal, whose address may not be that of the screen
			page = s.submit(page, p, fields.Clone(), word+".txt")
			if page.status == http.StatusOK {
				return
			}
			if strings.Contains(page.body, "secret"+word) {
				t.Errorf("%s: got a password or secret in the refusal, want none", p.kind)
			}
			forms := page.forms()
			at := slices.IndexFunc(forms, func(form htmlform.Form) bool { return hasChoices(form, p.form, fields) })
			if at < 0 {
				t.Errorf("%s at %s: got %s, want the form with %v", p.kind, p.screen, page, fields)
				return
			}
			p.form = forms[at]
			for _, c := range p.form.Controls {
				if c.Type == "hidden" {
					fields.Set(c.Name, c.Value)
				}
			}
		}
		isRefused[kind] = true
	})
	for kind, refused := range isRefused {
		if !refused {
			t.Errorf("got no refusal of the form with %s, want one; let chooseOthers make a mistake in it", kind)
		}
	}
	if len(isRefused) < 20 {
		t.Errorf("got %d forms, want at least 20", len(isRefused))
	}
}

// TestReloadRepeatsNoForm sends each form. A browser must end at a page that it gets, unless nothing was written.
func TestReloadRepeatsNoForm(t *testing.T) {
	t.Parallel()
	var node *Node
	start := func() surfer {
		operator, s := startOffice(t, Config{}, "root")
		node = operator.node
		return s
	}
	s, changes := start(), 0
	pressAll(s, pressesOfAdmin(s), start, func(s surfer, page shown, p press, word string) {
		before := node.store.LastArrival()
		got := s.submit(page, p, typeInto(p.form, word), word+".txt")
		if node.store.LastArrival() == before {
			return
		}
		changes++
		if got.method != http.MethodGet {
			t.Errorf("%s at %s: got %s as the answer to a POST, want a redirect", p.kind, p.screen, got)
		}
	})
	if changes < 25 {
		t.Errorf("got %d forms that change something, want at least 25", changes)
	}
}

func TestResultOfAForm(t *testing.T) {
	t.Parallel()
	operator, root := startOffice(t, Config{}, "root")
	const secret = "data-secret"

	token := root.fillIn(root.get("/-/profile"), "token", "label", "backup", "old", bobsPassword)
	reloaded := root.get(token.address.RequestURI())
	if !strings.Contains(token.body, secret) || strings.Contains(reloaded.body, secret) || strings.Count(reloaded.body, "Revoke backup") != 1 {
		t.Errorf("got %s, and after a reload %s; want one token, which is shown once", token.body, reloaded.body)
	}

	invited := root.fillIn(root.get("/-/admin/users"), "", "people", "Kim Lee <kim@example.org>")
	address := invited.address.RequestURI()
	if got := root.get(address); !strings.Contains(invited.body, secret) || got.body != invited.body {
		t.Errorf("got %s, and after a reload %s; want the link in both", invited.body, got.body)
	}
	operator.want(200, "PATCH", "users/ed", `{"role": "admin", "password": "`+bobsPassword+`"}`)
	for _, other := range []string{"", "ed"} {
		if got := newSurfer(t, operator.node, other).get(address); strings.Contains(got.body, secret) {
			t.Errorf("%q opens the address of the result: got the link, want the screen without it", other)
		}
	}

	link, err := url.Parse(found(t, `value="(http[^"]*code=[^"]*)"`, invited.body))
	if err != nil {
		t.Fatal(err)
	}
	const hint = "You log in with this name, or with your e-mail address."
	if got := newSurfer(t, operator.node, "").get(link.RequestURI()); !strings.Contains(got.body, `value="kim.lee"`) || !strings.Contains(got.body, hint) {
		t.Errorf("got %s, want the login and %q", got.body, hint)
	}
}
