package node

import (
	"encoding/json"
	"fmt"
	"html"
	"io"
	"net/http"
	"net/http/httptest"
	"net/url"
	"path"
	"slices"
	"strings"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/storage"
)

var (
	leakFolders = []string{"Da", "Db", "Dc", "Dd"}
	leakNames   = []string{"Pa", "Pb", "Pc", "Da/Pa", "Da/Pb", "Db/Pa", "Db/Pb", "Dc/Pa", "Dc/Pb", "Dd/Pa", "Dd/Pb"}
	leakRules   = []string{"users", "everyone", "@crew", "@crew", "ann", "bob", "ann,bob", "@crew,cat", "admins", "users,eve", "ann,eve"}
)

// leakStep is one thing that an admin does at one node.
type leakStep struct {
	*leakModel
	site *site
	root caller

	// said is what the node has told: in the browser before it did anything, and otherwise at any time.
	said     string
	receipts string   // what it has told of other nodes
	granted  []string // whom the request itself names
	// changesAccess is set for rules and groups. choseThePlace is set if no check is due: the person has typed a
	// name, or changed a group, which holds wherever rules name it.
	changesAccess, choseThePlace bool
}

func (s *leakStep) run() {
	if len(s.pages) < 4 {
		s.create()
		return
	}
	if len(s.hooks) < 3 { // early, so that many moves and rules meet one
		s.addWebhook()
		return
	}
	pick(s.model, []func(){
		s.create, s.edit, s.drop, s.uploadBeside, s.uploadMissing, s.comment, s.editComment, s.editComment,
		s.rename, s.rename, s.rename, s.rename, s.renameFolder, s.renameFolder, s.setRule, s.setRule,
		s.setRule, s.setRule, s.removeRule, s.removeRule,
		s.changeGroup, s.addWebhook, s.addGuest, s.duplicate, s.duplicate, s.renameInSession, s.renameInSession,
		s.renameOnDrive, s.renameOnDrive, s.renameFolderOnDrive,
	})()
}

func (s *leakStep) sometimes() bool { return s.random.IntN(2) == 0 }

// send logs a request of the admin.
func (s *leakStep) send(method, address, body string) *httptest.ResponseRecorder {
	w := s.root.send(method, address, body)
	s.log = append(s.log, fmt.Sprintf("%s: %s %s %s: %d", s.site.cfg.Name, method, address, body, w.Code))
	if w.Code >= 500 {
		s.fail("%s", w.Body)
	}
	return w
}

// call uses the API, and notes its warnings.
func (s *leakStep) call(method, address string, request fields) (body string, ok bool) {
	text, err := json.Marshal(request)
	s.must(err)
	w := s.send(method, address, string(text))
	var response struct {
		Detail   string
		Warnings []string
	}
	_ = json.Unmarshal(w.Body.Bytes(), &response) // some responses are empty
	s.receipts = strings.Join(api.Warnings(w.Header()), "\n")
	s.said += strings.Join(append(response.Warnings, response.Detail, s.receipts), "\n")
	return w.Body.String(), w.Code < 300
}

func (s *leakStep) mustCall(method, address string, request fields) string {
	body, ok := s.call(method, address, request)
	if !ok {
		s.fail("%s", body)
	}
	return body
}

// submit sends a form about a rule, and agrees to its question.
func (s *leakStep) submit(address string, form url.Values) {
	w := s.send("POST", address, form.Encode())
	if strings.Contains(w.Body.String(), "data-question") {
		s.said = notesIn(w.Body.String())
		w = s.send("POST", address, s.withRemedies(formIn(w.Body.String())).Encode())
	}
	if w.Code != http.StatusOK {
		s.fail("%s", w.Body)
	}
	for note := range strings.Lines(notesIn(w.Body.String())) {
		if strings.Contains(note, "not confirmed") {
			s.receipts = note
		}
	}
}

func (s *leakStep) withRemedies(form url.Values) url.Values {
	form.Del("attachments")
	if s.random.IntN(3) == 0 {
		form.Set("attachments", "on")
	}
	return form
}

func (s *leakStep) newWord(p *leakPage, isComment bool) string {
	word := fmt.Sprintf("word%dx", len(s.secrets))
	s.secrets[word] = &leakSecret{page: p, writtenAt: p.name, isComment: isComment}
	return word
}

func (s *leakStep) freeName() string {
	return pick(s.model, without(leakNames, api.Map(s.pages, func(p *leakPage) string { return p.name })))
}

