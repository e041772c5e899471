package node

import (
	"bytes"
	"cmp"
	"crypto/hmac"
	"crypto/sha256"
	"encoding/base64"
	"fmt"
	"io"
	"mime"
	"mime/quotedprintable"
	"net"
	"net/http"
	"net/http/httptest"
	"net/mail"
	"regexp"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/emersion/go-smtp"

	"github.com/erwik/erwik/cluster"
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/timing"
	"github.com/erwik/erwik/team/notify"
)

// mailbox is an SMTP session that refuses mail until it is open.
type mailbox struct {
	open     atomic.Bool
	received chan *mail.Message
}

func (*mailbox) Reset()                               {}
func (*mailbox) Logout() error                        { return nil }
func (*mailbox) Rcpt(string, *smtp.RcptOptions) error { return nil }

func (m *mailbox) Mail(string, *smtp.MailOptions) error {
	if !m.open.Load() {
		return &smtp.SMTPError{Code: 451, Message: "come back later"}
	}
	return nil
}

func (m *mailbox) Data(r io.Reader) error {
	raw, readErr := io.ReadAll(r)
	message, err := mail.ReadMessage(bytes.NewReader(raw))
	m.received <- message
	return cmp.Or(readErr, err)
}

func receive[T any](t *testing.T, from <-chan T) (value T) {
	t.Helper()
	select {
	case value = <-from:
	case <-time.After(timing.Patience):
		t.Fatal("nothing has arrived")
	}
	return value
}

func serveMail(t *testing.T, server *smtp.Server) notify.Mail {
	t.Helper()
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	var serving sync.WaitGroup
	serving.Go(func() { _ = server.Serve(listener) })
	t.Cleanup(func() { server.Close(); serving.Wait() })
	return notify.Mail{Server: "smtp://" + listener.Addr().String(), From: "wiki@example.org"}
}

func (c *contract) notifications() {
	receiver := httptest.NewServer(http.NotFoundHandler())
	defer receiver.Close()
	added := c.do(200, "POST", "webhooks", `{"url": "`+receiver.URL+`", "folder": "Unused", "format": "slack"}`)
	hook := "webhooks/" + decoded[api.Webhook](c.T, string(added)).ID
	c.do(200, "POST", hook+"/test", "")
	c.do(200, "GET", hook+"/refused", "")
	c.do(200, "POST", hook+"/resend", "")
	c.do(409, "POST", "mail/test", `{"to": "ann@example.org"}`)

	server := smtp.NewServer(smtp.BackendFunc(func(*smtp.Conn) (smtp.Session, error) { return &mailbox{}, nil }))
	withMail := *c
	withMail.node = start(c.T, Config{URLs: []string{"https://wiki.example"}, Mail: serveMail(c.T, server)})
	withMail.do(200, "POST", "mail/test", `{"to": "ann@example.org"}`)
}

func TestMailToLocalServerThatNeedsTLS(t *testing.T) {
	t.Parallel()
	box := &mailbox{received: make(chan *mail.Message, 10)}
	server := smtp.NewServer(smtp.BackendFunc(func(c *smtp.Conn) (smtp.Session, error) {
		_, encrypted := c.TLSConnectionState()
		box.open.Store(encrypted)
		return box, nil
	}))
	selfSigned := httptest.NewTLSServer(nil)
	selfSigned.Close()
	server.TLSConfig = selfSigned.TLS
	operator := startAsOperator(t, Config{URLs: []string{"https://wiki.example"}, Mail: serveMail(t, server)})
	operator.addUser("ann", api.RoleReader)
	operator.want(200, "PATCH", "users/ann", `{"email": "ann@example.org"}`)
	operator.comment("Home", "@ann", "")
	if to := receive(t, box.received).Header.Get("To"); to != "<ann@example.org>" {
		t.Errorf("the mail went to %s", to)
	}
}

