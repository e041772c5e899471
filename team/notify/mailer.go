package notify

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"
	"unicode"

	"github.com/wneessen/go-mail"
	"github.com/wneessen/go-mail/smtp"
)

const (
	// maxWrongLogins is how many methods may call the password wrong in one attempt. More could lock the account.
	maxWrongLogins = 2
	// pauseTime is how long no mail is tried after the server has refused the login or the sender.
	pauseTime = time.Hour
)

// Statuses of SMTP.
const (
	statusOK            = 250
	statusLoginRequired = 530
	statusWrongPassword = 535
	statusNoRoom        = 552 // temporary after RCPT; see RFC 5321, 4.5.3.1.10
)

// mailer hands mails to the server, and decides what its refusals mean. It is safe for concurrent use.
type mailer struct {
	server server
	// turn lets one connection log in at a time, so that the others learn of a wrong password. It guards method.
	turn   chan struct{}
	method string // that has worked last

	mu    sync.Mutex
	pause pause
}

// pause is a refusal that any mail would get. It lasts until the server takes a recipient.
type pause struct {
	cause attempt
	retry time.Time // zero if there is no pause
}

// letter is a mail with what its sender must do on the way.
type letter struct {
	*mail.Msg
	isTest bool          // it ignores a pause
	offer  func()        // precedes the text
	settle func(attempt) // gets the result, before anything else can fail
}

func (m *mailer) paused() pause {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.pause
}

func (m *mailer) setPause(p pause) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.pause = p
}

// send calls l.settle once, and reports whether the server has taken the mail.
func (m *mailer) send(ctx context.Context, l letter, now time.Time) bool {
	c, failure := m.begin(ctx, l, now)
	if c == nil {
		l.settle(failure)
		return false
	}
	defer c.close()
	l.offer()
	response, err := c.transmit(ctx, l.Msg)
	if err != nil {
		l.settle(keepUnless(blamesText, judge("the text", err)))
		return false
	}
	l.settle(attempt{verdict: accepted, status: statusOK, text: response})
	return true
}

// begin returns a session that is ready for the text, or else why there is none.
func (m *mailer) begin(ctx context.Context, l letter, now time.Time) (*session, attempt) {
	from, fromErr := l.GetSender(false)
	to, toErr := l.GetRecipients()
	if err := errors.Join(fromErr, toErr); err != nil {
		return nil, failed(err)
	}
	c, failure := m.open(ctx, l, from, to[0], now)
	if c == nil {
		return nil, failure
	}
	c.allow(stepTimeout)
	err := c.Rcpt(to[0])
	if err == nil {
		m.setPause(pause{})
		return c, attempt{}
	}
	c.close()
	failure = judge("the recipient", err)
	if failure.status == statusLoginRequired {
		return nil, m.pauseFor(failure, now)
	}
	m.setPause(pause{})
	if failure.status == statusNoRoom {
		failure.verdict = postponed
	}
	return nil, keepUnless(blamesRecipient, failure)
}

// open does the steps that are the same for all mails: it connects, logs in, and names the sender.
func (m *mailer) open(ctx context.Context, l letter, from, to string, now time.Time) (*session, attempt) {
	select {
	case m.turn <- struct{}{}:
		defer func() { <-m.turn }()
	case <-ctx.Done():
		return nil, failed(ctx.Err())
	}
	p := m.paused()
	if !l.isTest && now.Before(p.retry) {
		return nil, p.cause
	}
	c, failure := m.login(ctx)
	if c != nil {
		c.SkipSMTPUTF8(!strings.ContainsFunc(from+to, func(r rune) bool { return r > unicode.MaxASCII }))
		c.allow(stepTimeout)
		err := c.Mail(from)
		if err == nil {
			return c, attempt{}
		}
		c.close()
		failure = judge("the sender", err)
	}
	if failure.verdict == refused {
		return nil, m.pauseFor(failure, now)
	}
	return nil, failure
}

// pauseFor pauses all mail. The mail that met the refusal waits like the others.
func (m *mailer) pauseFor(cause attempt, now time.Time) attempt {
	cause.verdict = postponed
	m.setPause(pause{cause: cause, retry: now.Add(pauseTime)})
	return cause
}

// login tries the methods that the server offers. Each needs a new connection, because a failure ends it.
func (m *mailer) login(ctx context.Context) (*session, attempt) {
	var tried []string
	var failure attempt
	for wrong := 0; wrong < maxWrongLogins; {
		c, err := m.server.connect(ctx)
		if err != nil && wrong > 0 {
			break
		}
		if err != nil {
			failure = failed(err)
			failure.status, _ = replyOf(err)
			return nil, failure
		}
		if m.server.user == "" {
			return c, attempt{}
		}
		methods := m.methods(c, tried)
		if len(methods) == 0 {
			c.close()
			return nil, failed(errors.New("the mail server offers no login method that erwik knows"))
		}
		c.allow(stepTimeout)
		err = c.Auth(m.server.auth(methods[0]))
		if err == nil {
			m.method = methods[0]
			return c, attempt{}
		}
		c.close()
		tried = append(tried, methods[0])
		// A wrong password tells most, and then a failure that may pass.
		result := judge("the login", err)
		if result.status == statusWrongPassword {
			wrong++
			failure = result
		} else if len(tried) == 1 || wrong == 0 && result.verdict == postponed {
			failure = result
		}
		if len(methods) == 1 {
			break
		}
	}
	return nil, failure
}

// methods returns those that are left to try, the best first. The connection is encrypted or local, so the
// plain ones are safe. They come first because servers offer the others even if they cannot check them.
func (m *mailer) methods(c *session, tried []string) (methods []string) {
	_, list := c.Extension("AUTH")
	offered := strings.Fields(strings.ToUpper(list))
	for _, method := range []string{m.method, "PLAIN", "LOGIN", "SCRAM-SHA-256", "SCRAM-SHA-1", "CRAM-MD5", "NTLM"} {
		if slices.Contains(offered, method) && !slices.Contains(tried, method) && !slices.Contains(methods, method) {
			methods = append(methods, method)
		}
	}
	return methods
}

func (s server) auth(method string) smtp.Auth {
	switch method {
	case "PLAIN":
		return smtp.PlainAuth("", s.user, s.password, s.host, s.isLocal)
	case "LOGIN":
		return smtp.LoginAuth(s.user, s.password, s.host, s.isLocal)
	case "SCRAM-SHA-256":
		return smtp.ScramSHA256Auth(s.user, s.password)
	case "SCRAM-SHA-1":
		return smtp.ScramSHA1Auth(s.user, s.password)
	case "CRAM-MD5":
		return smtp.CRAMMD5Auth(s.user, s.password)
	default:
		return smtp.NTLMAuth(s.user, s.password, "")
	}
}

// judge tells a permanent failure of a step from a temporary one.
func judge(step string, err error) attempt {
	status, text := replyOf(err)
	result := attempt{verdict: postponed, status: status, text: fmt.Sprintf("%s (in response to %s)", text, step)}
	if status == 0 {
		result.text = fmt.Sprintf("no response to %s: %s", step, text)
	}
	if status >= 500 {
		result.verdict = refused
	}
	return result
}
