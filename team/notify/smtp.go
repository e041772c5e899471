package notify

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"net"
	"net/netip"
	"net/textproto"
	"net/url"
	"strconv"
	"time"

	"github.com/wneessen/go-mail"
	"github.com/wneessen/go-mail/smtp"
	"golang.org/x/net/idna"

	"github.com/erwik/erwik/internal/lib/task"
)

// This file holds one conversation with a mail server. The client of go-mail cannot serve here: it has one timeout
// for all steps, one login method, and no moment between acceptance and QUIT.

const (
	confirmTimeout = 10 * time.Minute // for the response to a whole mail; see RFC 5321, 4.5.3.2.6
	confirmGrace   = 5 * time.Second  // for that response when the node stops
	quitTimeout    = time.Second
	maxFromServer  = 1 << 20 // bytes in one connection
)

// Mail configures e-mail. It is off without a Server.
type Mail struct {
	Server   string // smtp://[USER@]HOST[:587] with STARTTLS, or smtps://[USER@]HOST[:465]
	Password string
	From     string
}

// Check returns an error for invalid settings. It connects to nothing.
func (m Mail) Check() error {
	if m.Server == "" {
		return nil
	}
	if err := mail.NewMsg().From(m.From); err != nil {
		return fmt.Errorf("--mail-from %q: want an address such as wiki@example.org", m.From)
	}
	_, err := m.parse()
	return err
}

// server says how to reach a mail server.
type server struct {
	host, port     string
	user, password string
	startsWithTLS  bool
	isLocal        bool   // then TLS is optional
	helloName      string // of this node
	dial           func(ctx context.Context, network, address string) (net.Conn, error)
}

func (m Mail) parse() (server, error) {
	u, err := url.Parse(m.Server)
	if err != nil || u.Hostname() == "" || u.Scheme != "smtp" && u.Scheme != "smtps" {
		return server{}, errors.New("--smtp: want smtp://USER@HOST:587 or smtps://USER@HOST:465")
	}
	if _, found := u.User.Password(); found {
		return server{}, errors.New("--smtp: put the password into --smtp-password-file")
	}
	s := server{host: u.Hostname(), port: u.Port(), user: u.User.Username(), password: m.Password}
	s.startsWithTLS = u.Scheme == "smtps"
	s.isLocal = !s.startsWithTLS && (s.host == "localhost" || net.ParseIP(s.host).IsLoopback())
	s.dial = (&net.Dialer{Timeout: sendTimeout}).DialContext
	if s.port == "" {
		s.port = map[string]string{"smtp": "587", "smtps": "465"}[u.Scheme]
	}
	port, err := strconv.ParseUint(s.port, 10, 16)
	if err != nil || port == 0 {
		return server{}, errors.New("--smtp: want a port from 1 to 65535")
	}
	return s, nil
}

// helloName returns the host of the wiki's URL as EHLO and Message-ID want it; see RFC 5321, 4.1.3.
func helloName(wikiURL string) string {
	u, err := url.Parse(wikiURL)
	if err != nil || u.Hostname() == "" {
		return "localhost"
	}
	ip, err := netip.ParseAddr(u.Hostname())
	if err == nil && ip.Is4() {
		return "[" + ip.String() + "]"
	}
	if err == nil {
		return "[IPv6:" + ip.WithZone("").String() + "]"
	}
	name, err := idna.Lookup.ToASCII(u.Hostname())
	if err != nil {
		return u.Hostname()
	}
	return name
}

// session is a connection that has passed EHLO and TLS. It ends with its context. The caller must close it.
type session struct {
	*smtp.Client
	conn    net.Conn
	unwatch func() bool // detaches it from the context
}

// limitedConn keeps an endless response from filling the memory.
type limitedConn struct {
	net.Conn
	limited io.Reader
}

func (c limitedConn) Read(p []byte) (int, error) { return c.limited.Read(p) }

func (s server) connect(ctx context.Context) (*session, error) {
	conn, err := s.dial(ctx, "tcp", net.JoinHostPort(s.host, s.port))
	if err != nil {
		return nil, err
	}
	c := &session{conn: conn}
	c.unwatch = context.AfterFunc(ctx, func() { conn.Close() })
	if err := c.greet(s); err != nil {
		c.unwatch()
		conn.Close()
		return nil, err
	}
	return c, nil
}

// allow sets the time for the next step. It fails only on a closed connection, which that step reports.
func (c *session) allow(d time.Duration) { _ = c.conn.SetDeadline(time.Now().Add(d)) }

func (c *session) greet(s server) (err error) {
	// A local server may insist on STARTTLS, but its certificate rarely names loopback. Plain text is
	// acceptable there, so an unverified certificate is too.
	config := &tls.Config{ServerName: s.host, InsecureSkipVerify: s.isLocal}
	var conn net.Conn = limitedConn{c.conn, io.LimitReader(c.conn, maxFromServer)}
	if s.startsWithTLS {
		conn = tls.Client(conn, config)
	}
	c.allow(stepTimeout)
	c.Client, err = smtp.NewClient(conn, s.host)
	if err != nil {
		return fmt.Errorf("greeting: %w", err)
	}
	c.allow(stepTimeout)
	if err := c.Hello(s.helloName); err != nil {
		return err
	}
	offered, _ := c.Extension("STARTTLS")
	if s.startsWithTLS || s.isLocal && !offered {
		return nil
	}
	if !offered {
		return errors.New("the mail server offers no STARTTLS")
	}
	c.allow(stepTimeout)
	if err := c.StartTLS(config); err != nil {
		return fmt.Errorf("STARTTLS: %w", err)
	}
	return nil
}

// close says goodbye. Whatever the server makes of that changes nothing.
func (c *session) close() {
	c.allow(quitTimeout)
	_ = c.Quit()
	c.unwatch()
	c.conn.Close()
}

// transmit sends the text of a mail, and returns the response by which the server accepts it.
func (c *session) transmit(ctx context.Context, message *mail.Msg) (string, error) {
	c.allow(stepTimeout)
	body, err := c.Data()
	if err != nil {
		return "", err
	}
	if _, err := message.WriteTo(body); err != nil {
		c.conn.Close() // or QUIT would end the text, and send a part
		return "", err
	}
	// From here on the server may deliver the mail, so that hanging up risks a second copy.
	c.unwatch()
	watcher := task.NewGroup(context.Background())
	defer watcher.Close()
	watcher.Go(func(confirmed context.Context) {
		task.Wait(confirmed, 0, ctx.Done())
		if task.Sleep(confirmed, confirmGrace) {
			c.conn.Close()
		}
	})
	c.allow(confirmTimeout)
	if err := body.Close(); err != nil {
		return "", err
	}
	if closer, ok := body.(*smtp.DataCloser); ok {
		return closer.ServerResponse(), nil
	}
	return "", nil
}

// replyOf returns the server's response in an error. Without one, the status is 0.
func replyOf(err error) (status int, text string) {
	if reply, ok := errors.AsType[*textproto.Error](err); ok {
		return reply.Code, reply.Msg
	}
	return 0, err.Error()
}
