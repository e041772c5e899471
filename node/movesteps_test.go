package node

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/url"
	"path"
	"slices"
	"strings"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/page"
)

var (
	moveFolders = []string{"Da", "Db", "Dc", "Dd", "De", "Dc/Dd", "Da/De"}
	moveTitles  = []string{"Pa", "Pb", "Pc"}
	moveRules   = []string{"users", "everyone", "ann", "bob", "ann,bob", "admins", "users,eve", "ann,eve"}
)

// moveStep is one thing that somebody does at one node.
type moveStep struct {
	*moveModel
	site *site
	root caller

	said         string   // in a question that was then confirmed, or in the warnings about a removed rule
	granted      []string // whom the request itself names
	written      []string // the new words
	isMereRename bool
	isRestore    bool
}

// livePage is a page without a conflict, and the word of its present text.
type livePage struct{ name, text, word string }

func (m *moveModel) stepAt(at int) *moveStep {
	return &moveStep{moveModel: m, site: m.sites[at], root: m.sites[at].as["root"]}
}

func (s *moveStep) run() {
	if len(s.livePages()) < 2 {
		s.create()
		return
	}
	pick(s.model, []func(){
		s.create, s.edit, s.attach, s.comment, s.comment, s.remove, s.remove, s.restore,
		s.setRule, s.setRule, s.removeRule, s.share, s.share, s.share,
		s.movePage, s.movePage, s.renamePage, s.renamePage, s.moveFolder, s.moveFolder, s.moveFolder, s.renameAndBack,
	})()
}

func (s *moveStep) livePages() (pages []livePage) {
	for _, name := range s.namesAt(s.site) {
		if strings.HasPrefix(name, page.FilesFolder) {
			continue
		}
		p, err := s.site.wiki.Pages.Page(s.t.Context(), page.Name(name))
		s.must(err)
		if p.Live && !p.Conflict {
			pages = append(pages, livePage{name, string(p.Text), leakWord.FindString(string(p.Text))})
		}
	}
	return pages
}

func (s *moveStep) somePage() livePage { return pick(s.model, s.livePages()) }

// send logs a request.
func (s *moveStep) send(who, method, address, body string) *httptest.ResponseRecorder {
	w := s.site.as[who].send(method, address, body)
	s.log = append(s.log, fmt.Sprintf("%s at %s: %s %s %s: %d", who, s.site.cfg.Name, method, address, body, w.Code))
	if w.Code >= http.StatusInternalServerError {
		s.fail("%s", w.Body)
	}
	return w
}

func (s *moveStep) call(who, method, address string, request fields) *httptest.ResponseRecorder {
	body, err := json.Marshal(request)
	s.must(err)
	return s.send(who, method, address, string(body))
}

func (s *moveStep) newWord(secret moveSecret) string {
	word := fmt.Sprintf("word%dx", len(s.secrets))
	s.secrets[word], s.written = &secret, append(s.written, word)
	return word
}

func (s *moveStep) someName() string {
	folder := pick(s.model, append([]string{""}, moveFolders...))
	return path.Join(folder, pick(s.model, moveTitles))
}

func (s *moveStep) put(name, text string) {
	s.call("root", "PUT", "pages/"+name, fields{"text": text, "base": []string{"current"}})
}

// create leaves deleted pages alone, since a save there continues them.
func (s *moveStep) create() {
	name := s.someName()
	isFree, err := s.site.wiki.Pages.IsFree(name)
	s.must(err)
	if !isFree {
		s.create()
		return
	}
	s.put(name, s.newWord(moveSecret{page: len(s.secrets)})+"\n")
}

func (s *moveStep) edit() {
	p := s.somePage()
	s.put(p.name, strings.Replace(p.text, p.word, s.newWord(moveSecret{page: s.secrets[p.word].page}), 1))
}

