package node

import (
	"bytes"
	"cmp"
	"fmt"
	"html"
	"io"
	"mime/multipart"
	"net/http"
	"net/http/cookiejar"
	"net/http/httptest"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/erwik/erwik/internal/lib/timing"
	"github.com/erwik/erwik/wiki/web/htmlform"
)

// surfer is a browser without scripts that follows redirects, and can try all that a node offers it.
type surfer struct {
	t      *testing.T
	client *http.Client
}

// shown is the response at which a browser has ended.
type shown struct {
	method  string // of the request that a reload would send
	address *url.URL
	status  int
	body    string // empty unless it is HTML
}

// nodeTransport serves requests without a network.
type nodeTransport struct{ node *Node }

func (n nodeTransport) RoundTrip(r *http.Request) (*http.Response, error) {
	served := httptest.NewRequestWithContext(r.Context(), r.Method, "http://localhost"+r.URL.RequestURI(), r.Body)
	served.Header, served.RemoteAddr = r.Header.Clone(), "127.0.0.1:1"
	w := httptest.NewRecorder()
	n.node.wiki.ServeHTTP(w, served)
	response := w.Result()
	response.Request = r
	return response, nil
}

// newSurfer logs in with bobsPassword, unless login is empty.
func newSurfer(t *testing.T, n *Node, login string) surfer {
	t.Helper()
	cookies, err := cookiejar.New(nil)
	if err != nil {
		t.Fatal(err)
	}
	s := surfer{t, &http.Client{Transport: nodeTransport{n}, Jar: cookies}}
	if login == "" {
		return s
	}
	if got := s.fillIn(s.get("/-/login"), "", "name", login, "password", bobsPassword); got.status != http.StatusOK {
		t.Fatalf("%s logs in: got %s, want status 200", login, got)
	}
	return s
}

func (s surfer) do(method, address string, body io.Reader, header http.Header) shown {
	s.t.Helper()
	r, err := http.NewRequestWithContext(s.t.Context(), method, "http://localhost"+address, body)
	if err != nil {
		s.t.Fatal(err)
	}
	r.Header = header
	r.Header.Set("Accept", "text/html")
	response, err := s.client.Do(r)
	if err != nil {
		s.t.Fatal(err)
	}
	defer response.Body.Close()
	page := shown{method: response.Request.Method, address: response.Request.URL, status: response.StatusCode}
	if strings.HasPrefix(response.Header.Get("Content-Type"), "text/html") {
		text, _ := io.ReadAll(response.Body) // it is in memory
		page.body = string(text)
	}
	return page
}

// awaitCatalog waits until the lists of the node have all saves.
func (s surfer) awaitCatalog() {
	wiki := s.client.Transport.(nodeTransport).node.wiki
	timing.Eventually(s.t, "the catalog", func() error {
		if got, want := wiki.Catalog.Reached(), wiki.Pages.Position(); got < want {
			return fmt.Errorf("got position %d, want %d", got, want)
		}
		return nil
	})
}

func (s surfer) get(address string) shown { return s.do("GET", address, nil, http.Header{}) }

var (
	linkTag     = regexp.MustCompile(`<a [^>]*?href="([^"]*)"`)
	explanation = regexp.MustCompile(`(?s)<h1.*?</h1>|role="alert">.*?</p>|class="lead">.*?</p>`)
	// randomPart matches hashes, IDs and times, which differ from node to node.
	randomPart = regexp.MustCompile(`[0-9a-f]{16,}|[a-z2-7]{16,}|[A-Z2-7]{16,}|[0-9]+`)
)

func (p shown) String() string {
	said := anyTag.ReplaceAllString(strings.Join(explanation.FindAllString(p.body, 3), " "), "")
	return fmt.Sprintf("%d at %s: %s", p.status, p.address.RequestURI(), said)
}

// resolve returns the address of a link or form of the page, or "" if that leads out of the wiki.
func (p shown) resolve(reference string) string {
	target, err := p.address.Parse(reference)
	if err != nil || target.Host != p.address.Host {
		return ""
	}
	return target.RequestURI()
}

func (p shown) forms() []htmlform.Form { return htmlform.Parse([]byte(p.body)) }

// press is a button of a form.
type press struct {
	screen string // its address
	form   htmlform.Form
	button htmlform.Control
	// kind is equal for the same button on another screen, or at another node with the same pages.
	kind string
}

// presses returns the buttons of the forms that the page posts.
func (p shown) presses() (all []press) {
	for _, form := range p.forms() {
		target, _, _ := strings.Cut(p.resolve(form.Attr("action")), "?")
		var fields []string
		for _, c := range form.Controls {
			if c.Type == "hidden" && !slices.Contains([]string{"base", "next", "version"}, c.Name) {
				fields = append(fields, c.Name+"="+c.Value)
			} else if c.Type != "submit" {
				fields = append(fields, c.Name)
			}
		}
		for _, button := range buttonsOf(form) {
			kind := fmt.Sprintf("%s %s=%s %v", target, button.Name, button.Value, fields)
			all = append(all, press{p.address.RequestURI(), form, button, randomPart.ReplaceAllString(kind, "#")})
		}
	}
	return all
}

