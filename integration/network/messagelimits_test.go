//go:build network

package network

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/nats-io/nats.go"

	"github.com/erwik/erwik/integration/internal/harness"
	"github.com/erwik/erwik/internal/lib/timing"
)

func TestMessagesObeyRights(t *testing.T) {
	t.Parallel()
	n := harness.NewNetwork(t, "e1").Brokers("e1")[0]
	token := func(args ...string) string {
		return strings.TrimSpace(n.MustOperate(append([]string{"user", "token"}, args...)...))
	}
	key, err := os.ReadFile(filepath.Join(n.Dir, "operator.key"))
	admin := strings.TrimSpace(string(key))
	harness.NoError(t, err, harness.Holds(n.Exchange(admin, "POST", "users", `{"name": "ann", "role": "editor"}`), "ann"))
	n.MustOperate("topic", "keep", "wiki.>")
	editor, limited := token("ann"), token("ann", "--subject", "a.*", "--bucket", "mine")
	early := n.NATS(editor)
	for folder, who := range map[string]string{"/": "users", "Vault": "admins"} {
		rule := fmt.Sprintf(`{"folder": %q, "read": [%q], "write": [%[2]q], "confirm": true}`, folder, who)
		harness.NoError(t, harness.Holds(n.Exchange(admin, "PUT", "access/rules", rule), "200 "))
	}
	timing.Eventually(t, "a client that has lost rights is closed", func() error { return harness.Holds(early.Status(), "CLOSED") })
	for _, refused := range []string{"", "wrong", token("ann", "--scope", "read")} {
		_, err := n.DialNATS(refused)
		harness.NoError(t, harness.Holds(err, "Authorization Violation"))
	}
	full, wide, narrow := n.NATS(admin), n.NATS(editor), n.NATS(limited)
	for conn, subject := range map[*nats.Conn]string{full: "wiki.changed", wide: "$SYS.x", narrow: "b"} {
		harness.NoError(t, conn.Publish(subject, nil), conn.Flush(), harness.Holds(conn.LastError(), "Violation for Publish"))
	}
	for conn, sub := range map[*nats.Conn][2]string{full: {"x.>", "_erwik.keep"}, wide: {"wiki.changed"}, narrow: {">"}} {
		harness.ListenNATS(t, conn, sub[0], sub[1])
		harness.NoError(t, harness.Holds(conn.LastError(), "Violation for Subscription"))
	}
	deeper := n.NATS(limited)
	harness.ListenNATS(t, deeper, "a.>", "")
	harness.NoError(t, harness.Holds(deeper.LastError(), "Violation for Subscription"))
	for _, request := range [][3]string{
		{limited, "POST", "topics/b"}, {limited, "GET", "topics/a.%3E"}, {limited, "PUT", "kv/other/k"}, {limited, "PUT", "retention/b"},
		{limited, "GET", "objects?uri=erwik://other/k"}, {editor, "GET", "topics/wiki.*?from=start"}, {admin, "POST", "topics/wiki.x"},
	} {
		harness.NoError(t, harness.Holds(n.Exchange(request[0], request[1], request[2], "{}"), "403 "))
	}
	harness.NoError(t, harness.Holds(n.Exchange(limited, "PUT", "kv/mine/k", "v"), "200 "))

	own := harness.ListenNATS(t, narrow, "a.*", "")
	blind := []*nats.Subscription{harness.ListenNATS(t, wide, ">", ""), harness.ListenNATS(t, wide, "*.changed", ""), own}
	_, _, live := n.ListenHTTP(editor, ">", "")
	_, _, seeing := n.ListenHTTP(admin, ">", "start")
	n.Exchange(admin, "PUT", "pages/Vault/Plan", `{"text": "x"}`)
	harness.NoError(t, harness.Holds(harness.NextMessage(t, seeing).Data, "Vault/Plan"))
	replayed, _, replay := n.ListenHTTP(editor, "*.changed", "start")
	harness.NoError(t, harness.Holds(len(replayed), "0"), narrow.Publish("a.changed", []byte("open")))
	harness.NoError(t, harness.Holds(harness.NextMessage(t, live).Data, "open"), harness.Holds(harness.NextMessage(t, replay).Data, "open"))
	for _, sub := range blind {
		harness.WantMessage(t, sub, "open")
	}
	harness.NoError(t, full.Publish("a.b.c", []byte("too deep")), full.Publish("a.b", []byte("allowed")))
	harness.WantMessage(t, own, "allowed")

	n.MustOperate("user", "token", "ann", "--revoke", editor)
	timing.Eventually(t, "revocation closes", func() error { return harness.Holds(wide.Status(), "CLOSED") })
	harness.NoError(t, harness.Holds(endOf(live), "revoked"), narrow.Flush())
}