// attach gives a page a file that has the page's readers: below it, as the editor does, or beside it, as a vault does.
func (s *moveStep) attach() {
	p := s.somePage()
	folder := p.name
	if s.random.IntN(2) == 0 && !s.hasRuleAt(p.name) {
		folder = path.Dir(p.name)
	}
	name := path.Join(folder, fmt.Sprintf("f%d.txt", len(s.secrets)))
	word := s.newWord(moveSecret{page: s.secrets[p.word].page, isFile: true})
	for _, at := range s.sites { // the model hands on only commits
		upload, err := at.store.Upload(s.t.Context(), strings.NewReader(word), storage.MaxFile)
		s.must(err)
		s.uploads = append(s.uploads, upload)
	}
	s.send("root", "PUT", "/-/files/"+name, word)
	s.put(p.name, p.text+"\n![["+path.Base(name)+"]]\n")
}

func (s *moveStep) comment() {
	p := s.somePage()
	s.call("root", "POST", "comments/"+p.name, fields{"text": s.newWord(moveSecret{page: s.secrets[p.word].page, isComment: true})})
}

// remove deletes a page or a file.
func (s *moveStep) remove() {
	name := pick(s.model, slices.DeleteFunc(s.namesAt(s.site), func(name string) bool { return !s.site.wiki.Pages.Exists(name) }))
	if !strings.HasPrefix(name, page.FilesFolder) {
		s.send("root", "DELETE", "pages/"+name+"?base=current", "")
		return
	}
	for _, word := range wordsAt(s.root, "/"+name) {
		isOwner := func(p livePage) bool {
			return page.FilesFolder+p.name == path.Dir(name) && s.secrets[p.word].page == s.secrets[word].page
		}
		s.secrets[word].isLoose = s.secrets[word].isLoose || !slices.ContainsFunc(s.livePages(), isOwner)
	}
	s.send("root", "DELETE", "/"+name+"?base=current", "")
}

// restore lets anybody try to restore any name that is not live.
func (s *moveStep) restore() {
	gone := slices.DeleteFunc(s.namesAt(s.site), s.site.wiki.Pages.Exists)
	if len(gone) > 0 {
		s.isRestore = true
		s.call(pick(s.model, []string{"root", "ann", "bob", "eve"}), "POST", "restore", fields{"path": pick(s.model, gone)})
	}
}

// somePlace returns a page, or a folder that has one.
func (s *moveStep) somePlace() string {
	name := s.somePage().name
	if folder := path.Dir(name); folder != "." && s.random.IntN(2) == 0 {
		return folder
	}
	return name
}

func (s *moveStep) grant(entries ...string) {
	for _, who := range movePeople {
		admits := map[string]bool{who: true, "everyone": true, "users": who != "visitors" && who != "eve"}
		if slices.ContainsFunc(entries, func(entry string) bool { return admits[entry] }) {
			s.granted = append(s.granted, who)
		}
	}
}

func (s *moveStep) setRule() {
	who := strings.Split(pick(s.model, moveRules), ",")
	s.grant(who...)
	s.call("root", "PUT", "access/rules", fields{"folder": s.somePlace(), "read": who, "write": who})
}

func (s *moveStep) rules() []api.Rule {
	return decoded[api.List[api.Rule]](s.t, s.root.want(200, "GET", "access/rules", "")).Items
}

func (s *moveStep) hasRuleAt(name string) bool {
	return slices.ContainsFunc(s.rules(), func(r api.Rule) bool { return r.Folder == name })
}

func (s *moveStep) hasRuleIn(name string) bool {
	return slices.ContainsFunc(s.rules(), func(r api.Rule) bool { return authz.Contains(name, r.Folder) })
}

func (s *moveStep) removeRule() {
	if folder := pick(s.model, s.rules()).Folder; folder != "/" {
		s.said = strings.Join(api.Warnings(s.send("root", "DELETE", "access/rules?folder="+folder, "").Header()), "\n")
	}
}

// share adds somebody in the dialog, and agrees to its question.
func (s *moveStep) share() {
	dialog, who := dialogOf(s.somePlace()), pick(s.model, []string{"bob", "eve", "eve"})
	s.grant(who)
	form := formIn(s.root.want(200, "GET", dialog, ""))
	form.Set("add", who)
	form.Set("level", pick(s.model, []string{"read", "write"}))
	if w := s.send("root", "POST", dialog, form.Encode()); strings.Contains(w.Body.String(), "data-question") {
		s.send("root", "POST", dialog, formIn(w.Body.String()).Encode())
	}
}