func (s *leakStep) create() {
	if len(s.pages) >= 5 {
		s.comment()
		return
	}
	p := &leakPage{name: s.freeName(), readers: leakPeople}
	p.word = s.newWord(p, false)
	s.pages, s.choseThePlace = append(s.pages, p), true
	s.mustCall("PUT", "pages/"+p.name, fields{"text": "---\nnote: " + p.word + "\n---\nsecret " + p.word + "\n", "summary": p.word, "base": []string{"current"}})
}

// rewrite gives a page a new word, and appends a text.
func (s *leakStep) rewrite(p *leakPage, more string) {
	p.word = s.newWord(p, false)
	text := leakWord.ReplaceAllString(s.root.want(200, "GET", "/"+p.name+".md", ""), p.word)
	s.mustCall("PUT", "pages/"+p.name, fields{"text": text + more, "summary": p.word, "base": []string{"current"}})
}

func (s *leakStep) edit() { s.rewrite(pick(s.model, s.pages), "") }

// newFileTitle returns that of a picture or of a document.
func (s *leakStep) newFileTitle() string {
	endings := []string{"png", "txt"}
	return fmt.Sprintf("f%d.%s", len(s.secrets), endings[len(s.secrets)%len(endings)])
}

// releaseUploads is for a defer. Package testing keeps the cleanups of parallel tests until all of them have ended,
// and one that reached an upload would so keep the nodes of every seed in memory.
func (m *leakModel) releaseUploads() {
	for _, upload := range m.uploads {
		m.must(upload.Release())
	}
}

func (s *leakStep) upload(p *leakPage, name string) {
	word := s.newWord(p, false)
	for _, at := range s.sites { // the model hands on only commits
		upload, err := at.store.Upload(s.t.Context(), strings.NewReader(word), storage.MaxFile)
		s.must(err)
		s.uploads = append(s.uploads, upload)
	}
	if w := s.send("PUT", "/-/files/"+name, word); w.Code != http.StatusCreated {
		s.fail("%s", w.Body)
	}
}

// drop uploads as the editor does.
func (s *leakStep) drop() {
	p := pick(s.model, s.pages)
	name := found(s.t, `data-uploads="([^"]*)"`, s.root.want(200, "GET", "/"+p.name+"?edit", "")) + s.newFileTitle()
	if path.Dir(name) != p.name {
		s.fail("a rule for %s would not cover %s", p.name, name)
	}
	s.upload(p, name)
	s.rewrite(p, "\n![["+name+"]]\n")
}

// uploadBeside uploads as the editor of older releases does.
func (s *leakStep) uploadBeside() {
	p := pick(s.model, s.pages)
	name := path.Join(path.Dir(p.name), s.newFileTitle())
	s.upload(p, name)
	s.rewrite(p, "\n![["+name+"]]\n")
	s.choseThePlace = true
}

// uploadMissing follows the link of a missing picture.
func (s *leakStep) uploadMissing() {
	p, title := pick(s.model, s.pages), s.newFileTitle()
	s.rewrite(p, "\n![["+title+"]]\n")
	address := found(s.t, `href="(/-/files/[^"]*`+title+`[^"]*)"`, s.root.want(200, "GET", "/"+p.name, ""))
	form := s.root.send("GET", html.UnescapeString(address), "").Body.String()
	s.upload(p, found(s.t, `name="path" value="([^"]*)"`, form))
}

func (s *leakStep) comment() {
	p := pick(s.model, s.pages)
	body := s.mustCall("POST", "comments/"+p.name, fields{"text": s.newWord(p, true) + " @ann @bob"})
	p.comments = append(p.comments, decoded[api.Comment](s.t, body))
}

func (s *leakStep) editComment() {
	p := pick(s.model, s.pages)
	if len(p.comments) == 0 {
		s.comment()
		return
	}
	c := &p.comments[s.random.IntN(len(p.comments))]
	body := s.mustCall("PUT", "comments/"+p.name, fields{"id": c.ID, "version": c.Version, "text": s.newWord(p, true) + " @cat"})
	*c = decoded[api.Comment](s.t, body)
}

func (s *leakStep) rename() {
	p, to := pick(s.model, s.pages), s.freeName()
	if s.move(p.name, to) {
		p.name = to
	}
}

func (s *leakStep) renameFolder() {
	from := pick(s.model, leakFolders)
	to := pick(s.model, without(leakFolders, []string{from}))
	if !s.move(from, to) {
		return
	}
	for _, p := range s.pages {
		if path.Dir(p.name) == from {
			p.name = to + "/" + path.Base(p.name)
		}
	}
}

