package access

import (
	"fmt"
	"testing"
	"time"

	"github.com/pquerna/otp/totp"

	"github.com/erwik/erwik/internal/api"
)

// withAnn returns a guarded mesh, in which ann has a password.
func withAnn(t *testing.T) (a, b, c *replica) {
	a, b, c = threeReplicas(t)
	a.set("ann", api.UserRequest{Password: goodPassword})
	a.configure(api.LoginSettingsRequest{})
	heal(a, b, c)
	connect(a, b, c)
	return a, b, c
}

// app is what ann has after setting up a second factor.
type app struct {
	secret   string
	recovery []string
	session  Session
}

// nextCode returns a code that the enrollment has not used.
func (p app) nextCode() string {
	return got(totp.GenerateCode(p.secret, time.Now().Add(30*time.Second)))
}

func (r *replica) enrollAnn() app {
	r.t.Helper()
	return r.finishEnrollment(got(r.BeginEnrollment(r.t.Context(), got(r.FindUser("ann")), Client{}, goodPassword)))
}

func (r *replica) finishEnrollment(begun Session) app {
	r.t.Helper()
	code := got(totp.GenerateCode(begun.Step.Secret, time.Now()))
	session, recovery, err := r.FinishLogin(r.t.Context(), Client{}, begun.Step.Ticket, code)
	r.must(err)
	return app{begun.Step.Secret, recovery, session}
}

// finish types a code, and fails unless that logs ann in.
func (r *replica) finish(begun Session, code string) error {
	session, _, err := r.FinishLogin(r.t.Context(), Client{}, begun.Step.Ticket, code)
	if err == nil && r.browser(session).Name != "ann" {
		r.t.Error("the code is taken, but ann is not logged in")
	}
	return err
}

func TestCodeWorksOnceOnEachSide(t *testing.T) {
	a, b, c := withAnn(t)
	early := got(b.login("ann", goodPassword))
	phone := a.enrollAnn()
	heal(a, b, c)
	begun := got(b.login("ann", goodPassword))
	if begun.Value != "" || b.browser(Session{Value: begun.Step.Ticket}).User != "" || b.browser(early).User != "" {
		t.Fatal("the password alone logs ann in")
	}

	connect(a, b)
	connect(c)
	for _, code := range []string{phone.nextCode(), phone.recovery[0]} {
		b.must(b.finish(begun, code))
		wantError(t, b.finish(begun, code), "has been used")
		wantError(t, a.finish(begun, code), "has been used")
		c.must(c.finish(begun, code))
		wantError(t, c.finish(begun, code), "has been used")
	}
	a.must(a.finish(begun, phone.recovery[1]))
	heal(a, b, c)
	wantError(t, c.finish(begun, phone.recovery[1]), "has been used") // by its record, since c has not been asked
	if left := got(c.CredentialsOf(got(c.FindUser("ann")))).RecoveryCodes; left != 8 {
		t.Errorf("%d recovery codes are left", left)
	}
}

func TestCodeWorksAtMostOnceInARace(t *testing.T) {
	a, b, c := withAnn(t)
	phone := a.enrollAnn()
	heal(a, b, c)
	begun, code, results := got(a.login("ann", goodPassword)), phone.nextCode(), make(chan error)
	for _, r := range []*replica{a, b, c} {
		go func() { results <- r.finish(begun, code) }()
	}
	logins := 0
	for range 3 {
		if <-results == nil {
			logins++
		}
	}
	if logins > 1 {
		t.Errorf("one code has made %d logins", logins)
	}
}

func TestGuessingCodesIsLimited(t *testing.T) {
	a, _, _ := withAnn(t)
	phone := a.enrollAnn()
	begun := got(a.login("ann", goodPassword))
	for i := range freeAttempts {
		wantError(t, a.finish(begun, fmt.Sprint(i)), "is wrong")
	}
	wantError(t, a.finish(got(a.login("ann", goodPassword)), phone.recovery[0]), "too many wrong codes")
	a.setClockAhead(codeAttemptEvery)
	wantError(t, a.finish(begun, phone.recovery[0]), "took too long")
	a.must(a.finish(got(a.login("ann", goodPassword)), phone.recovery[0]))
}