// buttonsOf returns the buttons that post a form. That of the editor stands outside of it.
func buttonsOf(form htmlform.Form) (buttons []htmlform.Control) {
	if form.Has("data-editor") {
		return []htmlform.Control{{Name: "action", Value: "save"}}
	}
	for _, c := range form.Controls {
		if form.IsPosted() && c.Type == "submit" {
			buttons = append(buttons, c)
		}
	}
	return buttons
}

// fieldsOf returns what a browser sends for a form that nobody has touched.
func fieldsOf(form htmlform.Form) url.Values {
	fields := url.Values{}
	for _, c := range form.Controls {
		if c.Type != "submit" && c.Type != "file" && (!c.IsTick() || c.Has("checked")) {
			fields.Add(c.Name, c.Value)
		}
	}
	return fields
}

// submit presses a button of a page, with some fields. A form with an input for a file gets one called file, unless
// that is empty.
func (s surfer) submit(page shown, p press, fields url.Values, file string) shown {
	s.t.Helper()
	if p.button.Name != "" {
		fields.Add(p.button.Name, p.button.Value)
	}
	header := http.Header{"Referer": {page.address.String()}, "Content-Type": {"application/x-www-form-urlencoded"}}
	target := page.resolve(p.form.Attr("action"))
	if p.form.Attr("enctype") != "multipart/form-data" {
		return s.do("POST", target, strings.NewReader(fields.Encode()), header)
	}
	var body bytes.Buffer
	parts := multipart.NewWriter(&body) // it cannot fail in memory
	for name, values := range fields {
		for _, value := range values {
			parts.WriteField(name, value)
		}
	}
	for _, c := range p.form.Controls {
		if c.Type == "file" && file != "" {
			content, _ := parts.CreateFormFile(c.Name, file)
			io.WriteString(content, "content of "+file)
		}
	}
	parts.Close()
	header.Set("Content-Type", parts.FormDataContentType())
	return s.do("POST", target, &body, header)
}

// fillIn sets names and values in the first form of a page that has the first name, and presses the button with a value.
func (s surfer) fillIn(page shown, button string, pairs ...string) shown {
	s.t.Helper()
	for _, p := range page.presses() {
		fields := fieldsOf(p.form)
		if !fields.Has(pairs[0]) || p.button.Value != button {
			continue
		}
		for pair := range slices.Chunk(pairs, 2) {
			fields.Set(pair[0], pair[1])
		}
		return s.submit(page, p, fields, "")
	}
	s.t.Fatalf("got %s, want a form with the field %q and the button %q", page, pairs[0], button)
	return shown{}
}

// crawl follows each link and search form that can be reached from the start page, except within the manual. It passes
// each response to check, and returns each kind of button that it has seen.
func (s surfer) crawl(check func(from, link string, got shown)) (all []press) {
	type link struct{ from, to string }
	queue, seen := []link{{"", "/"}}, map[string]bool{"": true}
	isNew := func(key string) bool {
		defer func() { seen[key] = true }()
		return !seen[key]
	}
	for ; len(queue) > 0; queue = queue[1:] {
		next := queue[0]
		page := s.get(next.to)
		check(next.from, next.to, page)
		if strings.HasPrefix(next.to, "/-/help") {
			continue
		}
		for _, to := range page.links() {
			if isNew(withoutWayBack(to)) {
				queue = append(queue, link{next.to, to})
			}
		}
		all = append(all, slices.DeleteFunc(page.presses(), func(p press) bool { return !isNew(p.kind) })...)
	}
	return all
}

// withoutWayBack keeps the links to the login from counting once for each screen.
func withoutWayBack(address string) string {
	path, _, _ := strings.Cut(address, "?next=")
	return path
}

// links returns where the links of a page lead, and its forms that only ask for another page.
func (p shown) links() (addresses []string) {
	for _, match := range linkTag.FindAllStringSubmatch(p.body, -1) {
		addresses = append(addresses, p.resolve(html.UnescapeString(match[1])))
	}
	for _, form := range p.forms() {
		if form.IsPosted() {
			continue
		}
		fields := fieldsOf(form)
		for _, c := range form.Controls {
			if c.Type == "search" || c.Has("required") {
				fields.Set(c.Name, cmp.Or(c.Value, "plan"))
			}
		}
		target, _, _ := strings.Cut(p.resolve(form.Attr("action")), "?")
		addresses = append(addresses, target+"?"+fields.Encode())
	}
	return addresses
}

// find returns the button of p's kind on its screen, as that is now.
func (s surfer) find(p press) (page shown, now press, isOffered bool) {
	page = s.get(p.screen)
	all := page.presses()
	at := slices.IndexFunc(all, func(other press) bool { return other.kind == p.kind })
	if at < 0 {
		return page, press{}, false
	}
	return page, all[at], true
}