func (s *leakStep) move(from, to string) bool {
	if s.sometimes() {
		return s.moveInBrowser(from, to)
	}
	request := fields{"from": from, "to": to, "with_files": s.sometimes(), "with_rule": s.sometimes()}
	_, moved := s.call("POST", "move", request)
	if !moved {
		request["confirm"] = true
		_, moved = s.call("POST", "move", request)
	}
	return moved
}

func (s *leakStep) moveInBrowser(from, to string) bool {
	form := url.Values{"action": {"move"}, "to": {to}, "offers_rule": {"on"}}
	if s.sometimes() {
		form.Set("rule", "on")
	}
	w := s.send("POST", "/"+from, form.Encode())
	if w.Code == http.StatusConflict {
		s.said = notesIn(w.Body.String())
		form.Set("confirm", to)
		w = s.send("POST", "/"+from, s.withRemedies(form).Encode())
	}
	return w.Code < http.StatusBadRequest
}

func (s *leakStep) setRule() {
	folder, who := pick(s.model, leakFolders), strings.Split(pick(s.model, leakRules), ",")
	if s.sometimes() {
		folder = pick(s.model, s.pages).name
	}
	s.changesAccess = true
	s.granted = slices.DeleteFunc(slices.Clone(leakPeople), func(name string) bool {
		admits := map[string]bool{name: true, "everyone": true, "users": name != "visitors" && name != "eve", "@crew": s.crew[name]}
		return !slices.ContainsFunc(who, func(entry string) bool { return admits[entry] })
	})
	if s.sometimes() {
		s.submit("/-/admin/rules?bare", url.Values{"folder": {folder}, "read": {strings.Join(who, ",")}, "write": {"admins"}})
		return
	}
	remedy := s.random.IntN(3) == 0
	s.mustCall("PUT", "access/rules", fields{"folder": folder, "read": who, "write": who, "attachments": remedy, "open_files": remedy})
}

func (s *leakStep) removeRule() {
	rules := decoded[api.List[api.Rule]](s.t, s.root.want(200, "GET", "access/rules", "")).Items
	folder := pick(s.model, rules).Folder
	s.changesAccess = true
	switch {
	case folder == "/":
	case s.sometimes():
		s.mustCall("DELETE", "access/rules?folder="+folder, nil)
	default:
		dialog := "/-/access?bare&page=" + folder
		form := formIn(s.root.want(200, "GET", dialog, ""))
		form.Set("inherit", "")
		s.submit(dialog, form)
	}
}

func (s *leakStep) changeGroup() {
	who := pick(s.model, []string{"ann", "bob", "cat", "eve"})
	s.crew[who] = !s.crew[who]
	s.changesAccess, s.choseThePlace = true, true
	if s.crew[who] {
		s.granted = []string{who}
		s.mustCall("PATCH", "groups/crew", fields{"add": s.granted})
		return
	}
	s.mustCall("PATCH", "groups/crew", fields{"remove": []string{who}})
	for _, guest := range s.guests { // a link depends on the rule, not on who is in its groups
		guest.readers = without(guest.readers, []string{who})
	}
}

func (s *leakStep) addWebhook() {
	if len(s.hooks) == 10 {
		return
	}
	hook := &leakHook{}
	receiver := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body) // a part of it can leak, too
		hook.mu.Lock()
		defer hook.mu.Unlock()
		hook.received = append(hook.received, leakWord.FindAllString(string(body), -1)...)
	}))
	s.t.Cleanup(receiver.Close)
	folders := []string{"/", "Da", "Db", "Dc", "/", "Dd"}
	request := fields{"url": receiver.URL, "folder": folders[len(s.hooks)%len(folders)], "with_closed": len(s.hooks) > 0}
	hook.Webhook = decoded[api.Webhook](s.t, s.mustCall("POST", "webhooks", request))
	s.hooks = append(s.hooks, hook)
}

func (s *leakStep) addGuest() {
	p := pick(s.model, s.pages)
	link := decoded[api.GuestLink](s.t, s.mustCall("POST", "access/links", fields{"page": p.name}))
	address, err := url.Parse(link.URL)
	s.must(err)
	s.site.as["visitors"].want(200, "GET", address.RequestURI(), "", p.word)
	s.guests = append(s.guests, &leakGuest{GuestLink: link, page: p, readers: p.readers})
	if old := pick(s.model, s.guests); !old.revoked && s.random.IntN(3) == 0 {
		s.mustCall("DELETE", "access/links/"+old.ID, nil)
		old.revoked = true
	}
}
