package notify

import (
	"errors"
	"fmt"
	"net"
	"net/textproto"
	"strings"
	"testing"
	"time"

	"github.com/erwik/erwik/internal/route"
)

// mailWorld returns a world whose mails arrive in a channel, by way of a server on loopback.
func mailWorld(t *testing.T) (*world, chan string) {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { listener.Close() })
	mails := make(chan string, 10)
	go func() {
		for {
			conn, err := listener.Accept()
			if err != nil {
				return
			}
			speakSMTP(textproto.NewConn(conn), mails)
		}
	}()
	return newWorld(t, Mail{Server: "smtp://" + listener.Addr().String(), From: "wiki@club.example"}), mails
}

func speakSMTP(conn *textproto.Conn, mails chan<- string) {
	defer conn.Close()
	conn.PrintfLine("220 ready")
	for {
		command, err := conn.ReadLine()
		if err != nil || command == "QUIT" {
			conn.PrintfLine("221 bye")
			return
		}
		if command == "DATA" {
			conn.PrintfLine("354 go on")
			text, _ := conn.ReadDotBytes()
			mails <- string(text)
		}
		conn.PrintfLine("250 ok")
	}
}

// turn does the work of one step of Run.
func (w *world) turn(now time.Time) {
	w.t.Helper()
	collectErr := w.sender.collect(w.t.Context())
	deliverErr := w.sender.deliver(w.t.Context(), now)
	if err := errors.Join(collectErr, deliverErr); err != nil {
		w.t.Fatal(err)
	}
}

func wantMail(t *testing.T, mails chan string, parts ...string) (text string) {
	t.Helper()
	if len(mails) != 1 {
		t.Fatalf("%d mails", len(mails))
	}
	text = <-mails
	for _, part := range parts {
		if !strings.Contains(text, part) {
			t.Errorf("no %q in %s", part, text)
		}
	}
	return text
}

func TestBurstOfEditsIsOneMail(t *testing.T) {
	w, mails := mailWorld(t)
	now := time.Now()
	w.edit("A")
	w.turn(now)
	wantMail(t, mails, "To: <ann@club.example>", "Subject: [Club] bob changed A\n", "https://club.example/A?diff")
	w.edit("B")
	w.turn(now.Add(mailPause - time.Second))
	w.edit("C")
	w.turn(now.Add(mailPause))
	wantMail(t, mails, "Subject: [Club] bob changed B, and 1 more\n", "bob changed C")
}

func TestRightsAreCheckedWhenAMailIsSent(t *testing.T) {
	w, mails := mailWorld(t)
	w.edit("HR/Pay", "Moved", "Open")
	w.ann.Refusal = &route.Error{Status: 503, Detail: "the rules cannot be read"}
	w.turn(time.Now())
	w.wantFinding("3 wait for the user ann: the rules cannot be read")
	w.ann.Refusal, w.ann.Reads = nil, route.NewScope(map[string]bool{"HR": false})
	w.renamed = map[string]string{"Moved": "HR/Moved"}
	w.turn(time.Now().Add(time.Second))
	text := wantMail(t, mails, "Subject: [Club] bob changed Open\n")
	if strings.Contains(text, "Pay") || strings.Contains(text, "Moved") {
		t.Error(text)
	}
	w.edit("HR/Pay")
	w.turn(time.Now().Add(time.Hour))
	if len(mails) > 0 || len(w.sender.outbox.all()) > 0 {
		t.Error("a hidden page was sent, or still waits")
	}
}

func TestMailWaitsForItsServer(t *testing.T) {
	w, _ := mailWorld(t)
	rude, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer rude.Close()
	go func() {
		if conn, err := rude.Accept(); err == nil {
			conn.Close()
		}
	}()
	w.sender.Mail.Server = "smtp://" + rude.Addr().String()
	w.edit("A")
	w.turn(time.Now())
	w.wantFinding("1 wait for the user ann")
}

func TestMailSettings(t *testing.T) {
	const from = "wiki@club.example"
	for m, want := range map[Mail]string{
		{}: "<nil>",
		{Server: "smtp://ann@mail.example", From: from}:         "<nil>",
		{Server: "smtps://mail.example:465", From: from}:        "<nil>",
		{Server: "smtp://mail.example", From: "wiki"}:           "--mail-from",
		{Server: "mail.example:25", From: from}:                 "--smtp: want",
		{Server: "smtp://ann:hunter2@mail.example", From: from}: "--smtp-password-file",
		{Server: "smtp://mail.example:70000", From: from}:       "port",
	} {
		if got := fmt.Sprint(m.Check()); !strings.Contains(got, want) || strings.Contains(got, "hunter2") {
			t.Errorf("%+v: %s", m, got)
		}
	}
}