func TestRequiredFactorComesFirst(t *testing.T) {
	a, _, _ := withAnn(t)
	ctx, before, token := t.Context(), got(a.login("ann", goodPassword)), a.token("ann")
	a.configure(api.LoginSettingsRequest{SecondFactor: new(api.FactorAdmins)})
	asEditor := a.browser(before).Name
	a.set("ann", api.UserRequest{Role: api.RoleAdmin})
	if asEditor != "ann" || a.browser(before).User != "" || a.bearer(token).Name != "ann" {
		t.Fatal("the login should end with the promotion, and the token should stay")
	}
	first, second := got(a.login("ann", goodPassword)), got(a.login("ann", goodPassword))
	phone := a.finishEnrollment(first)
	wantError(t, a.finish(second, got(totp.GenerateCode(second.Step.Secret, time.Now()))), "account has changed")

	link, _, err := a.Invite(ctx, byOperator, api.InvitationRequest{Name: "ann"})
	a.must(err)
	redeemed := got(a.Redeem(ctx, link, SignUp{Password: goodPassword}))
	if redeemed.Value != "" || redeemed.Step.Secret != "" {
		t.Fatal("a link leads past the second factor")
	}
	session, _, err := a.FinishLogin(ctx, Client{}, redeemed.Step.Ticket, phone.nextCode())
	a.must(err)
	a.must(a.ResetFactor(ctx, byOperator, "ann"))
	if a.browser(session).User != "" || got(a.login("ann", goodPassword)).Step.Secret == "" {
		t.Error("after a reset, ann should be logged out, and set up another factor")
	}
}

func TestChangingTheFactorNeedsBoth(t *testing.T) {
	a, _, _ := withAnn(t)
	ctx, ann, phone := t.Context(), got(a.FindUser("ann")), a.enrollAnn()
	wantError(t, failure(a.BeginEnrollment(ctx, ann, Client{}, goodPassword)), "you have a second factor")
	wantError(t, failure(a.RemoveFactor(ctx, ann, Client{}, "", phone.recovery[0])), "password is missing or wrong")
	wantError(t, failure(a.RenewRecoveryCodes(ctx, ann, Client{}, goodPassword, "")), "code is wrong")
	renewed := got(a.RenewRecoveryCodes(ctx, ann, Client{}, goodPassword, phone.recovery[0]))
	wantError(t, failure(a.RemoveFactor(ctx, ann, Client{}, goodPassword, phone.recovery[1])), "code is wrong")
	session := got(a.RemoveFactor(ctx, ann, Client{}, goodPassword, renewed[0]))
	if a.browser(session).Name != "ann" || a.browser(phone.session).User != "" {
		t.Error("only the new login should be left")
	}
}

func TestEnrollingActivatesNothing(t *testing.T) {
	a, _, _ := threeReplicas(t)
	a.set("ann", api.UserRequest{Password: goodPassword})
	wantError(t, failure(a.BeginEnrollment(t.Context(), got(a.FindUser("ann")), Client{}, goodPassword)), "no second factors yet")
}

func TestFactorAfterAPartitionAndABan(t *testing.T) {
	a, b, c := withAnn(t)
	ctx := t.Context()
	a.enrollAnn()
	heal(a, b, c)
	a.must(a.ResetFactor(ctx, byOperator, "ann"))
	b.must(b.ResetFactor(ctx, byOperator, "ann"))
	phone := b.enrollAnn()
	heal(a, b, c)
	a.must(a.finish(got(a.login("ann", goodPassword)), phone.nextCode()))

	c.must(c.ResetFactor(ctx, byOperator, "ann"))
	stolen := c.enrollAnn()
	b.pull(c, 1000)
	a.ban(c)
	heal(a, b)
	wantError(t, a.finish(got(a.login("ann", goodPassword)), stolen.nextCode()), "now banned")
	a.must(a.ResetFactor(ctx, byOperator, "ann"))
	if a.browser(got(a.login("ann", goodPassword))).Name != "ann" {
		t.Error("after the reset, ann cannot log in")
	}
}
