package node

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/coedit/coedittest"
	"github.com/erwik/erwik/internal/lib/timing"
)

func TestDoneSavesWithItsSummary(t *testing.T) {
	inBubble(t, func(t *testing.T) {
		m := newMeeting(t, "one")
		done := func(c caller, w writer, summary string) {
			request := fmt.Sprintf(`{"ticket": %q, "command": "done", "summary": %q}`, w.State().Ticket, summary)
			c.want(200, "POST", "together/commands", request, `"problem":""`)
			c.wantSource("Team/Notes", "one two")
			c.want(200, "GET", "history/Team/Notes", "", summary)
		}
		m.bob.write(-1, " two")
		done(m.bobUser, m.bob, "while Ann writes")
		done(m.annUser, m.ann, "although all is saved")
	})
}

func TestAllWritersCount(t *testing.T) {
	inBubble(t, func(t *testing.T) {
		m := newMeeting(t, "one")
		cy := m.nodes[0].addUser("cy", api.RoleEditor)
		m.ann.write(-1, " first")
		m.ann.command("save", "") // watchers are not told of the next
		m.bob.write(0, "@ann @cy ")
		m.ann.write(-1, " and most of the words")
		m.ann.command("save", "")
		for _, mentioned := range []caller{m.annUser, cy} {
			mentioned.await("inbox", `"author":"ann, bob"`)
		}
		node := m.nodes[0].node
		bob := node.access.PrincipalOf(cy.revisions("Team/Notes")[0].CoAuthors[0].User)
		pages, err := workWiki{&teamWiki{node}}.Edited(bob, "", 10)
		if err != nil || len(pages) != 1 {
			t.Errorf("Bob's recent pages are %v: %v", pages, err)
		}
	})
}

func TestTwoSessionsBecomeOne(t *testing.T) {
	inBubble(t, func(t *testing.T) {
		m := newSplitMesh(t, 2)
		m.nodes[0].create("Notes", "one\n\ntwo\n")
		awaitSameLogs(m.nodes...)
		var seats []coedittest.Seat
		for _, c := range m.nodes { // neither has a writer yet, so the other does not join it
			request := fmt.Sprintf(`{"page": "Notes", "base": [%q]}`, c.head("Notes"))
			seats = append(seats, decoded[coedittest.Seat](t, c.want(200, "POST", "together/sessions", request)))
		}
		var all []writer
		for i, c := range m.nodes {
			all = append(all, c.writer(c.browser().Sit(t.Context(), seats[i], nil)))
			all[i].write(5*i, "new ")
		}
		timing.Until(t, "one gives way", func() bool { return all[0].State().End+all[1].State().End == "stranded" })
		for i, c := range m.nodes {
			if all[i].State().End == "" {
				continue
			}
			seat, err := all[i].Rescue(t.Context(), "")
			if err != nil || seat == nil {
				t.Fatal(seat, err)
			}
			all[i] = c.writer(c.browser().Sit(t.Context(), *seat, nil))
		}
		for _, w := range append(all, m.nodes[0].join("Notes")) {
			w.awaitText("new one\n\nnew two\n")
			w.await("all are there", func(s coedittest.State) bool { return len(s.Writers) == 3 })
		}
	})
}

func TestMoveThatShutsOutSavesNothingUnderTheOldName(t *testing.T) {
	for readers, problem := range map[string]string{"ann": "", "@hr": "moved"} {
		t.Run(readers, func(t *testing.T) {
			inBubble(t, func(t *testing.T) {
				m := newMeeting(t, "one")
				operator := m.nodes[0]
				operator.want(204, "PATCH", "groups/staff", `{"add": ["ann", "bob"]}`)
				operator.want(204, "PATCH", "groups/hr", `{"add": ["ann"]}`)
				operator.restrict("Team", "@staff", "@staff")
				operator.restrict("HR", readers, readers)
				before := m.ann.State().Ticket
				m.ann.write(-1, " unsaved")
				operator.want(201, "POST", "move", `{"from": "Team/Notes", "to": "HR/Notes", "confirm": true}`)
				m.bob.awaitEnd("forbidden")
				m.ann.awaitProblem(problem)
				m.ann.write(-1, " secret")
				timing.Pause(11 * time.Minute)
				if problem != "" { // the new readers get the text only when a writer says so
					operator.wantSource("HR/Notes", "one")
				}
				m.annUser.want(409, "POST", "together/drafts", fmt.Sprintf(`{"ticket": %q, "seq": 9, "text": "secret"}`, before), "has moved")
				m.annUser.want(200, "POST", "together/commands", fmt.Sprintf(`{"ticket": %q, "command": "locate"}`, before), "HR/Notes")
				m.ann.command("save", "")
				operator.wantSource("HR/Notes", "one unsaved secret")
				m.ann.awaitProblem("")
				m.bobUser.at(operator).want(404, "GET", "pages/Team/Notes", "")
				if strings.Contains(m.bob.Text(), "secret") {
					t.Errorf("Bob has %q", m.bob.Text())
				}
			})
		})
	}
}

func TestReplacementsAreNotUnited(t *testing.T) {
	inBubble(t, func(t *testing.T) {
		m := newMeeting(t, "40 euros\n")
		if err := m.bob.Replace(t.Context(), 0, 2, "45"); err != nil {
			t.Fatal(err)
		}
		m.nodes[0].overwrite("Team/Notes", "50 euros\n")
		m.bob.awaitProblem("by_hand")
		m.bob.command("unite", "by_hand")
		m.nodes[0].decide("Team/Notes", "48 euros\n")
		m.bob.awaitText("48 euros\n")
		m.bob.awaitProblem("")
	})
}
