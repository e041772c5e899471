//go:build !race

package togethersim

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/erwik/erwik/internal/coedit"
	"github.com/erwik/erwik/internal/lib/testsize"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/team/together/changeset"
	"github.com/erwik/erwik/team/together/session"
	"github.com/erwik/erwik/wiki/page"
)

// TestMeeting checks that no item changes its figure, words, place or parent by itself, while tabs sleep and return.
//
//suite:together
func TestMeeting(t *testing.T) {
	t.Parallel()
	count, seen := cmp.Or(*seedCount, testsize.Pick(t, 50, 500)), map[string]int{}
	first := testsize.FirstSeed(t, *firstSeed)
	for seed := first; seed < first+count; seed++ {
		if err := newMeeting(t.Context(), seed, seen).play(); err != nil {
			t.Errorf("seed %d: %v", seed, err)
		}
	}
	t.Logf("in %d runs: %v", count, seen)
	for _, what := range []string{"merges", "questions", "changes that the host dropped", "outside saves"} {
		if count >= 50 && seen[what] == 0 {
			t.Errorf("no run had %s", what)
		}
	}
}

func TestMeetingFailsByCharacters(t *testing.T) {
	t.Parallel()
	for seed := range 50 {
		m := newMeeting(t.Context(), seed, map[string]int{})
		m.ignoresWaits = true
		if m.play() != nil {
			return
		}
	}
	t.Error("the simulation does not notice that late changes are merged by characters")
}

// laptop is a tab that may sleep. It does what client.js does.
type laptop struct {
	id               string
	isAsleep, isLate bool
	position         session.Position
	confirmed        string
	heard            uint64
	unconfirmed      []changeset.Set
}

func applied(text string, sets ...changeset.Set) string {
	result := changeset.NewText(text)
	for _, changes := range sets {
		result.Apply(changes)
	}
	return result.String()
}

func (l *laptop) text() string { return applied(l.confirmed, l.unconfirmed...) }

// meeting is a session whose host never fails. Each step that brings two texts together is checked against the model.
type meeting struct {
	secretary
	ctx          context.Context
	wiki         *page.Service
	pages        coedit.Pages
	log          *session.Log
	laptops      []*laptop
	ignoresWaits bool
	seen         map[string]int
	failure      error // the first; no later step does anything
}

func newMeeting(ctx context.Context, seed int, seen map[string]int) *meeting {
	all := &history{salt: uint64(seed), index: map[storage.Hash]int{}}
	wiki := page.NewService(page.Config{Store: &store{all: all, has: map[storage.Hash]bool{}}})
	must(wiki.Save(ctx, page.Edit{Name: name, Text: []byte(firstMinutes)}))
	m := &meeting{secretary: secretary{Rand: random(seed)}, ctx: ctx, wiki: wiki, pages: wiki.ForSessions(), seen: seen}
	m.log = session.Begin("meeting", must(m.pages.Open(ctx, name)))
	for _, id := range []string{"ann", "bob", "cy"} {
		m.laptops = append(m.laptops, &laptop{id: id, position: m.log.Position(), confirmed: firstMinutes})
	}
	return m
}

func (m *meeting) play() error {
	for step := 0; step < 60 && m.failure == nil; step++ {
		m.step()
	}
	for _, l := range slices.Concat(m.laptops, m.laptops) {
		l.isAsleep = false
		m.catchUp(l)
	}
	m.save()
	saved := must(m.pages.Open(m.ctx, name)).Text
	if slices.ContainsFunc(m.laptops, func(l *laptop) bool { return l.text() != saved }) {
		return cmp.Or(m.failure, errors.New("the page and the tabs differ"))
	}
	return m.failure
}

func (m *meeting) step() {
	order := m.Perm(len(m.laptops))
	l, other := m.laptops[order[0]], m.laptops[order[1]]
	switch kind := m.IntN(20); {
	case kind < 6:
		m.write(l)
	case kind < 9:
		m.send(l)
	case kind < 12:
		m.hear(l)
	case kind < 14:
		l.isAsleep, l.isLate = true, !m.ignoresWaits
	case kind < 17:
		l.isAsleep = false
	case kind == 17:
		m.save()
	case kind == 18:
		m.editOutside()
	case !l.isAsleep && !other.isAsleep:
		m.correctAtOnce(l, other)
	}
}

func (m *meeting) judge(what, base, a, b, result string) {
	if err := checkMerge(base, a, b, result); err != nil {
		m.failure = fmt.Errorf("%s: %w\n== base\n%s== one side\n%s== the other\n%s== result\n%s", what, err, base, a, b, result)
	}
}

func (m *meeting) save() { check(m.log.Save(m.ctx, m.pages, session.Saving{})) }

func (m *meeting) catchUp(l *laptop) {
	for m.hear(l); len(l.unconfirmed) > 0 && !l.isAsleep && m.failure == nil; m.hear(l) {
		m.send(l)
	}
}

