package notify

import (
	"fmt"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/internal/lib/i18n"
	"github.com/erwik/erwik/internal/route/routetest"
)

func wantParts(t *testing.T, text string, parts ...string) {
	t.Helper()
	for _, part := range parts {
		if !strings.Contains(text, part) {
			t.Errorf("no %q in %s", part, text)
		}
	}
}

func idOf(mail string) string { return regexp.MustCompile(`(?m)^Message-ID:\s+<.*>`).FindString(mail) }

func (w *world) testMail(address string) api.Delivery {
	w.t.Helper()
	return routetest.Decode[api.Delivery](w.t, w.api.Do("POST", "mail/test", fmt.Sprintf(`{"to":%q}`, address)))
}

func TestBurstOfEditsIsOneMail(t *testing.T) {
	inMailWorld(t, func(t *testing.T, w *world, o *office) {
		w.edit("A")
		pass(pollEvery)
		wantParts(t, o.want(1)[0], "To: <ann@club.example>", "Subject: [Club] bob changed A\n", "https://club.example/A?diff")
		w.edit("B")
		pass(mailPause - time.Second)
		w.edit("C")
		pass(time.Second)
		mails := o.want(2)
		wantParts(t, mails[1], "Subject: [Club] bob changed B, and 1 more\n", "bob changed C")
		if !strings.HasSuffix(idOf(mails[0]), "@club.example>") || idOf(mails[0]) == idOf(mails[1]) {
			t.Error(idOf(mails[0]), idOf(mails[1]))
		}
		o.wantCommands("EHLO club.example", 2)
		o.wantCommands("MAIL FROM:<wiki@club.example>", 2)
	})
}

func TestRightsAreCheckedWhenAMailIsSent(t *testing.T) {
	inMailWorld(t, func(t *testing.T, w *world, o *office) {
		w.locked(func() { w.ann.Refusal = &api.Error{Status: 503, Detail: i18n.Phrase("the rules cannot be read")} })
		w.edit("HR/Pay", "Moved", "Open")
		pass(pollEvery)
		w.wantFinding("3 wait for the user ann: the rules cannot be read")
		w.locked(func() {
			w.ann.Refusal, w.ann.Reads = nil, authz.NewScope(map[string]bool{"HR": false})
			w.renamed = map[string]string{"Moved": "HR/Moved"}
		})
		pass(time.Second)
		text := o.want(1)[0]
		wantParts(t, text, "Subject: [Club] bob changed Open\n")
		if strings.Contains(text, "Pay") || strings.Contains(text, "Moved") {
			t.Error(text)
		}
		w.edit("HR/Pay")
		pass(2 * mailPause)
		o.want(1)
		if !w.sender.outbox.isIdle() {
			t.Error("a hidden page still waits")
		}
	})
}

func TestAcceptedMailIsNotSentAgain(t *testing.T) {
	for name, script := range map[string]map[string]string{
		"it hangs up at QUIT": {"QUIT": hangUp},
		"it refuses the rest": {"QUIT": "421 no", "RSET": "421 no", "NOOP": "421 no"},
		"it confirms late":    {".": "after 9m"},
	} {
		t.Run(name, func(t *testing.T) {
			inMailWorld(t, func(t *testing.T, w *world, o *office) {
				o.play(script)
				w.edit("A")
				pass(15 * time.Minute)
				o.want(1)
				w.wantFinding("[]")
			})
		})
	}
}

func TestAcceptanceIsOnDiskBeforeQuit(t *testing.T) {
	inMailWorld(t, func(t *testing.T, w *world, o *office) {
		o.play(map[string]string{"QUIT": "after 1m"})
		w.edit("A")
		pass(pollEvery)
		o.wantCommands("QUIT", 1)
		afterCrash, err := openOutbox(w.store)
		if err != nil || !afterCrash.isIdle() {
			t.Error(err, afterCrash.all())
		}
	})
}

func TestStopWaitsForTheConfirmation(t *testing.T) {
	for delay, copies := range map[string]int{"after 4s": 1, "after 6s": 2} {
		inMailWorld(t, func(t *testing.T, w *world, o *office) {
			o.play(map[string]string{".": delay})
			w.edit("A")
			pass(pollEvery)
			o.restart()
			pass(time.Minute)
			o.want(copies)
		})
	}
}

