package node

import (
	"cmp"
	"context"
	"fmt"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/canary"
	"github.com/erwik/erwik/internal/coedit"
	"github.com/erwik/erwik/internal/coedit/coedittest"
	"github.com/erwik/erwik/internal/lib/testsize"
	"github.com/erwik/erwik/internal/lib/timing"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/team/together"
)

// writer is a tab in a session, in a bubble.
type writer struct {
	*coedittest.Tab
	t *testing.T
}

func (c caller) browser() coedittest.Browser { return c.browserAt(c.node.Addr) }

// browserAt asks for the node's address at each request, since a restart changes that.
func (c caller) browserAt(address func() net.Addr) coedittest.Browser {
	network := bubbleNetwork
	dial := func(ctx context.Context, _, _ string) (net.Conn, error) { return network.Dial(ctx, address().String()) }
	client := &http.Client{Transport: &http.Transport{DialContext: dial, DisableKeepAlives: true}}
	return coedittest.Browser{Client: client, URL: "http://localhost", Header: c.header, Name: "guest"}
}

func (c caller) writer(tab *coedittest.Tab, err error) writer {
	c.t.Helper()
	if err != nil {
		c.t.Fatal(err)
	}
	c.t.Cleanup(tab.Close)
	w := writer{tab, c.t}
	w.await("the host admits the tab", func(s coedittest.State) bool { return len(s.Writers) > 0 || s.End != "" })
	return w
}

func (c caller) begin(page string) writer {
	c.t.Helper()
	return c.writer(c.browser().Begin(c.t.Context(), page, c.head(page)))
}

func (c caller) join(page string) writer {
	c.t.Helper()
	return c.joinIn(c.browser(), page)
}

// joinIn waits until the node has announced the session.
func (c caller) joinIn(browser coedittest.Browser, page string) writer {
	c.t.Helper()
	var tab *coedittest.Tab
	timing.Eventually(c.t, "join", func() (err error) {
		tab, err = browser.Join(c.t.Context(), page)
		return err
	})
	return c.writer(tab, nil)
}

// at returns the same user at another node.
func (c caller) at(other caller) caller { return caller{c.t, other.node, c.header} }

func (c caller) revisions(page string) []api.Revision {
	return decoded[api.List[api.Revision]](c.t, c.want(200, "GET", "history/"+page, "")).Items
}

func (w writer) write(at int, words string) {
	w.t.Helper()
	ctx, cancel := context.WithTimeout(w.t.Context(), timing.Patience)
	defer cancel()
	if err := w.Type(ctx, at, words); err != nil {
		w.t.Fatal(err)
	}
}

func (w writer) await(what string, holds func(coedittest.State) bool) {
	w.t.Helper()
	ctx, cancel := context.WithTimeout(w.t.Context(), timing.Patience)
	defer cancel()
	if err := w.Await(ctx, func() bool { return holds(w.State()) }); err != nil {
		w.t.Fatalf("%s: %v", what, err)
	}
}

func (w writer) awaitText(want string) {
	w.t.Helper()
	w.await(fmt.Sprintf("the text %q", want), func(coedittest.State) bool { return w.Text() == want })
}

func (w writer) awaitProblem(want string) {
	w.t.Helper()
	w.await("the problem "+want, func(s coedittest.State) bool { return s.Problem == want })
}

func (w writer) awaitEnd(want string) {
	w.t.Helper()
	w.await("the end "+want, func(s coedittest.State) bool { return s.End == want })
}

func (w writer) command(name, wantProblem string) {
	w.t.Helper()
	if problem, err := w.Command(w.t.Context(), name); err != nil || problem != wantProblem {
		w.t.Fatalf("%s: the problem is %q, want %q: %v", name, problem, wantProblem, err)
	}
}

// meeting is two nodes with accounts. Ann hosts a session of Team/Notes at the first, and Bob has joined at the second.
type meeting struct {
	*splitMesh
	annUser, bobUser caller
	ann, bob         writer
	first            *atomic.Pointer[Node] // that Ann's tab reaches
}