// TestMail: while the server refuses, the user loses a right and the node restarts.
func TestMail(t *testing.T) {
	t.Parallel()
	box := &mailbox{received: make(chan *mail.Message, 10)}
	server := smtp.NewServer(smtp.BackendFunc(func(*smtp.Conn) (smtp.Session, error) { return box, nil }))
	operator := startAsOperator(t, Config{URLs: []string{"https://wiki.example"}, Mail: serveMail(t, server)})
	operator.addUser("ann", api.RoleReader).want(204, "PUT", "watches?page=/", "")
	operator.want(200, "PATCH", "users/ann", `{"email": "ann@example.org"}`)
	operator.want(200, "POST", "comments/Home", `{"author": "Zoë =?utf-8?q?=0ABcc:?=", "text": "a\r\n.\r\nBcc: x@example.org"}`)
	operator.create("Vault", "a")
	operator.create("Open", "a")
	awaitDiagnosis(t, operator.node, "3 wait for the user ann", true)
	operator.restrict("Vault", "admins", "admins")
	if err := operator.node.Close(); err != nil {
		t.Fatal(err)
	}
	box.open.Store(true)
	start(t, operator.node.cfg)

	message := receive(t, box.received)
	subject, _ := new(mime.WordDecoder).DecodeHeader(message.Header.Get("Subject"))
	body, _ := io.ReadAll(quotedprintable.NewReader(message.Body))
	if subject != "[erwik] Zoë = ?utf-8?q?=0ABcc:?= commented on Home, and 1 more" || message.Header.Get("To") != "<ann@example.org>" || message.Header["Bcc"] != nil {
		t.Errorf("%s\n%v", subject, message.Header)
	}
	if !regexp.MustCompile(`(?s)> Bcc: x@.*typed changed Open\s+https://wiki.example/Open\?diff`).Match(body) || bytes.Contains(body, []byte("Vault")) {
		t.Errorf("%s", body)
	}
}

// TestWebhook: each edit is sent once, signed, by the node that took it, also after a failure.
func TestWebhook(t *testing.T) {
	t.Parallel()
	type call struct {
		http.Header
		body string
	}
	calls, failed := make(chan call, 10), atomic.Bool{}
	receiver := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if body, _ := io.ReadAll(r.Body); failed.Swap(true) {
			calls <- call{r.Header, string(body)}
		} else {
			http.Redirect(w, r, "/elsewhere", http.StatusFound)
		}
	}))
	t.Cleanup(receiver.Close)
	secret, request := cluster.NewSecret(), fmt.Sprintf(`{"url": %q, "folder": "Boats"}`, receiver.URL)
	e1 := startAsOperator(t, Config{Secret: secret})
	e2 := startAsOperator(t, Config{Name: "e2", Secret: secret, Join: []string{e1.node.Addr().String()}})
	e1.addUser("bob", api.RoleEditor).want(403, "POST", "webhooks", request)
	e1.want(400, "POST", "webhooks", `{"url": "ftp://127.0.0.1"}`)
	hook := decoded[api.Webhook](t, e1.addUser("ann", api.RoleAdmin).want(200, "POST", "webhooks", request))
	key, _ := base64.StdEncoding.DecodeString(strings.TrimPrefix(hook.Secret, "whsec_"))
	e2.await("webhooks", hook.ID)
	expect := func(id, text string) {
		t.Helper()
		got, mac := receive(t, calls), hmac.New(sha256.New, key)
		fmt.Fprint(mac, id, ".", got.Get("Webhook-Timestamp"), ".", got.body)
		if decoded[api.Activity](t, got.body).Text != text || got.Get("Webhook-Signature") != "v1,"+base64.StdEncoding.EncodeToString(mac.Sum(nil)) {
			t.Fatalf("want %s, got %v", id, got)
		}
	}
	e2.create("Other", "a")
	expect(e2.create("Boats/Gull", "a"), "")
	expect(e1.create("Boats/Tern", "a"), "")
	expect(e1.comment("Boats/Tern", `"}, </script>`, ""), `"}, </script>`)
	e1.want(204, "DELETE", "users/ann", "")
	e1.create("Boats/Late", "a")
	awaitDiagnosis(t, e1.node, "no longer an admin", true)
	if len(calls) > 0 {
		t.Errorf("one more call: %v", <-calls)
	}
}

func TestAuditLogHasWebhooks(t *testing.T) {
	t.Parallel()
	root := startAsOperator(t, Config{}).addUser("root", api.RoleAdmin)
	for _, format := range []string{api.FormatJSON, api.FormatSlack} {
		request := `{"url": "http://127.0.0.1:1/secret", "folder": "HR", "format": "` + format + `"}`
		id := decoded[api.Webhook](t, root.want(200, "POST", "webhooks", request)).ID
		root.want(204, "DELETE", "webhooks/"+id, "")
		entry := " the webhook " + id + " for HR to 127.0.0.1:1"
		root.want(200, "GET", "access/audit", "", "added"+entry, "removed"+entry)
	}
	root.lacks("access/audit", "secret")
}