func TestMailInDoubtKeepsItsIDAndItsItems(t *testing.T) {
	inMailWorld(t, func(t *testing.T, w *world, o *office) {
		o.play(map[string]string{".": hangUp})
		w.edit("A")
		pass(pollEvery)
		w.sender.Add(change("B"))
		o.play(nil)
		o.restart()
		pass(mailPause)
		mails := o.want(3)
		if idOf(mails[0]) != idOf(mails[1]) || idOf(mails[1]) == idOf(mails[2]) || strings.Contains(mails[1], "changed B") {
			t.Error(mails)
		}
		wantParts(t, mails[2], "Subject: [Club] bob changed B\n")
	})
}

func TestPermanentAndTemporaryFailuresDiffer(t *testing.T) {
	const waits, dropped, paused = "1 wait for the user ann: ", "refused, and is dropped: ", "all mail is paused: "
	const kept = "mail to the user ann is refused, and kept: "
	for _, c := range []struct {
		step, reply, finding string
		connections          int // in the first 4 s
	}{
		{"greeting", hangUp, waits + "greeting: EOF", 3},
		{"greeting", "554 not now", kept + "status 554: greeting", 3},
		{"AUTH", "454 try later", waits + "status 454: try later", 9},
		{"AUTH", "534 use an app password", paused + "status 534: use an app password", 3},
		{"AUTH", "535 wrong", paused + "status 535: wrong (in response to the login)", 2},
		{"MAIL", "451 later", waits + "status 451", 3},
		{"MAIL", "553 not yours", paused + "status 553: not yours (in response to the sender)", 1},
		{"RCPT", "450 greylisted", waits + "status 450", 3},
		{"RCPT", "552 full", waits + "status 552", 3},
		{"RCPT", "554 5.7.1 Relay access denied", kept + "status 554", 1},
		{"RCPT", "530 log in first", paused + "status 530", 1},
		{"RCPT", "550 \x1b[2Jno such user", dropped + "status 550: [2Jno such user", 1},
		{".", "451 later", waits + "status 451", 3},
		{"RCPT", "550 5.1.1 try another", dropped + "status 550", 1},
		{"RCPT", "553 5.7.1 Sender address rejected", kept + "status 553", 1},
		{"RCPT", "550 5.1.0 Sender address rejected: User unknown", kept + "status 550", 1},
		{"RCPT", "550 Unrouteable address; Sender verify failed", kept + "status 550", 1},
		{".", "554 5.2.252 SendAsDenied", kept + "status 554", 1},
		{".", "550 5.4.5 Daily user sending limit exceeded", kept + "status 550", 1},
		{".", "554 spam", kept + "status 554: spam", 1},
		{".", "552 5.3.4 too large", dropped + "status 552", 1},
	} {
		t.Run(c.step+" "+c.reply, func(t *testing.T) {
			inMailWorld(t, func(t *testing.T, w *world, o *office) {
				o.play(map[string]string{c.step: c.reply})
				w.edit("A")
				pass(4 * time.Second)
				w.wantFinding(c.finding)
				o.wantCommands("greeting", c.connections)
				if w.sender.outbox.isIdle() != strings.HasPrefix(c.finding, dropped) {
					t.Errorf("%+v", w.sender.outbox.all())
				}
			})
		})
	}
}

func TestLoginFallsBackAndIsRemembered(t *testing.T) {
	inMailWorld(t, func(t *testing.T, w *world, o *office) {
		o.play(map[string]string{"AUTH PLAIN": "535 cannot check it"})
		w.edit("A")
		pass(pollEvery)
		w.edit("B")
		pass(mailPause)
		o.want(2)
		o.wantCommands("AUTH PLAIN", 1)
		o.wantCommands("AUTH LOGIN", 2)
		o.wantCommands("AUTH CRAM-MD5", 0)
	})
}

func TestWrongPasswordPausesAllMail(t *testing.T) {
	for name, resume := range map[string]func(*world, *office){
		"a test":    func(w *world, _ *office) { w.testMail("admin@club.example") },
		"a restart": func(_ *world, o *office) { o.restart() },
		"time":      func(*world, *office) { pass(pauseTime + maxBackoff) },
	} {
		t.Run(name, func(t *testing.T) {
			inMailWorld(t, func(t *testing.T, w *world, o *office) {
				o.play(map[string]string{"AUTH": "535 wrong"})
				w.locked(func() { w.others = strings.Fields("b c d e f g") })
				w.edit("A")
				pass(10 * time.Minute)
				o.wantCommands("AUTH", maxWrongLogins)
				if all := w.sender.Findings(); len(all) != 1 || all[0].Level != api.LevelAct {
					t.Errorf("%+v", all)
				}
				o.play(nil)
				resume(w, o)
				pass(pollEvery)
				o.wantCommands("RCPT TO:<g@", 1)
				o.wantCommands("RCPT TO:<ann@", 1)
				w.wantFinding("[]")
			})
		})
	}
}

