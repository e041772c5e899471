package bus

import (
	"bufio"
	"fmt"
	"log/slog"
	"strings"
	"testing"
	"time"
)

func TestNoRespondersHasItsStatusInTheFirstLine(t *testing.T) {
	b, err := Start(Config{Name: "a", Logger: slog.New(slog.DiscardHandler)})
	if err != nil {
		t.Fatal(err)
	}
	defer b.Close()
	conn, err := serverOf(b).InProcessConn()
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	conn.SetDeadline(time.Now().Add(20 * time.Second))
	lines := bufio.NewScanner(conn)
	await := func(prefix string) {
		t.Helper()
		for lines.Scan() {
			if strings.HasPrefix(lines.Text(), prefix) {
				return
			}
		}
		t.Fatalf("no line begins with %s: %v", prefix, lines.Err())
	}
	await("INFO")
	fmt.Fprintf(conn, `CONNECT {"auth_token":%q,"headers":true,"verbose":false}`+"\r\nSUB _INBOX.a 1\r\nPING\r\n", b.secret)
	await("PONG")
	for range 2 {
		b.NoResponders("_INBOX.a")
		await("NATS/1.0 503")
	}
}
