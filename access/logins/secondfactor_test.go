package logins_test

import (
	"errors"
	"fmt"
	"testing"
	"time"

	"github.com/pquerna/otp/totp"

	. "github.com/erwik/erwik/access/accesstest"
	"github.com/erwik/erwik/access/invitations"
	"github.com/erwik/erwik/access/logins"
	"github.com/erwik/erwik/internal/api"
)

// withAnn returns a guarded mesh, in which ann has a password.
func withAnn(t *testing.T) (a, b, c *Replica) {
	a, b, c = ThreeReplicas(t)
	a.Set("ann", api.UserRequest{Password: GoodPassword})
	a.Configure(api.LoginSettingsRequest{})
	Heal(a, b, c)
	Connect(a, b, c)
	return a, b, c
}

// app is what ann has after setting up a second factor.
type app struct {
	secret   string
	recovery []string
	session  logins.Session
}

// nextCode returns a code that the enrollment has not used.
func (p app) nextCode() string {
	return Got(totp.GenerateCode(p.secret, time.Now().Add(30*time.Second)))
}

func enrollAnn(r *Replica) app {
	r.T.Helper()
	return finishEnrollment(r, Got(r.Logins.BeginEnrollment(r.T.Context(), Got(r.Accounts.FindUser("ann")), logins.Client{}, GoodPassword)))
}

func finishEnrollment(r *Replica, begun logins.Session) app {
	r.T.Helper()
	code := Got(totp.GenerateCode(begun.Step.Secret, time.Now()))
	session, recovery, err := r.Logins.FinishLogin(r.T.Context(), logins.Client{}, begun.Step.Ticket, code)
	r.Must(err)
	return app{begun.Step.Secret, recovery, session}
}

// finish types a code, and fails unless that logs ann in.
func finish(r *Replica, begun logins.Session, code string) error {
	session, _, err := r.Logins.FinishLogin(r.T.Context(), logins.Client{}, begun.Step.Ticket, code)
	if err == nil && r.Browser(session).Name != "ann" {
		r.T.Error("the code is taken, but ann is not logged in")
	}
	return err
}

func TestCodeWorksOnceOnEachSide(t *testing.T) {
	a, b, c := withAnn(t)
	early := Got(b.Login("ann", GoodPassword))
	phone := enrollAnn(a)
	Heal(a, b, c)
	begun := Got(b.Login("ann", GoodPassword))
	if begun.Value != "" || b.Browser(logins.Session{Value: begun.Step.Ticket}).User != "" || b.Browser(early).User != "" {
		t.Fatal("the password alone logs ann in")
	}

	Connect(a, b)
	Connect(c)
	for _, code := range []string{phone.nextCode(), phone.recovery[0]} {
		b.Must(finish(b, begun, code))
		WantError(t, finish(b, begun, code), "has been used")
		WantError(t, finish(a, begun, code), "has been used")
		c.Must(finish(c, begun, code))
		WantError(t, finish(c, begun, code), "has been used")
	}
	a.Must(finish(a, begun, phone.recovery[1]))
	Heal(a, b, c)
	WantError(t, finish(c, begun, phone.recovery[1]), "has been used") // by its record, since c has not been asked
	if left := Got(c.Logins.CredentialsOf(Got(c.Accounts.FindUser("ann")))).RecoveryCodes; left != 8 {
		t.Errorf("%d recovery codes are left", left)
	}
}