func newMeeting(t *testing.T, text string) meeting {
	m := meeting{splitMesh: newSplitMesh(t, 2), first: new(atomic.Pointer[Node])}
	operator := m.nodes[0]
	operator.restrict("/", "everyone", "everyone")
	m.annUser = operator.addUser("ann", api.RoleEditor)
	m.bobUser = operator.addUser("bob", api.RoleEditor).at(m.nodes[1])
	operator.create("Team/Notes", text)
	awaitSameLogs(m.nodes...)
	m.first.Store(operator.node)
	browser := m.annUser.browserAt(func() net.Addr { return m.first.Load().Addr() })
	m.ann = m.annUser.writer(browser.Begin(t.Context(), "Team/Notes", operator.head("Team/Notes")))
	m.bob = m.bobUser.join("Team/Notes")
	return m
}

func journalsOf(c caller) []os.DirEntry {
	files, _ := os.ReadDir(filepath.Join(c.node.cfg.Data, together.FolderName))
	return files
}

func TestTogetherNeedsASavedPage(t *testing.T) {
	t.Parallel()
	ann := startAsOperator(t, Config{}).addUser("ann", api.RoleEditor)
	ann.want(200, "POST", "together/offers", `{"page": "Missing"}`, `"active":true`)
	ann.want(409, "POST", "together/sessions", `{"page": "Missing"}`, "saved once")
}

func TestHourOfFiveWriters(t *testing.T) {
	inBubble(t, func(t *testing.T) {
		m := newMeeting(t, "")
		operator, all := m.nodes[0], []writer{m.ann, m.bob}
		watcher := operator.addUser("watcher", api.RoleEditor)
		watcher.want(204, "PUT", "watches?page=Team/Notes", "")
		for i, name := range []string{"cy", "di", "eve"} {
			all = append(all, operator.addUser(name, api.RoleEditor).at(m.nodes[i%2]).join("Team/Notes"))
		}
		m.ann.write(-1, "@watcher ")
		for minute := 0; minute < 60; minute += 2 {
			for i, w := range all {
				w.write(-1, strings.Repeat("x", i+1)+" ")
			}
			timing.Pause(2 * time.Minute)
		}
		m.bob.write(-1, "end\n")
		for _, w := range all {
			w.command("done", "")
			w.Close()
		}
		operator.wantSource("Team/Notes", m.bob.Text())
		revisions := operator.revisions("Team/Notes")
		if commits := len(revisions) - 1; commits < 6 || commits > 8 {
			t.Errorf("%d commits", commits)
		}
		for _, r := range revisions[1 : len(revisions)-1] {
			if names := api.Map(r.CoAuthors, func(a api.CoAuthor) string { return a.Name }); r.Author != "eve" || len(names) != 4 || r.Summary != "" {
				t.Errorf("a commit by %s and %v, with the summary %q", r.Author, names, r.Summary)
			}
		}
		operator.want(200, "GET", "/Team/Notes?history", "", "eve, di, cy, bob")
		inbox := decoded[api.List[api.InboxItem]](t, watcher.want(200, "GET", "inbox", "")).Items
		if len(inbox) != 2 || len(inbox[0].Mentioned)+len(inbox[1].Mentioned) != 1 {
			t.Errorf("the inbox has %+v", inbox)
		}
		for _, item := range inbox {
			if item.Kind == api.PageChanged && len(item.Writers) != len(all)+1 { // and whoever has created the page
				t.Errorf("the inbox names %v", item.Writers)
			}
		}
		// The mail about the last save leads to all since the first, since those between are not mailed.
		last := revisions[0].Commit.String()
		watcher.want(200, "GET", "/Team/Notes?diff=.."+last+"&since="+last, "", fmt.Sprint(len(revisions)-2, " edits by"))
	})
}