func TestMessagesHaveLimits(t *testing.T) {
	t.Parallel()
	n := harness.NewNetwork(t, "e1").Brokers("e1")[0]
	raw := func(text string) io.Reader {
		conn, err := n.Dial("tcp", "127.0.0.1:4222")
		harness.NoError(t, err)
		t.Cleanup(func() { conn.Close() })
		conn.SetDeadline(time.Now().Add(timing.Patience))
		io.WriteString(conn, "CONNECT {}\r\n"+text)
		return conn
	}
	said, _ := io.ReadAll(raw("PUB a 2000000\r\n"))
	harness.NoError(t, harness.Holds(string(said), "Maximum Payload"))
	n.Expect("POST", "topics/a", strings.Repeat("x", 1<<20+1), "too large")
	n.Expect("POST", "topics/a", strings.Repeat("x", 1<<20), "200 ")

	_, refusal, err := n.Do("POST", "/-/api/v1/topics/a", nil, io.MultiReader(strings.NewReader(strings.Repeat("x", 1<<20+9)))) // chunked
	harness.NoError(t, err, harness.Holds(string(refusal), "the message is too large"))

	conn := n.NATS("")
	for i := range 2000 {
		conn.SubscribeSync(fmt.Sprint("s.", i))
	}
	harness.NoError(t, conn.Flush(), harness.Holds(conn.LastError(), "maximum subscriptions"))
	dead := bufio.NewScanner(raw("SUB flood 1\r\nPING\r\n"))
	for dead.Text() != "PONG" { // after that it has its subscription, and reads no more
		if !dead.Scan() {
			t.Fatalf("the subscriber got no PONG: %v", dead.Err())
		}
	}
	_, _, slow := n.ListenHTTP("", "flood", "")
	for range 120 {
		harness.NoError(t, conn.Publish("flood", []byte(strings.Repeat("x", 500_000))))
	}
	harness.NoError(t, harness.Holds(endOf(slow), "too slow"))
	timing.Eventually(t, "the dead subscriber is logged", func() error {
		if log := n.Log.String(); !strings.Contains(log, "Slow Consumer") {
			return errors.New(log)
		}
		return nil
	})

	n.MustOperate("topic", "keep", "small.>", "--max-bytes", "4KiB")
	n.WantRefusal("overlaps", "topic", "keep", "small.a")
	n.WantRefusal("must begin with a word", "topic", "keep", ">")
	n.WantRefusal("not kept", "topic", "sub", "other", "--from", "start")
	n.Expect("POST", "requests/small.a?timeout=1m", "first", "no_responders")
	_, cursor, _ := strings.Cut(n.MustOperate("topic", "sub", "small.>", "--from", "start", "--count", "1"), "--from ")
	for range 10 {
		n.Expect("POST", "topics/small.a", strings.Repeat("x", 900), "200 ")
	}
	harness.NoError(t, harness.Holds(n.MustOperate("topic", "sub", "small.>", "--from", strings.TrimSpace(cursor), "--count", "1"), "6 messages of node e1"))

	value := strings.Repeat("v", 64<<10)
	for i := range 252 {
		n.Expect("PUT", fmt.Sprint("kv/b/", i/2), value, "durable")
	}
	n.WantRefusal("quota of 16 MiB", "kv", "put", "b", "k", value)
	n.Expect("DELETE", "kv/b/0", "", "204 ")
	n.WantRefusal("key: want", "kv", "put", "c", "a/../b", "v")
	for range 256 {
		n.ListenHTTP("", "many", "")
	}
	n.Expect("GET", "topics/many", "", "256 subscriptions")
	n.Stop()
}
