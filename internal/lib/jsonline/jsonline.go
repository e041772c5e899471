// Package jsonline exchanges JSON values over a connection, one per line. Lines are bounded, and a reader
// takes nothing from the connection that it does not also offer to its caller.
package jsonline

import (
	"bufio"
	"encoding/json"
	"errors"
	"net"
	"time"
)

// MaxLine is the usual bound of a line, in bytes.
const MaxLine = 4 << 20

// Conn allows one reader and one writer at a time.
type Conn struct {
	net.Conn
	in    *bufio.Reader
	limit int
}

// New wraps a connection whose lines have at most [MaxLine] bytes.
func New(conn net.Conn) *Conn { return NewLimited(conn, MaxLine) }

// NewLimited wraps a connection whose lines have at most so many bytes, give or take a buffer.
func NewLimited(conn net.Conn, limit int) *Conn { return &Conn{conn, bufio.NewReader(conn), limit} }

// Read continues after the last line that was received.
func (c *Conn) Read(p []byte) (int, error) { return c.in.Read(p) }

// Send writes a value.
func Send[T any](c *Conn, value T) error { return json.NewEncoder(c.Conn).Encode(value) }

// Receive reads a value, and ignores unknown fields.
func Receive[T any](c *Conn) (value T, err error) {
	for line := []byte(nil); len(line) < c.limit; {
		part, err := c.in.ReadSlice('\n')
		if line = append(line, part...); err == nil {
			err = json.Unmarshal(line, &value)
		}
		if err != bufio.ErrBufferFull {
			return value, err
		}
	}
	return value, errors.New("the peer sent a line that is too long")
}

// Ask sends a request and receives its response, within a time.
func Ask[Response, Request any](c *Conn, request Request, limit time.Duration) (response Response, err error) {
	c.SetDeadline(time.Now().Add(limit))
	if err := Send(c, request); err != nil {
		return response, err
	}
	return Receive[Response](c)
}