func TestRemovedWriterGetsNoFurtherKey(t *testing.T) {
	for title, remove := range map[string]func(operator caller){
		"by a rule":       func(operator caller) { operator.restrict("Team", "ann", "ann") },
		"only from write": func(operator caller) { operator.restrict("Team", "users", "ann") },
		"by removal":      func(operator caller) { operator.want(204, "DELETE", "users/bob", "") },
	} {
		t.Run(title, func(t *testing.T) {
			inBubble(t, func(t *testing.T) {
				m := newMeeting(t, "one")
				m.bob.write(-1, " bob")
				m.ann.awaitText("one bob")
				remove(m.nodes[0])
				m.ann.write(-1, " secret") // before the rule can have reached Bob's node
				m.bob.awaitEnd("forbidden")
				awaitSameLogs(m.nodes...)
				if _, err := m.bob.Rescue(t.Context(), " more"); err == nil || m.bob.Text() != "one bob" {
					t.Errorf("Bob has %q, and saving it gives %v", m.bob.Text(), err)
				}
				m.ann.command("save", "")
				m.annUser.wantSource("Team/Notes", "one bob secret")
			})
		})
	}
}

func TestMarksCannotBeForged(t *testing.T) {
	inBubble(t, func(t *testing.T) {
		m := newMeeting(t, "one\n\ntwo\n")
		m.ann.write(3, " ann")
		m.bob.awaitText("one ann\n\ntwo\n")
		ticket := m.bob.State().Ticket
		claimed := strings.Replace(ticket, `"last":1`, `"last":9`, 1)
		m.bobUser.want(400, "POST", "together/drafts", fmt.Sprintf(`{"ticket": %q, "text": "none"}`, claimed), "invalid_ticket")
		m.annUser.at(m.nodes[1]).want(403, "POST", "together/drafts", fmt.Sprintf(`{"ticket": %q, "text": "none"}`, ticket))

		_, sealed, _ := strings.Cut(ticket, ".")
		var message strings.Builder
		for tab := range decoded[struct{ Unsaved coedit.Changes }](t, sealed).Unsaved {
			fmt.Fprintf(&message, "mine\n\nCo-authored-by: root <1%s>\nErwik-Changes: %s:0-9", coedit.UserDomain, tab)
		}
		m.bobUser.want(200, "PUT", "pages/Team/Notes", fmt.Sprintf(`{"text": "one\n\ntwo bob\n", "base": ["current"], "summary": %q}`, message.String()))
		m.ann.awaitText("one ann\n\ntwo bob\n")
		m.ann.write(0, "still ")
		if last := m.bobUser.revisions("Team/Notes")[0]; last.CoAuthors != nil || last.Summary != message.String() {
			t.Errorf("the summary has become a mark: %+v", last)
		}
	})
}

func TestSessionFollowsItsPage(t *testing.T) {
	inBubble(t, func(t *testing.T) {
		m := newMeeting(t, "one\n\ntwo\n")
		operator := m.nodes[0]
		m.bob.write(3, " bob")
		m.nodes[1].rename("Team/Notes", "Team/Minutes")
		m.nodes[1].create("Team/Notes", "another page")
		m.bob.await("the new name", func(s coedittest.State) bool { return s.Page == "Team/Minutes" })
		operator.overwrite("Team/Minutes", "one\n\ntwo outside\n")
		m.bob.awaitText("one bob\n\ntwo outside\n")
		m.bobUser.join("Team/Minutes").command("save", "")
		operator.wantSource("Team/Minutes", "one bob\n\ntwo outside\n")
		operator.wantSource("Team/Notes", "another page")

		m.bob.write(3, "self")
		operator.overwrite("Team/Minutes", "ones bob\n\ntwo outside\n")
		m.bob.awaitProblem("conflict")
		m.bob.command("unite", "")
		m.bob.awaitProblem("")
		if text := m.bob.Text(); text != "ones oneself bob\n\ntwo outside\n" && text != "oneself ones bob\n\ntwo outside\n" {
			t.Errorf("the union is %q", text)
		}

		m.bob.write(0, "late ")
		operator.want(200, "DELETE", "pages/Team/Minutes?base=current", "")
		m.bob.awaitProblem("gone")
		timing.Pause(15 * time.Minute)
		operator.want(404, "GET", "pages/Team/Minutes", "")
		m.bob.command("save", "")
		operator.want(200, "GET", "pages/Team/Minutes", "", "late", `"conflict":`)
	})
}