func TestMailOfARefusedSenderIsSentLater(t *testing.T) {
	for name, resume := range map[string]func(*world, *office){
		"a test":    func(w *world, _ *office) { w.testMail("admin@club.example") },
		"a restart": func(_ *world, o *office) { o.restart() },
		"time":      func(*world, *office) { pass(pauseTime) },
	} {
		t.Run(name, func(t *testing.T) {
			inMailWorld(t, func(t *testing.T, w *world, o *office) {
				o.play(map[string]string{"RCPT": "553 5.7.1 not owned by user wiki"})
				w.locked(func() { w.others = strings.Fields("b c") })
				w.edit("A")
				pass(10 * time.Minute)
				if all := w.sender.Findings(); len(all) != 1 || all[0].Level != api.LevelAct {
					t.Errorf("%+v", all)
				}
				o.play(nil)
				resume(w, o)
				pass(pollEvery)
				o.wantCommands("RCPT TO:<ann@", 2)
				w.wantFinding("[]")
			})
		})
	}
}

func TestSlowMailDelaysNoWebhookAndConnectionsAreBounded(t *testing.T) {
	inMailWorld(t, func(t *testing.T, w *world, o *office) {
		o.play(map[string]string{".": "after 1m"})
		w.locked(func() { w.others = strings.Fields("b c d e f g") })
		w.addHook("http://all", "")
		w.edit("A")
		pass(pollEvery)
		w.wantPosts("all", "A")
		o.want(maxMailing)
		pass(time.Minute)
		o.want(7)
	})
}

func TestMailTestShowsTheResponse(t *testing.T) {
	inMailWorld(t, func(t *testing.T, w *world, o *office) {
		if got := w.testMail("zoe@club.example"); !got.Accepted || got.String() != "status 250: queued as 7" {
			t.Errorf("%+v", got)
		}
		o.play(map[string]string{"RCPT": "550 unknown"})
		if got := w.testMail("zoe@club.example"); got.Accepted || got.Status != 550 {
			t.Errorf("%+v", got)
		}
		w.api.Do("POST", "mail/test", `{"to": "a@b\r\nBcc: c@d"}`).Want(t, 400, "bad_request")
		w.api.SetCaller(routetest.Editor("bob"))
		w.api.Do("POST", "mail/test", `{"to": "zoe@club.example"}`).Want(t, 403, "forbidden")
		o.want(1)
	})
	newWorld(t, Mail{}).api.Do("POST", "mail/test", `{"to": "zoe@club.example"}`).Want(t, 409, "no_mail_server")
}

func TestPasswordNeverCrossesANetworkInPlainText(t *testing.T) {
	inMailWorld(t, func(t *testing.T, w *world, o *office) {
		o.settings.Server = "smtp://wiki@mail.example"
		o.restart()
		wantParts(t, w.testMail("zoe@club.example").Text, "offers no STARTTLS")
		o.wantCommands("AUTH", 0)
	})
}

func TestHelloName(t *testing.T) {
	for url, want := range map[string]string{
		"https://wiki.example:8443": "wiki.example", "http://192.0.2.1:8000": "[192.0.2.1]",
		"http://[2001:db8::1]": "[IPv6:2001:db8::1]", "https://bücher.example": "xn--bcher-kva.example",
	} {
		if got := helloName(url); got != want {
			t.Errorf("%s: %s", url, got)
		}
	}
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

func TestMailTellsAMoveFromADeletion(t *testing.T) {
	inMailWorld(t, func(t *testing.T, w *world, o *office) {
		w.locked(func() {
			w.ann.Reads = authz.NewScope(map[string]bool{"HR": false})
			w.renamed = map[string]string{"Rules/Leave": "Archive/Leave", "Rules/Pay": "HR/Pay", "HR/Old": "Archive/Old"}
			for _, page := range []string{"Rules/Leave", "Rules/Pay", "Rules/Gone", "HR/Old"} {
				w.edits = append(w.edits, api.Activity{Kind: api.PageDeleted, ID: "id", Page: page, Author: "bob", Time: time.Now()})
			}
		})
		pass(pollEvery)
		text := o.want(1)[0]
		wantParts(t, text, "Subject: [Club] bob changed Archive/Leave, and 2 more\n", "https://club.example/Archive/Leave?diff",
			"bob deleted Rules/Pay", "bob deleted Rules/Gone")
		if strings.Contains(text, "HR/") || strings.Contains(text, "Old") {
			t.Error(text)
		}
	})
}
