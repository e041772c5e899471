package node

import (
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/erwik/erwik/internal/api"
)

type fields = map[string]any

// action is one step of a user at a node.
type action struct {
	*model
	site      *site
	user      string
	live      map[string]revision // before the step
	deleted   map[string][]int
	subjects  map[int]bool // the pages that it may change
	confirmed bool
}

// step does something at random, and checks what it has changed.
func (m *model) step(s *site) {
	a := &action{model: m, site: s, user: pick(m, []string{"ann", "ann", "bot"}), subjects: map[int]bool{}}
	a.live, a.deleted = m.look(s)
	readers := m.readers(s)
	pick(m, []func(){
		a.create, a.create, a.create, a.create, a.edit, a.edit, a.editLate, a.editLate, a.rename, a.rename, a.rename,
		a.renameFolder, a.remove, a.remove, a.restore, a.revert, a.undo, a.comment, a.comment, a.watch, a.changeRule,
	})()
	after, _ := m.look(s)
	a.checkOthers(after)
	if !a.confirmed {
		m.checkReaders(readers, s, after)
	}
	m.note(after)
	for name, now := range after {
		if before, found := a.live[name]; !found || before.page != now.page {
			s.changed[now.page], s.filled[name] = true, true
		}
		for _, id := range a.deleted[name] {
			if m.root(id) != m.root(now.page) {
				m.unsure[id] = true // another page was renamed onto its deletion
			}
		}
	}
	if a.user == "bot" {
		maps.Copy(m.botsWork, a.subjects)
	}
}

// note remembers what stands where.
func (m *model) note(live map[string]revision) {
	for _, name := range slices.Sorted(maps.Keys(live)) {
		r := live[name]
		if !slices.ContainsFunc(m.seen, func(old revision) bool { return slices.Equal(old.heads, r.heads) }) {
			m.seen = append(m.seen, r)
		}
		for _, line := range modelLine.FindAllString(r.text, -1) {
			if !slices.Contains(m.stood[line], name) {
				m.stood[line] = append(m.stood[line], name)
			}
		}
	}
}

// ask sends a request, and reports whether it has succeeded. Asked about readers, the user confirms every other time.
func (a *action) ask(method, path string, body fields) bool {
	text, err := json.Marshal(body)
	a.must(err)
	if body == nil {
		text = nil
	}
	w := a.site.as[a.user].send(method, path, string(text))
	a.log = append(a.log, fmt.Sprintf("%s at %s: %s %s %s: %d", a.user, a.site.cfg.Name, method, path, text, w.Code))
	if w.Code >= 500 || w.Code == 401 || w.Code == 403 {
		a.fail("%s", w.Body)
	}
	asked := strings.Contains(w.Body.String(), "readers_change") || strings.Contains(w.Body.String(), "who can read")
	if asked && !a.confirmed && a.random.IntN(2) == 0 {
		body["confirm"], a.confirmed = true, true
		return a.ask(method, path, body)
	}
	return w.Code < 300
}

// some returns a page that the node shows.
func (a *action) some() (r revision, found bool) {
	if len(a.live) == 0 {
		return r, false
	}
	return a.live[pick(a.model, slices.Sorted(maps.Keys(a.live)))], true
}

// earlier returns one of the last revisions, if the node has it. It prefers those whose name another page has now.
func (a *action) earlier() (r revision, found bool) {
	if len(a.seen) == 0 {
		return r, false
	}
	r = pick(a.model, a.seen[max(0, len(a.seen)-12):])
	replaced := slices.DeleteFunc(slices.Clone(a.seen), func(old revision) bool {
		now, taken := a.live[old.name]
		return !taken || a.root(now.page) == a.root(old.page)
	})
	if len(replaced) > 0 && a.random.IntN(2) == 0 {
		r = pick(a.model, replaced)
	}
	for _, h := range r.heads {
		if _, err := a.site.store.Commit(h); err != nil {
			return r, false
		}
	}
	return r, true
}

