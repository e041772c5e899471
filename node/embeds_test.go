package node

import (
	"fmt"
	"mime/multipart"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/timing"
)

// newRuledOffice is an office in which only admins write Rules.
func newRuledOffice(t *testing.T) office {
	t.Parallel()
	o := newOffice(t, Config{})
	o.operator.restrict("Rules", "users", "admins")
	return o
}

// enter creates a page, or a file below -/files/, and waits until the catalog has it.
func (c caller) enter(name, text string) api.Redirects {
	c.t.Helper()
	path, body := "pages/"+strings.ReplaceAll(name, "#", "%23"), fmt.Sprintf(`{"text": %q}`, text)
	if strings.HasPrefix(name, "-/files/") {
		path, body = "/"+name, text
	}
	saved := decoded[api.Saved](c.t, c.want(201, "PUT", path, body))
	position := c.node.wiki.Pages.Position()
	timing.Eventually(c.t, "the catalog has "+name, func() error {
		if reached := c.node.wiki.Catalog.Reached(); reached < position {
			return fmt.Errorf("it is at %d of %d", reached, position)
		}
		return nil
	})
	return saved.Redirects
}

func TestOthersCannotReplaceAnEmbed(t *testing.T) {
	o := newRuledOffice(t)
	for i, c := range []struct{ embed, own, others string }{
		{"![[A]]", "Rules/A", "A"},
		{"![[B]]", "Rules/Deep/B", "b"},
		{"![[C]]", "Rules/C", "-/files/Team/C"},
		{"![[D#Part]]", "Rules/D", "Team/D#Part"},
		{"![[E]]", "Rules/E/index", "Team/E"},
		{"![[Rules/F]]", "Rules/F", "-/files/Team/Rules/F"},
		{"![[g.png|30]]", "-/files/Rules/g.png", "-/files/g.png"},
		{"![](h.png)", "-/files/Rules/img/h.png", "-/files/h.png"},
		{`<img src="i.png">`, "-/files/Rules/img/i.png", "-/files/i.png"},
		{"![[j.pdf#page=2]]", "-/files/Rules/j.pdf", "-/files/j.pdf"},
	} {
		name := fmt.Sprint("Rules/Page", i)
		preview := fmt.Sprintf(`{"path": %q, "text": %q}`, name, c.embed)
		o.root.enter(c.own, "## Part\n\nown words")
		o.root.enter(name, c.embed)
		before := o.root.want(200, "POST", "preview", preview, "/"+c.own)
		told := o.hana.enter(c.others, "other words")
		o.root.want(200, "POST", "preview", preview, before)
		linking, _, err := o.root.node.wiki.Catalog.Backlinks(t.Context(), c.own, "", 10)
		if err != nil || len(linking) != 1 || !told.IsZero() {
			t.Errorf("%s: backlinks %v, redirects %v: %v", c.embed, linking, told, err)
		}
	}
}

func TestEmbedsFollowWriteRules(t *testing.T) {
	t.Parallel()
	operator := startAsOperator(t, Config{})
	rita := operator.addUser("rita", api.RoleReader)
	for _, name := range []string{"Account", "-/files/a.png", "Rules/Account", "-/files/Rules/a.png"} {
		operator.enter(name, "text of "+name)
	}
	operator.enter("Rules/Paying", "![[Account]]")
	operator.enter("Rules/Picture", "![[a.png]]")
	operator.enter("Rules/Linking", "[[Account]]")
	wantFrom := func(folder, other string) {
		t.Helper()
		rita.want(200, "GET", "/Rules/Paying", "", "text of "+folder+"Account")
		rita.want(200, "GET", "/Rules/Picture", "", `src="/-/files/`+folder+"a.png")
		rita.want(200, "GET", "backlinks/"+folder+"Account", "", "Rules/Paying")
		rita.lacks("backlinks/"+other+"Account", "Rules/Paying")
		rita.want(200, "GET", "backlinks/Account", "", "Rules/Linking")
	}
	wantFrom("", "Rules/")
	for range 2 {
		operator.restrict("Rules", "everyone", "admins")
		wantFrom("Rules/", "")
		operator.want(200, "GET", "doctor", "", "Rules/Account is used instead of Account, which others can write, in Rules/Paying")
		operator.restrict("Rules", "everyone", "everyone")
		wantFrom("", "Rules/")
		operator.lacks("doctor", "is used instead")
	}
}

func TestEmbedKeepsItsOwnFolder(t *testing.T) {
	o := newRuledOffice(t)
	o.operator.restrict("Team/Policy", "users", "admins")
	o.root.enter("Rules/Account", "far away")
	o.hana.enter("Team/Account", "next door")
	o.root.enter("Team/Policy", "![[Account]]")
	o.rita.want(200, "GET", "/Team/Policy", "", "next door")
	o.hana.enter("Account", "at the top")
	o.rita.want(200, "GET", "/Team/Policy", "", "next door")
}

func TestRenamesKeepWhatAnEmbedShows(t *testing.T) {
	o := newRuledOffice(t)
	o.root.enter("Rules/Account", "own words")
	o.hana.enter("Account", "other words")
	o.root.enter("Rules/Paying", "![[Account]] [[Account]]")
	o.hana.enter("Open", "![[Account]]")
	o.root.move("Rules/", "Laws") // with a copy of the rule
	o.rita.want(200, "GET", "/Laws/Paying.md", "", "![[Account]] [[Account]]")
	o.root.move("Open", "Laws/Open")
	o.rita.want(200, "GET", "/Laws/Open.md", "", "![[/Account]]")
	o.rita.want(200, "GET", "/Laws/Open", "", "other words")
	o.root.move("Laws/Account", "Laws/Bank")
	o.rita.want(200, "GET", "/Laws/Paying.md", "", "![[Bank]] [[Account]]")
}

