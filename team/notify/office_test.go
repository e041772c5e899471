package notify

import (
	"cmp"
	"context"
	"net"
	"net/textproto"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/erwik/erwik/internal/lib/task"
)

const hangUp = "hang up"

// office is a mail server without a network.
type office struct {
	world    *world
	settings Mail
	sessions *task.Group

	mu sync.Mutex
	// script replaces the replies to "greeting", to a command, and to "." after the text. Apart from
	// a reply, it may hold hangUp, or a delay such as "after 1m".
	script   map[string]string
	commands []string
	mails    []string // all whose text has arrived
}

func inMailWorld(t *testing.T, test func(*testing.T, *world, *office)) {
	synctest.Test(t, func(t *testing.T) {
		o := &office{settings: Mail{Server: "smtp://wiki@localhost", Password: "secret", From: "Club <wiki@club.example>"}}
		o.sessions = task.NewGroup(t.Context())
		t.Cleanup(func() { o.sessions.Close() })
		o.world = newWorld(t, o.settings)
		o.start()
		test(t, o.world, o)
	})
}

func (o *office) start() {
	o.world.sender.mailer.server.dial = func(context.Context, string, string) (net.Conn, error) {
		near, far := net.Pipe()
		o.sessions.Go(func(ctx context.Context) { o.serve(ctx, textproto.NewConn(far)) })
		return near, nil
	}
	o.world.run()
	synctest.Wait()
}

// restart stops and starts the sender.
func (o *office) restart() {
	o.world.stop()
	o.world.open(o.settings)
	o.start()
}

func (o *office) play(script map[string]string) {
	o.mu.Lock()
	defer o.mu.Unlock()
	o.script = script
}

func (o *office) serve(ctx context.Context, conn *textproto.Conn) {
	defer conn.Close()
	usual := map[string]string{
		"greeting": "220 ready", "EHLO": "250-hello\r\n250 AUTH CRAM-MD5 LOGIN PLAIN", "AUTH": "235 welcome",
		"DATA": "354 go on", ".": "250 queued as 7", "QUIT": "221 bye", "*": "501 ended",
	}
	for command, err := "greeting", error(nil); err == nil; {
		verb, _, _ := strings.Cut(command, " ")
		reply := cmp.Or(o.note(command), usual[verb], "250 ok")
		if delay, err := time.ParseDuration(strings.TrimPrefix(reply, "after ")); err == nil {
			task.Sleep(ctx, delay)
			reply = usual[verb]
		}
		if reply == hangUp || conn.PrintfLine("%s", reply) != nil {
			return
		}
		if !strings.HasPrefix(reply, "354") {
			command, err = conn.ReadLine()
			continue
		}
		text, _ := conn.ReadDotBytes()
		o.mu.Lock()
		o.mails = append(o.mails, string(text))
		o.mu.Unlock()
		command = "."
	}
}

// note records a command, and returns what the script has for it.
func (o *office) note(command string) string {
	o.mu.Lock()
	defer o.mu.Unlock()
	o.commands = append(o.commands, command)
	for prefix, reply := range o.script {
		if strings.HasPrefix(command, prefix) {
			return reply
		}
	}
	return ""
}

func (o *office) want(count int) []string {
	o.world.t.Helper()
	o.mu.Lock()
	defer o.mu.Unlock()
	if len(o.mails) != count {
		o.world.t.Fatalf("%d mails, want %d: %q", len(o.mails), count, o.commands)
	}
	return slices.Clone(o.mails)
}

func (o *office) wantCommands(prefix string, count int) {
	o.world.t.Helper()
	o.mu.Lock()
	defer o.mu.Unlock()
	if got := strings.Count("\n"+strings.Join(o.commands, "\n"), "\n"+prefix); got != count {
		o.world.t.Errorf("%d times %s, want %d: %q", got, prefix, count, o.commands)
	}
}