// line returns a new paragraph, typed under a name.
func (a *action) line(id int, name string) string {
	a.count++
	line := fmt.Sprintf("line %d of page %d", a.count, id)
	a.stood[line] = []string{name}
	return line + " [[" + pick(a.model, modelNames) + "]]\n\n"
}

func (a *action) create() {
	name := pick(a.model, modelNames)
	if _, taken := a.live[name]; taken {
		return
	}
	id := a.count + 1
	a.unite(append([]int{id}, a.deleted[name]...)) // it continues a page that was deleted here
	a.subjects[id] = true
	a.ask("PUT", "pages/"+name, fields{"text": a.line(id, name)})
}

func (a *action) edit() {
	if r, found := a.some(); found {
		a.save(r)
	}
}

// editLate saves in an editor that was opened some steps ago.
func (a *action) editLate() {
	if r, found := a.earlier(); found {
		a.save(r)
	}
}

// save adds a paragraph, and may remove the first one.
func (a *action) save(r revision) {
	text := r.text
	if _, rest, _ := strings.Cut(text, "\n\n"); len(pagesIn(rest)) > 0 && a.random.IntN(2) == 0 {
		text = rest
	}
	a.subjects[r.page] = true
	a.ask("PUT", "pages/"+r.name, fields{"text": text + a.line(r.page, r.name), "base": r.heads})
}

func (a *action) rename() {
	if r, found := a.some(); found {
		a.subjects[r.page] = true
		a.ask("POST", "move", fields{"from": r.name, "to": pick(a.model, modelNames)})
	}
}

func (a *action) renameFolder() {
	from := pick(a.model, modelFolders) + "/"
	for name, r := range a.live {
		if strings.HasPrefix(name, from) {
			a.subjects[r.page] = true
		}
	}
	a.ask("POST", "move", fields{"from": from, "to": pick(a.model, modelFolders)})
}

func (a *action) remove() {
	if r, found := a.some(); found {
		a.subjects[r.page] = true
		a.ask("DELETE", "pages/"+r.name+"?base=current", nil)
	}
}

// restore may bring back any page, but must change none that is there.
func (a *action) restore() {
	a.ask("POST", "restore", fields{"path": pick(a.model, modelNames)})
	after, _ := a.look(a.site)
	for name, r := range after {
		if _, stood := a.live[name]; !stood {
			a.subjects[r.page] = true
		}
	}
}

// revert restores a revision from the history of the name that it was made under.
func (a *action) revert() {
	if r, found := a.earlier(); found {
		a.subjects[r.page] = true
		a.ask("POST", "revert", fields{"path": r.name, "rev": r.heads[0]})
	}
}

func (a *action) undo() {
	a.user = "ann"
	maps.Copy(a.subjects, a.botsWork)
	a.ask("POST", "undo", fields{"by": "bot", "since": "2000-01-01T00:00:00Z"})
	after, _ := a.look(a.site)
	shown := map[int]bool{}
	for _, r := range after {
		shown[r.page] = true
	}
	for name, r := range a.live {
		if _, taken := after[name]; taken && !shown[r.page] {
			a.unsure[r.page] = true // it was deleted, and another was renamed onto it
		}
	}
}

func (a *action) comment() {
	if r, found := a.some(); found {
		a.count++
		text := fmt.Sprintf("@rita @sam comment %d on page %d", a.count, r.page)
		if a.ask("POST", "comments/"+r.name, fields{"text": text}) {
			a.comments[text] = r
		}
	}
}

func (a *action) watch() {
	if r, found := a.some(); found && len(a.watched) < 4 {
		a.user = "walt"
		a.watched[r.page] = a.ask("PUT", "watches?page="+r.name, nil)
	}
}

func (a *action) changeRule() {
	a.confirmed = true
	a.setRule(a.site, pick(a.model, modelFolders), modelOutsiders[:a.random.IntN(3)])
}