func TestMacrosPreferThePagesWriters(t *testing.T) {
	o := newRuledOffice(t)
	o.operator.restrict("Rules/Open", "users", "users")
	o.operator.restrict("Rules/Open/Fixed", "users", "admins")
	o.root.enter("-/files/Rules/preamble.sty", "a")
	want := map[string]string{"Rules/Open/Fixed/Sum": "Rules", "Rules/Open/Fixed": "Rules/Open", "Rules/Open/Free/Sum": "Rules/Open"}
	for name := range want {
		o.root.enter(name, "$x$")
	}
	if told := o.hana.enter("-/files/Rules/Open/preamble.sty", "b"); fmt.Sprint(told.Pages) != "[Rules/Open/Fixed Rules/Open/Free/Sum]" {
		t.Errorf("the redirects are %v", told)
	}
	for name, folder := range want {
		o.rita.want(303, "GET", "/"+name+"?macros", "", "/-/files/"+folder+"/preamble.sty")
	}
	o.operator.want(200, "GET", "doctor", "", `Rules/Open/preamble.sty, which others can write, in Rules/Open/Fixed/Sum"`)
}

// The links cannot be written in full, because some readers of their pages may not know the closed names.
func TestNewNameTellsWhatItRedirects(t *testing.T) {
	o := newRuledOffice(t)
	for _, name := range []string{"HR/Prices", "-/files/HR/a.png", "-/files/HR/b.png", "HR/Terms"} {
		o.hana.enter(name, "text")
	}
	const text = "[[Prices]] ![[a.png]] ![[b.png]] [[Wanted]]"
	o.hana.enter("Shop/Offers", text)
	o.hana.enter("HR/Secret", text)
	const notice = `another page or file in: <a href="/Shop/Offers">Shop/Offers</a></p>`
	o.hana.want(200, "GET", o.hana.sendUploadForm(303, "path", "b.png").Header().Get("Location"), "", notice)
	for _, step := range [][2]string{{"Prices", "Shop/Offers"}, {"-/files/a.png", "Shop/Offers"}, {"Wanted", ""}, {"Far/Prices", ""}} {
		name, want := step[0], step[1]
		if told := o.hana.enter(name, "text"); strings.Join(told.Pages, " ") != want || told.Incomplete {
			t.Errorf("%s redirects %v, want %q", name, told, want)
		}
	}
	o.hana.wantSource("Shop/Offers", text)
	for i := range 21 {
		o.hana.enter(fmt.Sprint("Shop/", i), "[[Terms]]")
	}
	if told := o.hana.enter("Terms", "text"); len(told.Pages) != 20 || !told.Incomplete {
		t.Errorf("the redirects are %v", told)
	}
}

// sendUploadForm sends a file, after the names and values of some fields.
func (c caller) sendUploadForm(status int, fields ...string) *httptest.ResponseRecorder {
	c.t.Helper()
	var body strings.Builder // it takes everything
	form := multipart.NewWriter(&body)
	for i := 0; i < len(fields); i += 2 {
		_ = form.WriteField(fields[i], fields[i+1])
	}
	file, _ := form.CreateFormFile("file", "chosen.png")
	fmt.Fprint(file, "picture")
	_ = form.Close()
	w, r := httptest.NewRecorder(), httptest.NewRequest("POST", "http://localhost/-/files/", strings.NewReader(body.String()))
	r.Header = c.header.Clone()
	r.Header.Set("Content-Type", form.FormDataContentType())
	c.node.wiki.ServeHTTP(w, r)
	if w.Code != status {
		c.t.Fatalf("upload %q: want %d, got %d: %s", fields, status, w.Code, w.Body)
	}
	return w
}

func TestMissingFileKeepsTheReadersOfItsPage(t *testing.T) {
	o := newRuledOffice(t)
	o.operator.restrict("Own", "hana", "hana")
	for _, c := range []struct{ page, link, offered string }{
		{"HR/Case", "![[a.png]]", "HR/Case/a.png"},
		{"HR/Deep", "![[img/b.png]]", "HR/Deep/img/b.png"},
		{"HR/Near", "![](c.png)", "HR/c.png"},
		{"Own", "[report](d.pdf)", "Own/d.pdf"},
		{"Team/Open", "![[e.png]]", "e.png"},
	} {
		o.hana.enter(c.page, c.link)
		query := strings.ReplaceAll("page="+c.page+"&amp;path="+c.offered, "/", "%2F")
		o.hana.want(200, "GET", "/"+c.page, "", `href="/-/files/?`+query+`"`)
		o.hana.sendUploadForm(303, "page", c.page, "path", c.offered)
		o.hana.await("/"+c.page, `"/-/files/`+c.offered+`"`)
	}
	o.hana.want(200, "GET", "/-/files/?page=HR/Case&path=HR/Case/x.png", "", "“HR/Case/x.png”: hana and admins", `name="page" value="HR/Case"`)
	o.hana.want(200, "GET", "/-/files/?page=HR/Case&path=x.png", "", "all users", `name="confirm" value="x.png"`)
	o.rita.lacks("/-/files/?page=HR/Case&path=HR/Case/x.png", "hana and admins")
	o.hana.sendUploadForm(409, "page", "HR/Case", "path", "")
	o.hana.sendUploadForm(409, "page", "HR/Case", "path", "x.png", "confirm", "y.png")
	o.rita.want(404, "GET", "/-/files/x.png", "")
	o.hana.sendUploadForm(303, "page", "HR/Case", "path", "x.png", "confirm", "x.png")
	o.rita.want(200, "GET", "/-/files/x.png", "")
}