func TestCodeWorksAtMostOnceInARace(t *testing.T) {
	a, b, c := withAnn(t)
	phone := enrollAnn(a)
	Heal(a, b, c)
	begun, code, results := Got(a.Login("ann", GoodPassword)), phone.nextCode(), make(chan error)
	for _, r := range []*Replica{a, b, c} {
		go func() { results <- finish(r, begun, code) }()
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
	phone := enrollAnn(a)
	begun := Got(a.Login("ann", GoodPassword))
	for i := range logins.FreeAttempts {
		WantError(t, finish(a, begun, fmt.Sprint(i)), "is wrong")
	}
	WantError(t, finish(a, Got(a.Login("ann", GoodPassword)), phone.recovery[0]), "too many wrong codes")
	a.SetClockAhead(logins.CodeAttemptEvery)
	WantError(t, finish(a, begun, phone.recovery[0]), "took too long")
	a.Must(finish(a, Got(a.Login("ann", GoodPassword)), phone.recovery[0]))
}

func TestRequiredFactorComesFirst(t *testing.T) {
	a, _, _ := withAnn(t)
	ctx, before, token := t.Context(), Got(a.Login("ann", GoodPassword)), a.Token("ann")
	a.Configure(api.LoginSettingsRequest{SecondFactor: new(api.FactorAdmins)})
	asEditor := a.Browser(before).Name
	a.Set("ann", api.UserRequest{Role: api.RoleAdmin})
	if asEditor != "ann" || a.Browser(before).User != "" || a.Bearer(token).Name != "ann" {
		t.Fatal("the login should end with the promotion, and the token should stay")
	}
	first, second := Got(a.Login("ann", GoodPassword)), Got(a.Login("ann", GoodPassword))
	phone := finishEnrollment(a, first)
	WantError(t, finish(a, second, Got(totp.GenerateCode(second.Step.Secret, time.Now()))), "account has changed")

	link, _, err := a.Invitations.Invite(ctx, ByOperator, api.InvitationRequest{Name: "ann"})
	a.Must(err)
	redeemed := Got(a.Invitations.Redeem(ctx, link, invitations.SignUp{Password: GoodPassword}))
	if redeemed.Value != "" || redeemed.Step.Secret != "" {
		t.Fatal("a link leads past the second factor")
	}
	session, _, err := a.Logins.FinishLogin(ctx, logins.Client{}, redeemed.Step.Ticket, phone.nextCode())
	a.Must(err)
	a.Must(a.Logins.ResetFactor(ctx, ByOperator, "ann"))
	if a.Browser(session).User != "" || Got(a.Login("ann", GoodPassword)).Step.Secret == "" {
		t.Error("after a reset, ann should be logged out, and set up another factor")
	}
}

func TestChangingTheFactorNeedsBoth(t *testing.T) {
	a, _, _ := withAnn(t)
	ctx, ann, phone := t.Context(), Got(a.Accounts.FindUser("ann")), enrollAnn(a)
	WantError(t, Failure(a.Logins.BeginEnrollment(ctx, ann, logins.Client{}, GoodPassword)), "you have a second factor")
	WantError(t, Failure(a.Logins.RemoveFactor(ctx, ann, logins.Client{}, "", phone.recovery[0])), "password is missing or wrong")
	WantError(t, Failure(a.Logins.RenewRecoveryCodes(ctx, ann, logins.Client{}, GoodPassword, "")), "code is wrong")
	renewed := Got(a.Logins.RenewRecoveryCodes(ctx, ann, logins.Client{}, GoodPassword, phone.recovery[0]))
	WantError(t, Failure(a.Logins.RemoveFactor(ctx, ann, logins.Client{}, GoodPassword, phone.recovery[1])), "code is wrong")
	session := Got(a.Logins.RemoveFactor(ctx, ann, logins.Client{}, GoodPassword, renewed[0]))
	if a.Browser(session).Name != "ann" || a.Browser(phone.session).User != "" {
		t.Error("only the new login should be left")
	}
}

func TestResetWithoutAFactorPointsToThePassword(t *testing.T) {
	a, _, _ := withAnn(t)
	err := a.Logins.ResetFactor(t.Context(), ByOperator, "ann")
	const want = "if the password is lost, make a new link with erwik user invite NAME"
	if got, ok := errors.AsType[*api.Error](err); !ok || got.Next.String() != want {
		t.Errorf("got %#v, want the advice %q", err, want)
	}
}

func TestFactorAfterAPartitionAndABan(t *testing.T) {
	a, b, c := withAnn(t)
	ctx := t.Context()
	enrollAnn(a)
	Heal(a, b, c)
	a.Must(a.Logins.ResetFactor(ctx, ByOperator, "ann"))
	b.Must(b.Logins.ResetFactor(ctx, ByOperator, "ann"))
	phone := enrollAnn(b)
	Heal(a, b, c)
	a.Must(finish(a, Got(a.Login("ann", GoodPassword)), phone.nextCode()))

	c.Must(c.Logins.ResetFactor(ctx, ByOperator, "ann"))
	stolen := enrollAnn(c)
	b.Pull(c, 1000)
	a.Ban(c)
	Heal(a, b)
	WantError(t, finish(a, Got(a.Login("ann", GoodPassword)), stolen.nextCode()), "now banned")
	a.Must(a.Logins.ResetFactor(ctx, ByOperator, "ann"))
	if a.Browser(Got(a.Login("ann", GoodPassword))).Name != "ann" {
		t.Error("after the reset, ann cannot log in")
	}
}

func TestFirstSecondFactorGuardsTheWiki(t *testing.T) {
	a := NewReplica(t, "a")
	a.Add("ann", api.RoleEditor)
	a.Set("ann", api.UserRequest{Password: GoodPassword})
	ann := Got(a.Accounts.FindUser("ann"))
	for _, password := range []string{"wrong", GoodPassword} {
		_, err := a.Logins.BeginEnrollment(t.Context(), ann, logins.Client{}, password)
		if got, want := Got(a.Directory.Current()).Guarded, password == GoodPassword; got != want || (err == nil) != want {
			t.Errorf("%q: got guarded %t and %v, want %t", password, got, err, want)
		}
	}
}