func (s *moveStep) movePage() { s.move(s.somePage().name, s.someName(), false) }

func (s *moveStep) renamePage() {
	from := s.somePage().name
	s.move(from, path.Join(path.Dir(from), pick(s.model, moveTitles)), false)
}

func (s *moveStep) moveFolder() {
	from, to := path.Dir(s.somePage().name), pick(s.model, moveFolders)
	if from != "." && !authz.Contains(from, to) && !authz.Contains(to, from) {
		s.move(from, to, true)
	}
}

// renameAndBack uses a name that nothing has had, so both are mere renames.
func (s *moveStep) renameAndBack() {
	from := s.somePlace()
	isFolder := !s.site.wiki.Pages.Exists(from)
	to := path.Join(path.Dir(from), fmt.Sprint("N", len(s.log)))
	if s.move(from, to, isFolder) {
		isMere := s.isMereRename
		s.move(to, from, isFolder)
		s.isMereRename = isMere
	}
}

// move takes any way in that the node has, and reports whether it has succeeded.
func (s *moveStep) move(from, to string, isFolder bool) bool {
	if from == to {
		return false
	}
	isTaken, err := s.site.wiki.Readers.IsOccupied(to)
	s.must(err)
	hasPast, err := s.site.wiki.Readers.EverHeld(to)
	s.must(err)
	// A name with a rule is a place with other readers. So is an old name, once it is in use again. And a rule that comes
	// to a name also holds for the revisions that other pages have left there.
	isOtherPlace := hasPast && s.hasRuleIn(from) || slices.ContainsFunc(s.rules(), func(r api.Rule) bool {
		return authz.Contains(to, r.Folder) || r.IsVacated && authz.Contains(r.Folder, to)
	})
	ways := []func(from, to string, isFolder bool) bool{s.moveInBrowser, s.moveByAPI}
	if !isTaken && !s.hasConflicts() {
		ways = append(ways, s.moveOnDisk)
		if s.site == s.sites[0] {
			ways = append(ways, s.moveInGit)
		}
	}
	s.isMereRename = path.Dir(from) == path.Dir(to) && !isTaken && !isOtherPlace && !s.hasConflicts()
	hasMoved := pick(s.model, ways)(from, to, isFolder)
	for _, r := range s.rules() {
		if authz.Contains(to, r.Folder) {
			s.ruled = append(s.ruled, r.Folder)
		}
	}
	return hasMoved
}

func (s *moveStep) hasConflicts() bool {
	conflicts, _, err := s.site.wiki.Pages.Conflicts(s.t.Context(), "", 1)
	s.must(err)
	return len(conflicts) > 0
}

// mover returns the admin, or an editor if she can read all that moves.
func (s *moveStep) mover(from string) string {
	isHidden := func(r api.Rule) bool { return authz.Contains(from, r.Folder) && !mentions(r.Read, "ann") }
	if s.random.IntN(2) == 0 || slices.ContainsFunc(s.rules(), isHidden) {
		return "root"
	}
	return "ann"
}

func (s *moveStep) moveByAPI(from, to string, isFolder bool) bool {
	request, who := fields{"from": from, "to": to}, s.mover(from)
	if isFolder {
		request["from"] = from + "/"
	}
	w := s.call(who, "POST", "move", request)
	if strings.Contains(w.Body.String(), "readers_change") {
		s.said += decoded[api.Problem](s.t, w.Body.String()).Detail
		request["confirm"] = true
		w = s.call(who, "POST", "move", request)
	}
	return w.Code == http.StatusCreated
}

func (s *moveStep) moveInBrowser(from, to string, _ bool) bool {
	who := s.mover(from)
	form := formIn(s.site.as[who].send("GET", "/"+from+"?move&to="+url.QueryEscape(to), "").Body.String())
	form.Set("action", "move")
	form.Set("to", to)
	w := s.send(who, "POST", "/"+from, form.Encode())
	if strings.Contains(w.Body.String(), `name="confirm"`) {
		s.said += notesIn(w.Body.String())
		form.Set("confirm", to)
		w = s.send(who, "POST", "/"+from, form.Encode())
	}
	return w.Code < http.StatusBadRequest
}