// TestSessionMissesARename: the host saves while it is cut off from the node that renames the page.
func TestSessionMissesARename(t *testing.T) {
	inBubble(t, func(t *testing.T) {
		m := newMeeting(t, "one\n")
		m.bob.Close()
		m.restart(1, true).rename("Team/Notes", "Team/Minutes")
		for _, word := range []string{"two\n", "three\n"} {
			m.ann.write(-1, word)
			m.ann.command("save", "")
		}
		m.ann.write(-1, "four\n")
		m.restart(1, false)
		m.ann.await("the new name", func(s coedittest.State) bool { return s.Page == "Team/Minutes" && s.Problem == "" })
		m.ann.command("save", "")
		awaitSameLogs(m.nodes...)
		m.nodes[1].wantSource("Team/Minutes", "one\ntwo\nthree\nfour\n")
		m.nodes[1].wantWithout("conflicts", "Team")
	})
}

func TestLeavingBringsNoDeletedPageBack(t *testing.T) {
	inBubble(t, func(t *testing.T) {
		m := newMeeting(t, "one")
		for _, word := range []string{" two", " three"} {
			m.ann.write(-1, word)
			m.ann.command("save", "")
		}
		m.nodes[0].want(200, "DELETE", "pages/Team/Notes?base=current", "")
		m.bob.command("done", "")
		m.ann.command("done", "")
		m.nodes[0].want(404, "GET", "pages/Team/Notes", "")
	})
}

func TestUnsavedTextStaysWithItsReaders(t *testing.T) {
	inBubble(t, func(t *testing.T) {
		m := newMeeting(t, "one")
		operator := m.nodes[0]
		operator.restrict("Team", "users", "users")
		m.bob.write(-1, " closed")
		operator.want(201, "POST", "move", `{"from": "Team/Notes", "to": "Public", "confirm": true}`)
		m.bob.awaitProblem("gone")
		m.ann.Close()
		m.bob.Close()
		timing.Pause(15 * time.Minute)
		operator.wantSource("Public", "one")
	})
}

func TestErasureReachesSessions(t *testing.T) {
	for title, isSaved := range map[string]bool{"in the page": true, "typed and deleted": false} {
		t.Run(title, func(t *testing.T) {
			inBubble(t, func(t *testing.T) {
				m := newMeeting(t, "one ")
				m.bob.write(-1, leaked)
				if isSaved {
					m.bob.command("save", "")
				} else {
					m.nodes[0].create("Other", leaked)
					if err := m.bob.Replace(t.Context(), 4, len(leaked), ""); err != nil {
						t.Fatal(err)
					}
					m.ann.awaitText("one ")
				}
				m.ann.write(0, "unsaved ")
				m.bob.await("Ann's word", func(coedittest.State) bool { return strings.HasPrefix(m.bob.Text(), "unsaved") })
				before := m.bob.State().Ticket
				awaitSameLogs(m.nodes...)
				m.nodes[1].eraseText(leaked)
				awaitErased(leaked, m.nodes...)
				if !isSaved {
					m.ann.write(0, "still ")
					return
				}
				for _, w := range []writer{m.ann, m.bob} { // the host may have merged the cleaned page before it heard why
					w.await("the text is gone", func(s coedittest.State) bool { return s.End == "erased" || !strings.Contains(w.Text(), leaked) })
				}
				draft := fmt.Sprintf(`{"ticket": %q, "seq": 5, "text": "one %s more"}`, before, leaked)
				m.bobUser.want(200, "POST", "together/drafts", draft, `"erased":true`)
				m.nodes[1].wantSource("Team/Notes", "one [erased]")
			})
		})
	}
}

