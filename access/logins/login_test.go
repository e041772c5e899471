package logins_test

import (
	"fmt"
	"net/http"
	"testing"
	"time"

	. "github.com/erwik/erwik/access/accesstest"
	"github.com/erwik/erwik/access/directory"
	"github.com/erwik/erwik/access/logins"
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/authz"
)

func TestLoginEndsEverywhere(t *testing.T) {
	for name, end := range map[string]func(a, b *Replica, s logins.Session){
		"logout": func(a, _ *Replica, s logins.Session) { a.Must(a.Logins.Logout(RequestWith(s))) },
		"password": func(a, _ *Replica, s logins.Session) {
			Got(a.Logins.ChangePassword(t.Context(), a.Browser(s).Identity, logins.Client{}, GoodPassword, "other words here"))
		},
		"removal": func(a, _ *Replica, _ logins.Session) { a.Must(a.Accounts.RemoveUser(t.Context(), ByOperator, "ann")) },
		"expiry":  func(_, b *Replica, _ logins.Session) { b.SetClockAhead(directory.DefaultLifetime) },
	} {
		a, b, c := ThreeReplicas(t)
		a.Set("ann", api.UserRequest{Password: GoodPassword})
		Heal(a, b, c)
		session := Got(c.Login("ann", GoodPassword))
		before := b.Browser(session).Name
		end(a, b, session)
		if Heal(a, b); before != "ann" || b.Browser(session).User != "" {
			t.Errorf("%s: logged in as %q before, and %q after", name, before, b.Browser(session).Name)
		}
	}
}

func notedLogin(r *Replica, agent string) logins.Session {
	session := Got(r.Login("ann", GoodPassword))
	r.Must(r.Logins.NoteLogin(session, logins.Client{Address: "192.0.2.1", Agent: agent}))
	return session
}

func TestLoginsAreListedAndEnded(t *testing.T) {
	a, b, c := withAnn(t)
	laptop, phone, far := notedLogin(a, "laptop"), notedLogin(b, "phone\x1b"), notedLogin(c, "far")
	Connect(a, b)
	request := RequestWith(laptop)
	list := Got(a.Logins.List(request, "ann"))
	if len(list.Items) != 2 || len(list.Unreached) != 1 || list.Items[0].Agent != "phone?" || !list.Items[1].Current {
		t.Fatalf("%+v", list)
	}
	for _, id := range []string{Got(a.Accounts.FindUser("bob")), far.ID()} {
		WantError(t, a.Logins.EndListedLogins(request, ByOperator, "ann", list.Items[0].ID, id), "no node that responds")
	}
	WantError(t, a.Logins.EndListedLogins(request, ByOperator, "bob", list.Items[0].ID), "no node that responds")
	a.Must(a.Logins.EndListedLogins(request, ByOperator, "ann", list.Items[0].ID))
	if a.Browser(phone).User != "" || len(Got(a.Logins.List(request, "ann")).Items) != 1 || a.Browser(far).Name != "ann" {
		t.Error("just the phone's login should have ended")
	}

	a.Must(a.Logins.EndAllLogins(t.Context(), ByOperator, "ann"))
	later := notedLogin(a, "later")
	Heal(a, b, c)
	if c.Browser(far).User != "" || c.Browser(laptop).User != "" || c.Browser(later).Name != "ann" {
		t.Error("just the later login should be left")
	}
}

func TestStrangersLockNoKnownBrowserOut(t *testing.T) {
	a, _, _ := withAnn(t)
	ctx, stopped := t.Context(), time.Now()
	a.SetClock(func() time.Time { return stopped })
	a.Set("bob", api.UserRequest{Password: GoodPassword})
	anns, bobs := Got(a.Login("ann", GoodPassword)).Device, Got(a.Login("bob", GoodPassword)).Device
	for i := range 5 * logins.FreeAttempts {
		Got(a.Logins.Attempts().Begin(stopped, fmt.Sprint("192.0.2.", i), "ann"))
	}
	for _, device := range []string{"", bobs, anns[1:]} {
		WantError(t, Failure(a.Logins.Login(ctx, logins.Client{Address: "198.51.100.1", Device: device}, "ann", GoodPassword)), "under this name")
	}
	known := logins.Client{Address: "198.51.100.1", Device: anns}
	Got(a.Logins.Login(ctx, known, "ann", GoodPassword))
	a.Must(a.Logins.ConfirmPassword(ctx, Got(a.Accounts.FindUser("ann")), logins.Client{}, GoodPassword))
	events := a.Logins.LoginAudit(ctx).Items
	if len(events) != 1 || events[0].User != "ann" || events[0].Action != "failed to log in: locked after "+logins.ErrNameLocked.Error() {
		t.Errorf("the lock should be noted once: %+v", events)
	}

	for range logins.FreeAttempts {
		WantError(t, Failure(a.Logins.Login(ctx, known, "ann", "a guess")), "is wrong")
	}
	WantError(t, Failure(a.Logins.Login(ctx, known, "ann", GoodPassword)), "in this browser")
}

func TestIdleTimeout(t *testing.T) {
	a, b, c := withAnn(t)
	a.Configure(api.LoginSettingsRequest{IdleTimeout: new("1h")})
	Heal(a, b, c)
	session, other := Got(c.Login("ann", GoodPassword)), Got(a.Login("ann", GoodPassword))
	with := func(s logins.Session, activity string) *http.Request {
		request := RequestWith(s)
		request.AddCookie(&http.Cookie{Name: logins.ActivityCookie, Value: activity})
		return request
	}
	loggedIn := func(r *Replica, request *http.Request) bool {
		return r.Identify(request, authz.Credentials{}).User != ""
	}

	before := b.Store.LastArrival()
	b.SetClockAhead(50 * time.Minute)
	activity, _ := b.Logins.Touch(RequestWith(session))
	if again, _ := b.Logins.Touch(with(session, activity)); again != "" || b.Store.LastArrival() != before {
		t.Error("a fresh cookie is signed again, or a view has written something")
	}
	a.SetClockAhead(100 * time.Minute)
	if !loggedIn(a, with(session, activity)) {
		t.Error("a login that is in use has ended")
	}
	for _, request := range []*http.Request{RequestWith(session), with(other, activity), RequestWith(logins.Session{Value: activity})} {
		if revived, _ := a.Logins.Touch(request); loggedIn(a, request) || revived != "" {
			t.Errorf("these cookies count: %v", request.Cookies())
		}
	}
	a.Ban(c)
	if loggedIn(a, with(session, activity)) {
		t.Error("use on another node lets a login outlive the ban of its own")
	}
}

func TestJoiningNodeAwaitsSecondFactors(t *testing.T) {
	a, b, c := withAnn(t)
	enrollAnn(b)
	Heal(a, b, c)
	late := NewReplica(t, "late")
	late.Must(late.Join(a))
	late.Pull(a, 1000)
	WantError(t, Failure(late.Login("ann", GoodPassword)), "still copying")
	late.Pull(b, 1000)
	if Got(late.Login("ann", GoodPassword)).Step == nil {
		t.Error("the password alone logs ann in")
	}
}