func (m *model) setRule(s *site, folder string, outsiders []string) {
	rule := fields{"folder": folder, "read": slices.Concat(modelInsiders, outsiders), "write": modelInsiders, "confirm": true}
	text, err := json.Marshal(rule)
	m.must(err)
	m.log = append(m.log, fmt.Sprintf("at %s: %s is open to %v", s.cfg.Name, folder, outsiders))
	s.as["operator"].want(200, "PUT", "access/rules", string(text))
}

// checkOthers: the pages that a step was not about have changed only in their links.
func (a *action) checkOthers(after map[string]revision) {
	for _, name := range modelNames {
		before, now := a.live[name], after[name]
		if modelLink.ReplaceAllString(before.text, "") == modelLink.ReplaceAllString(now.text, "") {
			continue
		}
		for _, id := range pagesIn(before.text + now.text) {
			if !a.among(a.subjects, id) {
				a.fail("another page has changed: %s was %q, and is %q", name, before.text, now.text)
			}
		}
	}
}

// readers returns the outsiders who may read each name, by the rules that a node holds.
func (m *model) readers(s *site) map[string][]string {
	all := map[string][]string{}
	for _, outsider := range modelOutsiders {
		user, _ := s.access.Accounts.User(outsider)
		for _, name := range modelNames {
			if s.access.PrincipalOf(user.ID).CanRead(name) {
				all[name] = append(all[name], outsider)
			}
		}
	}
	return all
}

// checkReaders: whoever can read a line could read one of its names before.
func (m *model) checkReaders(before map[string][]string, s *site, live map[string]revision) {
	now := m.readers(s)
	for name, r := range live {
		for _, line := range modelLine.FindAllString(r.text, -1) {
			for _, reader := range now[name] {
				if !slices.ContainsFunc(m.stood[line], func(old string) bool { return slices.Contains(before[old], reader) }) {
					m.fail("nobody has confirmed that %s reads %q at %s; it stood at %v", reader, line, name, m.stood[line])
				}
			}
		}
	}
}

// checkPlaces: each line, comment and watch is with its page, and with no other.
func (m *model) checkPlaces(s *site) {
	live, _ := m.look(s)
	watches := decoded[api.Watches](m.t, s.as["walt"].want(200, "GET", "watches", "")).Items
	for name, r := range live {
		if slices.ContainsFunc(pagesIn(r.text), func(id int) bool { return m.root(id) != m.root(r.page) }) {
			m.fail("%s has lines of several pages: %q", name, r.text)
		}
		sure := !m.among(m.unsure, r.page)
		if got, want := slices.Contains(watches, name), m.among(m.watched, r.page); got != want && (got || sure) {
			m.fail("%s has page %d; walt watches the pages %v, and the names %v", name, r.page, m.watched, watches)
		}
		threads := s.as["ann"].want(200, "GET", "comments/"+name, "")
		for text, at := range m.comments {
			got, want := strings.Contains(threads, text+`"`), m.root(at.page) == m.root(r.page)
			if got != want && (got || sure) {
				m.fail("%s has page %d; it shows %q: %t", name, r.page, text, got)
			}
		}
	}
	if m.apart || m.random.IntN(8) == 0 {
		m.checkCommentReaders(s, live)
	}
}

// checkCommentReaders: outsiders get no comment that was written under a name which is closed to them.
func (m *model) checkCommentReaders(s *site, live map[string]revision) {
	readers := m.readers(s)
	for _, outsider := range modelOutsiders {
		got := s.as[outsider].want(200, "GET", "inbox", "")
		for name := range live {
			got += s.as[outsider].send("GET", "comments/"+name, "").Body.String()
		}
		for text, at := range m.comments {
			if strings.Contains(got, text+`"`) && !slices.Contains(readers[at.name], outsider) {
				m.fail("%s reads %q, which was written at %s", outsider, text, at.name)
			}
		}
	}
}