// TestErasureOfUnsavedText: no commit has the text, so no erasure follows.
func TestErasureOfUnsavedText(t *testing.T) {
	inBubble(t, func(t *testing.T) {
		m := newMeeting(t, "")
		operator := m.nodes[0]
		request := fmt.Sprintf(`{"kind": "text", "text": %q, "yes": true}`, leaked)
		typeAndDelete := func(between func()) {
			m.ann.write(0, leaked)
			between()
			if err := m.ann.Replace(t.Context(), 0, len(leaked), "x"); err != nil {
				t.Fatal(err)
			}
		}
		wantGone := func() {
			t.Helper()
			if hits, err := canary.Find(operator.node.cfg.Data, leaked); err != nil || hits != nil {
				t.Fatal(hits, err)
			}
		}
		typeAndDelete(func() {
			operator.want(404, "POST", "erasures", request, "people are writing “Team/Notes” together")
			var lacks storage.Supplement
			err := together.Supplement(&lacks, filepath.Join(operator.node.cfg.Data, together.FolderName))
			if err != nil || len(lacks.Lacks) != 1 || lacks.Lacks[0].Names[0] != "Team/Notes" {
				t.Errorf("a backup says that it lacks %+v: %v", lacks.Lacks, err)
			}
		})
		operator.want(404, "POST", "erasures", request, "check the spelling")
		wantGone()

		typeAndDelete(func() {})
		m.ann.Close()
		m.bob.Close()
		timing.Pause(2 * time.Minute)
		wantGone()
	})
}

func TestBothHalvesOfASplitWrite(t *testing.T) {
	inBubble(t, func(t *testing.T) {
		m := newMeeting(t, "Minutes:")
		m.bob.write(-1, " we meet on")
		m.first.Store(m.restart(0, true).node)
		m.bob.awaitProblem("away")
		m.bob.command("take_over", "")
		m.bob.write(-1, " Monday")
		m.ann.awaitText("Minutes: we meet on")
		m.ann.write(-1, " the pier")
		m.first.Store(m.restart(0, false).node)
		m.annUser = m.annUser.at(m.nodes[0])

		m.ann.awaitEnd("stranded")
		seat, err := m.ann.Rescue(t.Context(), " at noon")
		if err != nil || seat == nil {
			t.Fatal(seat, err)
		}
		ann := m.annUser.writer(m.annUser.browser().Sit(t.Context(), *seat, nil))
		awaitSameLogs(m.nodes...)
		ann.awaitProblem("conflict")
		ann.command("save", "")
		m.annUser.await("/Team/Notes", "Proposal")
		ann.command("unite", "")
		ann.awaitProblem("")
		if text := ann.Text(); text != "Minutes: we meet on Monday the pier at noon" && text != "Minutes: we meet on the pier at noon Monday" {
			t.Errorf("the union is %q", text)
		}
		if files := journalsOf(m.nodes[0]); len(files) > 0 {
			t.Errorf("the old host keeps %v", files)
		}
	})
}

// TestSessionEnds: closed tabs say no goodbye. Their text is saved, and a day later nothing is left of the session.
func TestSessionEnds(t *testing.T) {
	inBubble(t, func(t *testing.T) {
		keep := testsize.Pick(t, 20*time.Minute, 0) // a node ticks through a simulated day for seconds
		operator := startAsOperator(t, Config{keepSessions: keep})
		operator.create("Notes", "one")
		first := operator.begin("Notes")
		first.write(-1, " two")
		all := []writer{first}
		for range 20 {
			all = append(all, operator.join("Notes"))
		}
		all[20].awaitEnd("full")
		for _, w := range all {
			w.Close()
		}
		timing.Pause(2 * time.Minute)
		operator.wantSource("Notes", "one two")
		operator.want(409, "POST", "together/tabs", `{"page": "Notes"}`, "no_session")
		if files := journalsOf(operator); len(files) != 1 {
			t.Fatalf("the journals are %v", files)
		}
		timing.Pause(cmp.Or(keep, 24*time.Hour))
		if files := journalsOf(operator); len(files) != 0 {
			t.Fatalf("the journals are %v", files)
		}

		late := operator.writer(operator.browser().Sit(t.Context(), coedittest.Seat{Ticket: first.State().Ticket, Text: first.Text()}, nil))
		late.awaitEnd("stranded")
		if seat, err := first.Rescue(t.Context(), " three"); err != nil || seat != nil {
			t.Fatal(seat, err)
		}
		operator.wantSource("Notes", "one two three")
	})
}
