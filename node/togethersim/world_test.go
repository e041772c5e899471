package togethersim

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"strings"

	"github.com/erwik/erwik/internal/coedit"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/team/together/changeset"
	"github.com/erwik/erwik/team/together/session"
	"github.com/erwik/erwik/wiki/page"
)

const name = "Notes"

// term is the time in which one node hosts the session. Two nodes may take over with the same number.
type term struct {
	number int
	host   *node
	serial int // tells two with one number and host apart, as a new connection does
}

func (t term) isAfter(other term) bool {
	return t.number > other.number || t.number == other.number && t.host.id > other.host.id
}

type node struct {
	id      int
	down    bool
	store   *store
	wiki    *page.Service
	pages   coedit.Pages
	term    term
	log     *session.Log // nil after a loss
	outside *page.Page   // what an editor outside the session has opened
}

func (n *node) hosts() bool { return !n.down && n.log != nil && n.term.host == n }

// tab does what the script in a browser does.
type tab struct {
	id        string
	node      *node
	cut       bool
	term      term
	position  session.Position
	confirmed coedit.Draft
	heard     uint64
	// unconfirmed changes have the sequence numbers after heard. A browser joins those that it has not sent yet.
	unconfirmed []changeset.Set
}

func (t *tab) text() string {
	text := changeset.NewText(t.confirmed.Text)
	for _, changes := range t.unconfirmed {
		text.Apply(changes)
	}
	return text.String()
}

type world struct {
	author
	ctx   context.Context
	all   *history
	nodes [3]*node
	tabs  [5]*tab
	cut   [4]bool // links, by the sum of the IDs of their nodes
	ids   int
	moves int // counts what has happened, so that settle notices the end
	saw   map[string]bool
	trace *strings.Builder // may be nil
}

func must[T any](value T, err error) T {
	check(err)
	return value
}

func check(err error) {
	if err != nil {
		panic(err)
	}
}

func newWorld(all *history, byCharacter bool) *world {
	w := &world{ctx: context.Background(), all: all, saw: map[string]bool{}}
	w.author = author{byCharacter: byCharacter, written: map[rune]bool{}, deleted: map[rune]bool{}}
	for i := range w.nodes {
		s := &store{all: all, has: map[storage.Hash]bool{}}
		wiki := page.NewService(page.Config{Store: s})
		w.nodes[i] = &node{id: i, store: s, wiki: wiki, pages: wiki.ForSessions()}
	}
	text := ""
	for _, gap := range []string{" ", ".\n\n", " ", "\n", ".\n\n", "\n"} {
		text += w.newLetter(false) + gap
	}
	root := must(w.nodes[0].wiki.Save(w.ctx, page.Edit{Name: name, Text: []byte(text)}))
	for _, n := range w.nodes {
		n.store.receive(root.Heads...)
		n.term, n.log = term{host: w.nodes[0]}, session.Begin("first", must(n.pages.Open(w.ctx, name)))
	}
	for i := range w.tabs {
		w.tabs[i] = &tab{node: w.nodes[(i+1)%3]}
		w.join(w.tabs[i])
	}
	return w
}

func (w *world) say(format string, args ...any) {
	if w.trace != nil {
		fmt.Fprintf(w.trace, format+"\n", args...)
	}
}

func (w *world) page(n *node) *page.Page { return must(n.wiki.Page(w.ctx, name)) }

func (w *world) reaches(a, b *node) bool { return !a.down && !b.down && (a == b || !w.cut[a.id+b.id]) }

// hostOf returns the host of a node's log, if it answers.
func (w *world) hostOf(n *node) *node {
	if host := n.term.host; n.log != nil && w.reaches(n, host) && host.hosts() && host.term == n.term {
		return host
	}
	return nil
}

// join gives a tab a new ID, and the text of its node.
func (w *world) join(t *tab) {
	w.ids++
	w.moves++
	*t = tab{id: "t" + strconv.Itoa(w.ids), node: t.node}
	t.confirm()
}

func (t *tab) confirm() {
	log := t.node.log
	t.term, t.position, t.confirmed, t.heard = t.node.term, log.Position(), log.Draft(), log.Seq(t.id)
}

// send posts a tab's first change, maybe again. Only an entry confirms it.
func (w *world) send(t *tab) {
	host := w.hostOf(t.node)
	if t.cut || host == nil || len(t.unconfirmed) == 0 || !t.node.log.Has(t.position) {
		return
	}
	before := host.log.Position()
	change := session.Change{Tab: t.id, Seq: t.heard + 1, Version: t.position.Version, Changes: t.unconfirmed[0]}
	check(host.log.Submit(change, coedit.Writer{Name: t.id}))
	if host.log.Position() != before {
		w.moves++
		w.say("host %d takes change %d of %s: %q", host.id, change.Seq, t.id, host.log.Text())
	}
}

// follow copies entries from a node that continues n's log, with the commits that they name.
func (w *world) follow(n, from *node, count int) {
	entries := from.log.Since(n.log.Position())
	for _, e := range entries[:min(count, len(entries))] {
		if e.Base != nil {
			n.store.receive(e.Base.Heads...)
		}
		check(n.log.Append(e))
		w.moves++
	}
}

// hear gives a tab the entries of its node.
func (w *world) hear(t *tab) {
	n := t.node
	if t.cut || n.down || n.log == nil {
		return
	}
	entries, err := n.log.Resume(t.id, t.position, t.heard)
	if errors.Is(err, session.ErrStranded) {
		w.rescue(t)
		w.join(t)
		return
	}
	for _, e := range entries {
		w.moves++
		if e.Tab == t.id {
			t.unconfirmed = t.unconfirmed[1:]
			continue
		}
		theirs := e.Changes
		for i, own := range t.unconfirmed {
			t.unconfirmed[i], theirs = own.After(theirs), theirs.Before(own)
		}
	}
	t.confirm()
}

