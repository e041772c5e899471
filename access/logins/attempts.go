package logins

import (
	"fmt"
	"net/http"
	"strings"
	"time"

	"github.com/erwik/erwik/access/directory"
	"github.com/erwik/erwik/access/journal"
	"github.com/erwik/erwik/access/ticket"
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/i18n"
	"github.com/erwik/erwik/internal/secret/guess"
)

// Wrong passwords count against the address and the name. A browser in which the user has logged in before shows a
// [DeviceCookie], and has a count of its own instead, so strangers cannot lock it out.

// DeviceCookie is the name of the cookie that marks such a browser. It logs nobody in.
const DeviceCookie = "erwik_device"

// Client is where a login comes from.
type Client struct {
	Address string // IP
	Agent   string // the header User-Agent
	Device  string // the value of the [DeviceCookie]
}

// attempts limits failed logins.
type attempts struct {
	byClient, byName *guess.Limiter
	byBrowser        *guess.Limiter // by device, or by the user who is logged in
	codes            *guess.Limiter // by user; only who has the password gets that far
}

func newAttempts() *attempts {
	return &attempts{
		byClient:  guess.New(freeAttempts, attemptEvery, directory.MaxUsers),
		byName:    guess.New(5*freeAttempts, attemptEvery, 2*directory.MaxUsers),
		byBrowser: guess.New(freeAttempts, browserAttemptEvery, 2*directory.MaxUsers),
		codes:     guess.New(freeAttempts, codeAttemptEvery, directory.MaxUsers),
	}
}

// The refusals name what is locked.
var (
	errAddressLocked = locked("wait a minute", "too many failed logins from this address")
	errNameLocked    = locked("wait a minute, or use a browser in which you have logged in before", "too many failed logins under this name")
	errBrowserLocked = locked("wait a minute", "too many wrong passwords in this browser")
	errCodesLocked   = locked("wait ten minutes", "too many wrong codes")
)

func locked(wait, what string) error {
	return api.Refuse(http.StatusTooManyRequests, "wait", wait, "%s", i18n.Phrase(what))
}

// begin counts the attempt of an unknown browser. Call refund if it succeeds.
func (a *attempts) begin(now time.Time, address, name string) (refund func(), err error) {
	refundClient, err := a.byClient.Begin(now, guess.Client(address)) // first, so that one client cannot evict names
	if err != nil {
		return nil, errAddressLocked
	}
	name, _, _ = strings.Cut(directory.FoldName(name), "~")
	refundName, err := a.byName.Begin(now, fmt.Sprintf("%.*s", directory.MaxName, name))
	if err != nil {
		refundClient()
		return nil, errNameLocked
	}
	return func() {
		refundClient()
		refundName()
	}, nil
}

// beginKnown counts the attempt of a browser that has shown whose it is.
func (a *attempts) beginKnown(now time.Time, browser string) (refund func(), err error) {
	refund, err = a.byBrowser.Begin(now, browser)
	if err != nil {
		return nil, errBrowserLocked
	}
	return refund, nil
}

// beginLogin counts an attempt under a name, which leads to a user or to "".
func (svc *Service) beginLogin(s *directory.State, client Client, name, user string) (refund func(), err error) {
	now := svc.cfg.Clock()
	device, signed := ticket.Parse(ticket.ForDevice, client.Device)
	if signed && device.User == user && ticket.Valid(s, device, now) {
		return svc.attempts.beginKnown(now, device.Session)
	}
	return svc.attempts.begin(now, client.Address, name)
}

// noteFailure logs why a login has failed. user is "" for an unknown name, which may be a mistyped password.
func (svc *Service) noteFailure(s *directory.State, client Client, user string, why i18n.Message) {
	name := s.UserName(user)
	svc.cfg.Logger.Warn("failed login", "user", name, "client", client.Address, "why", why.String())
	action := i18n.Format("failed to log in: %s", why)
	svc.cfg.Journals.Own.Add(journal.Entry{
		Kind: journal.Failure, Time: svc.cfg.Clock().UTC(), User: user, Name: name, Client: client.Address,
		Text: action.String(), Action: action.Stored(),
	})
}

// reasonOf returns the text of a refusal, which a provider may have made long.
func reasonOf(refusal error) i18n.Message {
	if cut := fmt.Sprintf("%.500s", refusal); cut != refusal.Error() {
		return i18n.Format("%s", cut)
	}
	return i18n.Format("%s", refusal)
}

// noteLock logs a lock at most once a minute, because refusals cost a stranger nothing.
func (svc *Service) noteLock(s *directory.State, client Client, user string, lock error) {
	key, now := user+" "+lock.Error(), svc.cfg.Clock()
	last, found := svc.noted.Get(key)
	if found && now.Sub(last) < noteEvery {
		return
	}
	svc.noted.Put(key, now, 1)
	svc.noteFailure(s, client, user, i18n.Format("locked after %s", lock))
}
