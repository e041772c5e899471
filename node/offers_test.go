package node

import (
	"cmp"
	"fmt"
	"net/http"
	"net/url"
	"path"
	"slices"
	"strings"
	"testing"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/wiki/web/htmlform"
)

// officePeople are the users of [startOffice], with the fields that add them.
var officePeople = map[string]string{
	"root": `"role": "admin"`,
	"rita": `"role": "reader"`,
	"ed":   `"role": "editor"`,
	"eve":  `"role": "editor", "is_external": true`,
}

// startOffice starts a wiki in which visitors read Public, all users read everything, and ed and the external user eve
// write in Projects/Apollo. Only login has a password, since each takes a while. The surfer is logged in with it.
func startOffice(t *testing.T, cfg Config, login string) (operator caller, s surfer) {
	t.Helper()
	operator = startAsOperator(t, cfg)
	for name, fields := range officePeople {
		if name == login {
			fields += fmt.Sprintf(`, "password": %q`, bobsPassword)
		}
		operator.want(200, "POST", "users", fmt.Sprintf(`{"name": %q, %s}`, name, fields))
	}
	operator.want(204, "PATCH", "groups/staff", `{"add": ["rita"]}`)
	operator.restrict("/", "users", "admins")
	operator.restrict("Public", "everyone", "admins")
	operator.want(200, "PUT", "access/rules", `{"folder": "Projects/Apollo", "read": ["users", "eve"], "write": ["ed", "eve"], "confirm": true}`)
	for _, name := range []string{"Home", "Templates/Minutes", "Projects/Zeus", "Projects/Apollo", "Projects/Apollo/Notes/Monday"} {
		operator.create(name, "# "+path.Base(name)+"\n\nText.\n")
	}
	for _, folder := range []string{"Public", "Projects/Apollo"} {
		operator.create(folder+"/Plan", "---\nreview: 2020-01-01\n---\n# Plan\n\nOld.\n")
		operator.overwrite(folder+"/Plan", "---\nreview: 2020-01-01\n---\n# Plan\n\n- [ ] Paint @"+cmp.Or(login, "ed")+" #roof\n")
		operator.comment(folder+"/Plan", "Why, @"+cmp.Or(login, "ed")+"?", "")
		operator.want(201, "PUT", "/-/files/"+folder+"/Plan/costs.txt", "twelve")
		operator.want(200, "DELETE", "pages/"+folder+"/Gone?base="+operator.create(folder+"/Gone", "Gone."), "")
	}
	s = newSurfer(t, operator.node, login)
	s.awaitCatalog()
	return operator, s
}

// typeInto returns the fields of a form as somebody fills it in who makes no mistake. word is new to the wiki.
func typeInto(form htmlform.Form, word string) url.Values {
	fields := fieldsOf(form)
	for _, c := range form.Controls {
		switch {
		case c.Type == "hidden" || c.Type == "submit" || c.Type == "file":
		case c.Type == "password":
			fields.Set(c.Name, bobsPassword)
		case c.Type == "date":
			fields.Set(c.Name, "2099-01-01")
		case c.Type == "email":
			fields.Set(c.Name, word+"@example.org")
		case c.Name == "to":
			fields.Set(c.Name, path.Join(path.Dir(c.Value), word))
		case c.Name == "id" || c.Name == "confirm" || c.IsTick() && c.Has("required"):
			fields.Set(c.Name, c.Value)
		case c.Type == "textarea":
			fields.Set(c.Name, c.Value+word)
		case c.Name == "title" || c.Value == "" && c.Has("required"):
			fields.Set(c.Name, word)
		}
	}
	return fields
}

// changesNames reports whether other buttons may be gone after this one.
func changesNames(p press) bool {
	action := cmp.Or(fieldsOf(p.form).Get("action"), p.button.Value)
	return slices.Contains([]string{"move", "delete", "delete-folder", "password", "all", "chosen", "remove", "suspend"}, action) ||
		p.form.Has("data-logout")
}

// pressAll fills in and sends each form of a crawl at s, and returns how many it has sent. After one that takes other
// forms away, it goes on at a new wiki.
func pressAll(s surfer, all []press, startOver func() surfer, send func(s surfer, page shown, p press, word string)) (sent int) {
	harmless := slices.DeleteFunc(slices.Clone(all), changesNames)
	harmful := slices.DeleteFunc(slices.Clone(all), func(p press) bool { return !changesNames(p) })
	for i, p := range slices.Concat(harmless, harmful) {
		s.awaitCatalog()
		page, now, isOffered := s.find(p)
		if !isOffered {
			s = startOver()
			page, now, isOffered = s.find(p)
		}
		if !isOffered { // its screen has the hash of a commit in its address, or an ID
			continue
		}
		send(s, page, now, fmt.Sprint("word", i))
		sent++
	}
	return sent
}

