package bus

import (
	"bufio"
	"fmt"
	"io"
	"net"
	"sync"
	"time"
)

// statusConn sends messages with a status in the first line of their headers, which package nats cannot write.
type statusConn struct {
	mu      sync.Mutex
	conn    net.Conn // nil until it is needed, and after a failure
	reading sync.WaitGroup
}

// NoResponders tells an inbox what the server tells it if a request has no subscriber.
func (b *Bus) NoResponders(inbox string) {
	const header = "NATS/1.0 503\r\n\r\n"
	s := &b.status
	s.mu.Lock()
	defer s.mu.Unlock()
	err := b.connectStatus()
	if err == nil {
		err = s.write(fmt.Sprintf("HPUB %s %d %[2]d\r\n%s\r\n", inbox, len(header), header))
	}
	if err != nil {
		b.Drop("no responders: " + err.Error())
	}
}

// connectStatus makes sure that there is a connection. The caller holds its lock.
func (b *Bus) connectStatus() error {
	s := &b.status
	if s.conn != nil {
		return nil
	}
	conn, err := serverOf(b).InProcessConn()
	if err != nil {
		return err
	}
	s.conn = conn
	s.reading.Go(func() { s.answerPings(conn) })
	return s.write(fmt.Sprintf(`CONNECT {"auth_token":%q,"headers":true,"verbose":false}`+"\r\n", b.secret))
}

// write drops a connection that fails. The caller holds mu.
func (s *statusConn) write(text string) error {
	s.conn.SetWriteDeadline(time.Now().Add(writeTime))
	_, err := io.WriteString(s.conn, text)
	if err != nil {
		s.conn.Close()
		s.conn = nil
	}
	return err
}

// answerPings ends when the server closes the connection, as it does at its shutdown.
func (s *statusConn) answerPings(conn net.Conn) {
	defer conn.Close()
	for lines := bufio.NewScanner(conn); lines.Scan(); {
		if lines.Text() == "PING" {
			io.WriteString(conn, "PONG\r\n") // the next read notices a failure
		}
	}
}

// close must follow the shutdown of the server, which then makes no further connection.
func (s *statusConn) close() {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.conn != nil {
		s.conn.Close()
	}
	s.reading.Wait()
}