func (w *world) rescue(t *tab) {
	w.say("%s is stranded with %q", t.id, t.text())
	c := session.Stranded{Commit: coedit.Commit{Draft: t.confirmed, Author: coedit.Writer{Name: t.id}}, Confirmed: &t.confirmed.Text}
	c.Text = t.text()
	if len(t.unconfirmed) > 0 {
		c.Own = coedit.Changes{t.id: {After: t.heard, Last: t.heard + uint64(len(t.unconfirmed))}}
	}
	before := len(w.all.commits)
	check(session.Rescue(w.ctx, t.node.pages, t.node.log, c))
	w.saw["a draft was saved"] = w.saw["a draft was saved"] || len(w.all.commits) > before
}

func (w *world) save(n *node) {
	before := n.log.Position()
	check(n.log.Save(w.ctx, n.pages, session.Saving{}))
	if n.log.Position() != before {
		w.moves++
		w.say("node %d saves", n.id)
	}
}

func (w *world) catchUp(n *node) {
	before := n.log.Position()
	switch err := n.log.CatchUp(w.ctx, n.pages); {
	case errors.Is(err, coedit.ErrOverlap):
		w.save(n)
	case errors.Is(err, coedit.ErrConflict):
	case err != nil:
		panic(err)
	case n.log.Position() != before:
		w.moves++
		w.say("host %d catches up: %q", n.id, n.log.Text())
	}
}

// takeOver is "Reconnect".
func (w *world) takeOver(t *tab) {
	n := t.node
	if t.cut || n.down {
		return
	}
	if w.meet(n); w.hostOf(n) != nil {
		return
	}
	if n.log == nil {
		w.rescue(t)
		draft, err := n.pages.Open(w.ctx, name)
		if err != nil { // a conflict; the writer goes on when that is resolved
			return
		}
		w.ids++
		n.term, n.log = t.term, session.Begin(strconv.Itoa(w.ids), draft)
		w.join(t)
	}
	for _, m := range w.nodes {
		if w.reaches(n, m) && m.log != nil && m.log.Has(n.log.Position()) {
			w.follow(n, m, len(m.log.Since(n.log.Position())))
		}
	}
	w.saw["a takeover of a takeover"] = w.saw["a takeover of a takeover"] || n.term.number > 0
	n.term = term{number: n.term.number + 1, host: n, serial: w.moves}
	w.moves++
	w.say("node %d takes over at version %d", n.id, n.log.Position().Version)
	w.save(n)
	for _, m := range w.nodes {
		w.saw["rival hosts"] = w.saw["rival hosts"] || m != n && m.hosts() && m.term.number == n.term.number
	}
}

// meet moves a node to the latest host that it reaches.
func (w *world) meet(n *node) {
	for _, m := range w.nodes {
		if !w.reaches(n, m) || !m.hosts() || m == n || w.hostOf(n) != nil && !m.term.isAfter(n.term) {
			continue
		}
		w.say("node %d follows node %d", n.id, m.id)
		w.moves++
		if n.term = m.term; n.log != nil && m.log.Has(n.log.Position()) {
			continue
		}
		next := session.Restore(m.log.Snapshot(session.MaxRecent))
		n.store.receive(next.Base()...)
		if n.log != nil {
			check(n.log.Release(w.ctx, n.pages, next))
		}
		n.log = next
	}
}

// editOutside opens the ordinary editor, or saves a change in it.
func (w *world) editOutside(n *node, random int) {
	if n.outside == nil {
		if now := w.page(n); now.Clean() {
			n.outside = now
		}
		return
	}
	text := changeset.NewText(string(n.outside.Text))
	text.Apply(w.edit(text.String(), random))
	e := page.Edit{Name: name, Base: n.outside.Heads, Text: []byte(text.String())}
	_, err := n.wiki.Save(w.ctx, e)
	if _, conflicts := errors.AsType[*page.ConflictError](err); conflicts {
		e.Mode = page.Beside
		_, err = n.wiki.Save(w.ctx, e)
	}
	check(err)
	n.outside = nil
	w.moves++
	w.say("outside save at node %d: %q", n.id, text)
}

func needsPerson(p *page.Page) bool { return p.Conflict || len(p.Warnings) > 0 }

// resolveConflict accepts a merge with warnings as it is.
func (w *world) resolveConflict(n *node) {
	now := w.page(n)
	if !needsPerson(now) {
		return
	}
	var versions []string
	for _, v := range now.Versions {
		versions = append(versions, string(v.Text))
	}
	text := string(now.Text)
	if now.Conflict {
		text = w.resolve(versions)
	}
	must(n.wiki.Save(w.ctx, page.Edit{Name: name, Base: now.Heads, Text: []byte(text), EndsConflict: true}))
	w.moves++
	w.say("node %d resolves %q as %q", n.id, versions, text)
}

// watch judges what readers and writers see just now.
func (w *world) watch() {
	for _, n := range w.nodes {
		now := w.page(n)
		w.saw["a conflict"] = w.saw["a conflict"] || now.Conflict
		isDoubled := now.Clean() && hasDouble(string(now.Text)) || n.hosts() && hasDouble(n.log.Text())
		if isDoubled && !w.saw["doubled text"] {
			w.saw["doubled text"] = true
			w.say("!! node %d shows %q with %q", n.id, now.Text, now.Warnings)
		}
	}
}
