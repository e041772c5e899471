package integration

import (
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/nats-io/nats.go"
)

func TestMessagesObeyRights(t *testing.T) {
	t.Parallel()
	n := newNetwork(t, "e1").brokers("e1")[0]
	token := func(args ...string) string {
		return strings.TrimSpace(n.mustOperate(append([]string{"user", "token"}, args...)...))
	}
	key, err := os.ReadFile(filepath.Join(n.dir, "operator.key"))
	admin := strings.TrimSpace(string(key))
	noError(t, err, holds(n.exchange(admin, "POST", "users", `{"name": "ann", "role": "editor"}`), "ann"))
	n.mustOperate("topic", "keep", "wiki.>")
	editor, limited := token("ann"), token("ann", "--subject", "a.*", "--bucket", "mine")
	early := n.nats(editor)
	for folder, who := range map[string]string{"/": "users", "Vault": "admins"} {
		rule := fmt.Sprintf(`{"folder": %q, "read": [%q], "write": [%[2]q], "confirm": true}`, folder, who)
		noError(t, holds(n.exchange(admin, "PUT", "access/rules", rule), "200 "))
	}
	eventually(t, "a client that has lost rights is closed", func() error { return holds(early.Status(), "CLOSED") })
	for _, refused := range []string{"", "wrong", token("ann", "--scope", "read")} {
		_, err := n.dialNATS(refused)
		noError(t, holds(err, "Authorization Violation"))
	}
	full, wide, narrow := n.nats(admin), n.nats(editor), n.nats(limited)
	for conn, subject := range map[*nats.Conn]string{full: "wiki.changed", wide: "$SYS.x", narrow: "b"} {
		noError(t, conn.Publish(subject, nil), conn.Flush(), holds(conn.LastError(), "Violation for Publish"))
	}
	for conn, sub := range map[*nats.Conn][2]string{full: {"x.>", "_erwik.keep"}, wide: {"wiki.changed"}, narrow: {">"}} {
		listenNATS(t, conn, sub[0], sub[1])
		noError(t, holds(conn.LastError(), "Violation for Subscription"))
	}
	for _, request := range [][3]string{
		{limited, "POST", "topics/b"}, {limited, "GET", "topics/a.%3E"}, {limited, "PUT", "kv/other/k"}, {limited, "PUT", "retention/b"},
		{limited, "GET", "objects?uri=erwik://other/k"}, {editor, "GET", "topics/wiki.*?from=start"}, {admin, "POST", "topics/wiki.x"},
	} {
		noError(t, holds(n.exchange(request[0], request[1], request[2], "{}"), "403 "))
	}
	noError(t, holds(n.exchange(limited, "PUT", "kv/mine/k", "v"), "200 "))

	deep := listenNATS(t, narrow, "a.>", "")
	blind := []*nats.Subscription{listenNATS(t, wide, ">", ""), listenNATS(t, wide, "*.changed", ""), deep}
	_, _, live := n.listenHTTP(editor, ">", "")
	_, _, seeing := n.listenHTTP(admin, ">", "start")
	n.exchange(admin, "PUT", "pages/Vault/Plan", `{"text": "x"}`)
	noError(t, holds(nextMessage(t, seeing).Data, "Vault/Plan"))
	replayed, _, replay := n.listenHTTP(editor, "*.changed", "start")
	noError(t, holds(len(replayed), "0"), narrow.Publish("a.changed", []byte("open")))
	noError(t, holds(nextMessage(t, live).Data, "open"), holds(nextMessage(t, replay).Data, "open"))
	for _, sub := range blind {
		wantMessage(t, sub, "open")
	}
	noError(t, full.Publish("a.b.c", []byte("too deep")), full.Publish("a.b", []byte("allowed")))
	wantMessage(t, deep, "allowed")

	n.mustOperate("user", "token", "ann", "--revoke", editor)
	eventually(t, "revocation closes", func() error { return holds(wide.Status(), "CLOSED") })
	noError(t, holds(endOf(live), "revoked"), narrow.Flush())
}

func TestMessagesHaveLimits(t *testing.T) {
	t.Parallel()
	n := newNetwork(t, "e1").brokers("e1")[0]
	raw := func(text string) io.Reader {
		conn, err := n.Dial("tcp", "127.0.0.1:4222")
		noError(t, err)
		t.Cleanup(func() { conn.Close() })
		conn.SetDeadline(time.Now().Add(patience))
		io.WriteString(conn, "CONNECT {}\r\n"+text)
		return conn
	}
	said, _ := io.ReadAll(raw("PUB a 2000000\r\n"))
	noError(t, holds(string(said), "Maximum Payload"))
	n.expect("POST", "topics/a", strings.Repeat("x", 1<<20+1), "too large")
	n.expect("POST", "topics/a", strings.Repeat("x", 1<<20), "200 ")

	_, refusal, err := n.do("POST", "/-/api/v1/topics/a", nil, io.MultiReader(strings.NewReader(strings.Repeat("x", 1<<20+9)))) // chunked
	noError(t, err, holds(string(refusal), "the message is too large"))

	conn := n.nats("")
	for i := range 2000 {
		conn.SubscribeSync(fmt.Sprint("s.", i))
	}
	noError(t, conn.Flush(), holds(conn.LastError(), "maximum subscriptions"))
	raw("SUB flood 1\r\n")
	_, _, slow := n.listenHTTP("", "flood", "")
	for range 120 {
		noError(t, conn.Publish("flood", []byte(strings.Repeat("x", 500_000))))
	}
	noError(t, holds(endOf(slow), "too slow"))
	eventually(t, "the dead subscriber is logged", func() error { return holds(n.log, "Slow Consumer") })

	n.mustOperate("topic", "keep", "small.>", "--max-bytes", "4KiB")
	n.wantRefusal("overlaps", "topic", "keep", "small.a")
	n.wantRefusal("must begin with a word", "topic", "keep", ">")
	n.wantRefusal("not kept", "topic", "sub", "other", "--from", "start")
	n.expect("POST", "requests/small.a?timeout=1m", "first", "no_responders")
	_, cursor, _ := strings.Cut(n.mustOperate("topic", "sub", "small.>", "--from", "start", "--count", "1"), "--from ")
	for range 10 {
		n.expect("POST", "topics/small.a", strings.Repeat("x", 900), "200 ")
	}
	noError(t, holds(n.mustOperate("topic", "sub", "small.>", "--from", strings.TrimSpace(cursor), "--count", "1"), "6 messages of node e1"))

	value := strings.Repeat("v", 64<<10)
	for i := range 252 {
		n.expect("PUT", fmt.Sprint("kv/b/", i/2), value, "durable")
	}
	n.wantRefusal("quota of 16 MiB", "kv", "put", "b", "k", value)
	n.expect("DELETE", "kv/b/0", "", "204 ")
	n.wantRefusal("key: want", "kv", "put", "c", "a/../b", "v")
	for range 256 {
		n.listenHTTP("", "many", "")
	}
	n.expect("GET", "topics/many", "", "256 subscriptions")
	n.stop()
}