func TestScreensOfferOnlyWhatWorks(t *testing.T) {
	t.Parallel()
	for _, who := range []struct {
		name, login string
		presses     int // at least
	}{{"visitor", "", 0}, {"reader", "rita", 10}, {"editor of one folder", "ed", 50}, {"external user", "eve", 50}} {
		t.Run(who.name, func(t *testing.T) {
			t.Parallel()
			start := func() surfer {
				_, s := startOffice(t, Config{}, who.login)
				return s
			}
			s, links := start(), 0
			all := s.crawl(func(from, link string, got shown) {
				links++
				asksForLogin := got.address.Path == "/-/login" && !strings.HasPrefix(link, "/-/login")
				if isRefusal(got) || asksForLogin {
					t.Errorf("%s links to %s: got %s, want no refusal", from, link, got)
				}
			})
			all = slices.DeleteFunc(all, func(p press) bool { return strings.HasPrefix(p.kind, "/-/login/password ") }) // it takes an account
			all = withFewerMoves(all)
			sent := pressAll(s, all, start, wantAccepted)
			t.Logf("%d links, and %d of %d buttons", links, sent, len(all))
			if links < 30 || sent < who.presses {
				t.Errorf("got %d links and %d buttons, want at least 30 and %d", links, sent, who.presses)
			}
		})
	}
}

// withFewerMoves keeps only the moves that have a new page or a new destination. Each takes a wiki of its own.
func withFewerMoves(all []press) []press {
	pages, parents := map[string]bool{}, map[string]bool{}
	return slices.DeleteFunc(all, func(p press) bool {
		page, parent := p.form.Attr("action"), fieldsOf(p.form).Get("parent")
		if p.button.Value != "move" || parent == "" {
			return false
		}
		isKnown := pages[page] && parents[parent]
		pages[page], parents[parent] = true, true
		return isKnown
	})
}

// isRefusal is false for the screen of a page that is deleted, or that can be written, although that has status 404.
func isRefusal(got shown) bool {
	isVacant := strings.Contains(got.body, "deleted this page") || strings.Contains(got.body, "Write it</a>")
	return got.status != http.StatusOK && !(got.status == http.StatusNotFound && got.method == "GET" && isVacant)
}

// wantAccepted sends a form, and agrees if the node asks whether other people are to read the text.
func wantAccepted(s surfer, page shown, p press, word string) {
	got := s.submit(page, p, typeInto(p.form, word), word+".txt")
	for _, question := range got.presses() {
		if fields := typeInto(question.form, word); got.status == http.StatusConflict && fields.Has("confirm") {
			got = s.submit(got, question, fields, word+".txt")
			break
		}
	}
	if isRefusal(got) {
		s.t.Errorf("%s has the button %s: got %s, want no refusal", p.screen, p.kind, got)
	}
}

func TestStartPageWithNothingShared(t *testing.T) {
	t.Parallel()
	operator := startAsOperator(t, Config{})
	operator.want(200, "POST", "users", fmt.Sprintf(`{"name": "eve", %s, "password": %q}`, officePeople["eve"], bobsPassword))
	eve := newSurfer(t, operator.node, "eve")
	eve.crawl(func(from, link string, got shown) {
		if got.status != http.StatusOK {
			t.Errorf("%s links to %s: got %s, want no refusal", from, link, got)
		}
	})
	if got := eve.get("/"); !strings.Contains(got.body, "Nothing is shared with you yet") {
		t.Errorf("got %s, want to hear that nothing is shared", got)
	}
	if got := eve.get("/Handbook"); got.status != http.StatusForbidden || !strings.Contains(got.body, "Log out") {
		t.Errorf("got %s, want status 403 and a way to log out", got)
	}
}

func TestExternalUserMentionsTheInviter(t *testing.T) {
	t.Parallel()
	operator := startAsOperator(t, Config{})
	admin := operator.addUser("root", api.RoleAdmin)
	operator.addUser("other", api.RoleAdmin)
	eve := admin.addExternal("eve", api.RoleEditor)
	operator.restrict("Roof", "eve", "eve")
	eve.create("Roof", "text")
	eve.want(200, "GET", "mentionable/Roof?q=o", "", `"root"`)
	eve.wantWithout("mentionable/Roof?q=o", "other")
	eve.comment("Roof", "Look, @root", "")
	admin.await("inbox", "Look, @root")
}

func TestAddressOfAUser(t *testing.T) {
	t.Parallel()
	operator, bob := withBob(t, Config{})
	operator.addUser("ann", api.RoleEditor)
	operator.want(200, "PATCH", "users/bob", `{"email": "bob@example.org"}`)
	operator.want(200, "PATCH", "users/bob", `{"email": "Bob@example.org"}`)
	operator.want(409, "PATCH", "users/ann", `{"email": "BOB@example.org"}`, "the user bob has this address already")
	operator.want(409, "POST", "users", `{"name": "cy", "role": "reader", "email": "bob@example.org"}`, "the user bob has this address already")
	operator.wantWithout("users/ann", "example.org")

	newJar(t, operator.node).post(303, "", "/-/login/password", "name", "bob@EXAMPLE.org", "password", bobsPassword)
	bob.post(403, "the name or the password is wrong", "/-/login/password", "name", "bob@example.org", "password", "not this one")
	bob.post(403, "the name or the password is wrong", "/-/login/password", "name", "", "password", bobsPassword)
}