// write sends at once, unless the tab sleeps, or has just returned.
func (m *meeting) write(l *laptop) {
	if !l.isLate {
		m.catchUp(l)
	}
	if changes := m.edit(l.text()); changes != nil {
		l.unconfirmed = append(l.unconfirmed, changes.Joined())
	}
	if !l.isLate {
		m.send(l)
	}
}

// correctAtOnce lets two corrections of one figure cross in flight.
func (m *meeting) correctAtOnce(a, b *laptop) {
	for _, l := range []*laptop{a, b, a} {
		m.catchUp(l)
	}
	if m.failure != nil {
		return
	}
	_, end := m.pick(figure, a.confirmed)
	for _, l := range []*laptop{a, b} {
		l.unconfirmed = append(l.unconfirmed, m.correct(l.confirmed, end))
		m.send(l)
	}
	m.catchUp(b)
}

func (m *meeting) send(l *laptop) {
	if l.isAsleep || len(l.unconfirmed) == 0 || m.failure != nil {
		return
	}
	before, position := m.log.Text(), m.log.Position()
	change := session.Change{Tab: l.id, Seq: l.heard + 1, Version: l.position.Version, Changes: l.unconfirmed[0], Late: l.isLate}
	check(m.log.Submit(change, coedit.Writer{Name: l.id}))
	if m.log.Position() != position {
		m.judge("the host takes a change", l.confirmed, applied(l.confirmed, change.Changes), before, m.log.Text())
	} else if m.log.Seq(l.id) < change.Seq {
		m.seen["changes that the host dropped"]++
	}
}

func (m *meeting) hear(l *laptop) {
	if l.isAsleep || m.failure != nil {
		return
	}
	taken := int(m.log.Seq(l.id) - l.heard)
	base, own, shared := applied(l.confirmed, l.unconfirmed[:taken]...), l.text(), m.log.Text()
	isAsked := false
	switch {
	case taken == len(l.unconfirmed):
		l.unconfirmed = nil
	case !l.transform(must(m.log.Resume(l.id, l.position, l.heard))):
		var merged string
		merged, isAsked = m.merge(base, own, shared)
		l.unconfirmed, l.isLate = []changeset.Set{changeset.Set(must(m.pages.Diff(m.ctx, shared, merged))).Joined()}, true
	}
	l.position, l.confirmed, l.heard = m.log.Position(), shared, m.log.Seq(l.id)
	l.isLate = l.isLate && len(l.unconfirmed) > 0
	if !isAsked {
		m.judge("a tab hears", base, own, shared, l.text())
	}
}

// transform merges the unconfirmed changes with some entries by characters, and reports whether that is allowed.
func (l *laptop) transform(entries []session.Entry) bool {
	for _, e := range entries {
		text, theirs := changeset.NewText(l.confirmed), e.Changes
		l.confirmed = applied(l.confirmed, theirs)
		if e.Tab == l.id {
			l.unconfirmed = l.unconfirmed[1:]
			continue
		}
		for i, own := range l.unconfirmed {
			if own.Collides(theirs) || l.isLate && text.Touch(own, theirs) {
				return false
			}
			text.Apply(own)
			l.unconfirmed[i], theirs = own.After(theirs), theirs.Before(own)
		}
	}
	return true
}

// merge has a writer who is asked take one side throughout. If the model cannot go on with that, they drop their changes.
func (m *meeting) merge(base, own, shared string) (text string, isAsked bool) {
	m.seen["merges"]++
	var b strings.Builder
	side := m.IntN(2)
	for _, s := range must(m.pages.Merge(m.ctx, base, own, shared)) {
		b.WriteString(s.Text + []string{s.Own, s.Shared}[side])
		isAsked = isAsked || s.Conflict
	}
	if !isAsked {
		return b.String(), false
	}
	m.seen["questions"]++
	answer, err := parseMinutes(b.String())
	if err != nil {
		m.seen["answers that need tidying"]++
	}
	if err != nil || confusesModel(must(parseMinutes(base)), must(parseMinutes(shared)), answer) {
		return shared, true
	}
	return b.String(), true
}

// editOutside saves in the ordinary editor. After a conflict, that writer takes the edit back.
func (m *meeting) editOutside() {
	opened, shared := must(m.pages.Open(m.ctx, name)), m.log.Text()
	edited := applied(opened.Text, m.edit(opened.Text))
	saved := must(m.wiki.Save(m.ctx, page.Edit{Name: name, Base: opened.Base, Text: []byte(edited)}))
	m.seen["outside saves"]++
	err := m.log.CatchUp(m.ctx, m.pages)
	if errors.Is(err, coedit.ErrConflict) {
		edited = opened.Text
		must(m.wiki.Save(m.ctx, page.Edit{Name: name, Base: saved.Heads, Text: []byte(edited)}))
		err = m.log.CatchUp(m.ctx, m.pages)
	}
	check(err)
	m.judge("the host catches up", opened.Text, edited, shared, m.log.Text())
}
