package logins

import "time"

const FreeAttempts, AttemptEvery, CodeAttemptEvery = freeAttempts, attemptEvery, codeAttemptEvery

var ErrNameLocked = errNameLocked

func NewAttempts() *attempts { return newAttempts() }

func (svc *Service) Attempts() *attempts { return svc.attempts }

func (a *attempts) Begin(now time.Time, address, name string) (refund func(), err error) {
	return a.begin(now, address, name)
}

func (s Session) ID() string { return s.ticket.Session }
