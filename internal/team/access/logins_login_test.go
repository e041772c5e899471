package access

import (
	"fmt"
	"net/http"
	"testing"
	"time"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/route"
)

func TestLoginEndsEverywhere(t *testing.T) {
	for name, end := range map[string]func(a, b *replica, s Session){
		"logout": func(a, _ *replica, s Session) { a.must(a.Logout(requestWith(s))) },
		"password": func(a, _ *replica, s Session) {
			got(a.ChangePassword(t.Context(), a.browser(s).Identity, Client{}, goodPassword, "other words here"))
		},
		"removal": func(a, _ *replica, _ Session) { a.must(a.RemoveUser(t.Context(), byOperator, "ann")) },
		"expiry":  func(_, b *replica, _ Session) { b.setClockAhead(passwordSession) },
	} {
		a, b, c := threeReplicas(t)
		a.set("ann", api.UserRequest{Password: goodPassword})
		heal(a, b, c)
		session := got(c.login("ann", goodPassword))
		before := b.browser(session).Name
		end(a, b, session)
		if heal(a, b); before != "ann" || b.browser(session).User != "" {
			t.Errorf("%s: logged in as %q before, and %q after", name, before, b.browser(session).Name)
		}
	}
}

func (r *replica) notedLogin(agent string) Session {
	session := got(r.login("ann", goodPassword))
	r.must(r.NoteLogin(session, Client{Address: "192.0.2.1", Agent: agent}))
	return session
}

func TestLoginsAreListedAndEnded(t *testing.T) {
	a, b, c := withAnn(t)
	laptop, phone, far := a.notedLogin("laptop"), b.notedLogin("phone\x1b"), c.notedLogin("far")
	connect(a, b)
	request := requestWith(laptop)
	list := got(a.Logins(request, "ann"))
	if len(list.Items) != 2 || len(list.Unreached) != 1 || list.Items[0].Agent != "phone?" || !list.Items[1].Current {
		t.Fatalf("%+v", list)
	}
	for _, id := range []string{got(a.FindUser("bob")), far.ticket.Session} {
		wantError(t, a.EndListedLogins(request, byOperator, "ann", list.Items[0].ID, id), "no node that responds")
	}
	wantError(t, a.EndListedLogins(request, byOperator, "bob", list.Items[0].ID), "no node that responds")
	a.must(a.EndListedLogins(request, byOperator, "ann", list.Items[0].ID))
	if a.browser(phone).User != "" || len(got(a.Logins(request, "ann")).Items) != 1 || a.browser(far).Name != "ann" {
		t.Error("just the phone's login should have ended")
	}

	a.must(a.EndAllLogins(t.Context(), byOperator, "ann", false))
	later := a.notedLogin("later")
	heal(a, b, c)
	if c.browser(far).User != "" || c.browser(laptop).User != "" || c.browser(later).Name != "ann" {
		t.Error("just the later login should be left")
	}
}

func TestStrangersLockNoKnownBrowserOut(t *testing.T) {
	a, _, _ := withAnn(t)
	ctx, stopped := t.Context(), time.Now()
	a.setClock(func() time.Time { return stopped })
	a.set("bob", api.UserRequest{Password: goodPassword})
	anns, bobs := got(a.login("ann", goodPassword)).Device, got(a.login("bob", goodPassword)).Device
	for i := range 5 * freeAttempts {
		got(a.attempts.begin(stopped, fmt.Sprint("192.0.2.", i), "ann"))
	}
	for _, device := range []string{"", bobs, anns[1:]} {
		wantError(t, failure(a.Login(ctx, Client{Address: "198.51.100.1", Device: device}, "ann", goodPassword)), "under this name")
	}
	known := Client{Address: "198.51.100.1", Device: anns}
	got(a.Login(ctx, known, "ann", goodPassword))
	a.must(a.ConfirmPassword(ctx, got(a.FindUser("ann")), Client{}, goodPassword))
	events := a.LoginAudit(ctx).Items
	if len(events) != 1 || events[0].User != "ann" || events[0].Action != "failed to log in: locked after "+errNameLocked.Error() {
		t.Errorf("the lock should be noted once: %+v", events)
	}

	for range freeAttempts {
		wantError(t, failure(a.Login(ctx, known, "ann", "a guess")), "is wrong")
	}
	wantError(t, failure(a.Login(ctx, known, "ann", goodPassword)), "in this browser")
}

func TestIdleTimeout(t *testing.T) {
	a, b, c := withAnn(t)
	a.configure(api.LoginSettingsRequest{IdleTimeout: new("1h")})
	heal(a, b, c)
	session, other := got(c.login("ann", goodPassword)), got(a.login("ann", goodPassword))
	with := func(s Session, activity string) *http.Request {
		request := requestWith(s)
		request.AddCookie(&http.Cookie{Name: ActivityCookie, Value: activity})
		return request
	}
	loggedIn := func(r *replica, request *http.Request) bool {
		return r.Identify(request, route.Credentials{}).User != ""
	}

	before := b.store.LastArrival()
	b.setClockAhead(50 * time.Minute)
	activity, _ := b.Touch(requestWith(session))
	if again, _ := b.Touch(with(session, activity)); again != "" || b.store.LastArrival() != before {
		t.Error("a fresh cookie is signed again, or a view has written something")
	}
	a.setClockAhead(100 * time.Minute)
	if !loggedIn(a, with(session, activity)) {
		t.Error("a login that is in use has ended")
	}
	for _, request := range []*http.Request{requestWith(session), with(other, activity), requestWith(Session{Value: activity})} {
		if revived, _ := a.Touch(request); loggedIn(a, request) || revived != "" {
			t.Errorf("these cookies count: %v", request.Cookies())
		}
	}
	a.ban(c)
	if loggedIn(a, with(session, activity)) {
		t.Error("use on another node lets a login outlive the ban of its own")
	}
}

func TestJoiningNodeAwaitsSecondFactors(t *testing.T) {
	a, b, c := withAnn(t)
	b.enrollAnn()
	heal(a, b, c)
	late := newReplica(t, "late")
	late.lacking = []string{"laptop"}
	wantError(t, late.join(a), "upgrade those first")
	late.lacking = nil
	late.must(late.join(a))
	late.pull(a, 1000)
	wantError(t, failure(late.login("ann", goodPassword)), "still copying")
	late.pull(b, 1000)
	if got(late.login("ann", goodPassword)).Step == nil {
		t.Error("the password alone logs ann in")
	}
}
