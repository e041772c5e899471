package audit_test

import (
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"

	. "github.com/erwik/erwik/access/accesstest"
	"github.com/erwik/erwik/access/audit"
	"github.com/erwik/erwik/access/logins"
	"github.com/erwik/erwik/access/sso"
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/internal/lib/i18n"
)

func TestAuditPages(t *testing.T) {
	r := NewReplica(t, "a")
	want := func(skip, limit int, want string) {
		t.Helper()
		entries, more, err := r.Audit.List(skip, limit)
		actions := api.Map(entries, func(e audit.Entry) string { return e.Action })
		if have := fmt.Sprint(actions, more, err); have != want {
			t.Errorf("behind %d: got %s, want %s", skip, have, want)
		}
	}
	r.Add("ann", api.RoleEditor)
	want(0, 2, "[added the editor ann closed the wiki to visitors, with its first account] false <nil>")
	r.Add("bob", api.RoleReader)
	r.Add("cy", api.RoleReader)
	want(0, 2, "[added the reader cy added the reader bob] true <nil>")
	want(2, 2, "[added the editor ann closed the wiki to visitors, with its first account] false <nil>")
	want(9, 2, "[] false <nil>")
}

func TestOverlappingRequestsAreOneActivity(t *testing.T) {
	r := NewReplica(t, "a")
	var requests sync.WaitGroup
	for range 8 {
		requests.Go(func() {
			if err := r.Audit.NoteActivity(t.Context(), authz.Identity{User: "u"}, "photos", i18n.Text("imported")); err != nil {
				t.Error(err)
			}
		})
	}
	requests.Wait()
	if entries := oldestFirst(r); len(entries) != 1 {
		t.Errorf("got %d entries, want one", len(entries))
	}
}

// TestEntriesAreTranslated: each entry reads the same if an older release has stored only its text.
func TestEntriesAreTranslated(t *testing.T) {
	r := NewReplica(t, "a")
	r.SetSSO(sso.Options{Issuer: "https://id.example", Role: api.RoleAdmin})
	Got(r.Logins.LoginExternal(t.Context(), logins.Client{}, sso.Claims{Issuer: "https://id.example", Subject: "7", Name: "root"}))
	r.Add("ann", api.RoleEditor)
	r.Set("ann", api.UserRequest{Name: "anna", Role: api.RoleReader, Email: new("ann@example.org"), ProxyName: "ann"})
	for _, request := range []api.GroupRequest{
		{Add: []string{"anna"}, AddOutside: []string{"Crew"}},
		{Remove: []string{"anna"}, RemoveOutside: []string{"Crew"}},
	} {
		r.Must(r.Accounts.ChangeGroup(t.Context(), ByOperator, "crew", request))
	}
	r.Configure(api.LoginSettingsRequest{
		Lifetime: new("2h"), IdleTimeout: new("1h"), GroupLifetime: new("3h"), SecondFactor: new(api.FactorAll),
		Passwords: new(false), InvitedOnly: new(true), SignUpDomains: &[]string{"example.org"}, SignUpGroups: &[]string{"Crew"},
	})
	want := []string{
		"hat das Wiki mit seinem ersten Konto für Besucher geschlossen",
		`kam als Admin über Single Sign-on hinzu, mit der Identität "7"`,
		"hat ann als Bearbeiter hinzugefügt",
		`hat ann geändert: Name anna, Rolle Leser, E-Mail-Adresse, Identität "ann"`,
		`hat @crew geändert: erstellt, hat anna hinzugefügt, externen Namen "Crew" hinzugefügt`,
		`hat @crew geändert: anna entfernt, externen Namen "Crew" entfernt`,
		"hat die Einstellungen der Anmeldung geändert: Dauer 2h, Ende bei Untätigkeit 1h, zweiter Faktor all, Passwörter false, " +
			`nur Eingeladene true, Dauer gemeldeter Gruppen 3h, Domains für die Registrierung ["example.org"], ` +
			`Gruppen für die Registrierung ["Crew"]`,
	}
	entries := oldestFirst(r)
	if have := api.Map(entries, inGerman); !slices.Equal(have, want) {
		t.Errorf("got %q\nwant %q", have, want)
	}
	old := NewReplica(t, "old")
	for i, e := range entries {
		old.Must(old.Audit.NoteActivity(t.Context(), authz.Identity{User: "u"}, fmt.Sprint(i), i18n.Text(e.Action)))
	}
	if have := api.Map(oldestFirst(old), inGerman); !slices.Equal(have, want) {
		t.Errorf("from texts: got %q\nwant %q", have, want)
	}
}

// TestNamesStayNames: what somebody has chosen is never taken for a part of the entry, also on another node.
func TestNamesStayNames(t *testing.T) {
	a, b, c := ThreeReplicas(t)
	a.Must(a.Accounts.ChangeGroup(t.Context(), ByOperator, "crew", api.GroupRequest{AddOutside: []string{"x, role admin, created"}}))
	Heal(a, b, c)
	for _, r := range []*Replica{a, b} {
		entries := oldestFirst(r)
		last := entries[len(entries)-1]
		english := `changed @crew: created, added the outside name "x, role admin, created"`
		german := `hat @crew geändert: erstellt, externen Namen "x, role admin, created" hinzugefügt`
		if last.Action != english || last.Message.String() != english || inGerman(last) != german {
			t.Errorf("got %s and %s", last.Action, inGerman(last))
		}
	}
}

func TestLongEntriesAreCut(t *testing.T) {
	note := audit.Note(ByOperator, "removed the user %s", strings.Repeat("名", 2000))
	want := "removed the user " + strings.Repeat("名", 983)
	if stored := note.Message.Stored().Message(""); note.Message.String() != want || i18n.German.Translate(stored) != want {
		t.Errorf("got %s and %s", note.Message, i18n.German.Translate(stored))
	}
}

func oldestFirst(r *Replica) []audit.Entry {
	entries, _, err := r.Audit.List(0, 100)
	r.Must(err)
	slices.Reverse(entries)
	return entries
}

func inGerman(e audit.Entry) string { return i18n.German.Translate(e.Message) }
