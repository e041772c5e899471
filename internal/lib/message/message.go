// Package message defines and reads the server-sent events of a subscription. Unlike package api, it needs only
// the standard library, so that the Go client stays small and compiles to WebAssembly.
package message

import (
	"bufio"
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"time"
)

// maxEvent holds the largest message with every byte escaped.
const maxEvent = 8 << 20

// Message is the event "message" of a subscription. The fields from Origin on are those of a replay.
type Message struct {
	Subject  string              `json:"subject"`
	Data     string              `json:"data"`
	Binary   []byte              `json:"data_base64,omitempty"` // in place of Data, if that is not UTF-8
	Headers  map[string][]string `json:"headers,omitempty"`
	Reply    string              `json:"reply,omitempty"`
	Origin   string              `json:"origin,omitempty"`
	Sequence uint64              `json:"sequence,omitempty"`
	Time     time.Time           `json:"time,omitzero"`
	Cursor   string              `json:"cursor,omitempty"` // continues after this message
}

// Notice is any other event of a subscription: "live", "warning", or "error", which is the last one.
type Notice struct {
	Detail    string   `json:"detail,omitempty"`
	Unreached []string `json:"unreached,omitempty"` // nodes whose kept messages may be missing
}

// Event is an event of a subscription: a message, or a notice with the name "live" or "warning".
type Event struct {
	Name string `json:"-"`
	Message
	Notice
}

// Payload returns the bytes of a message.
func (m Message) Payload() []byte { return append([]byte(m.Data), m.Binary...) }

// Events reads the server-sent events of a subscription.
type Events struct{ lines *bufio.Scanner }

// ReadEvents returns a reader of a response body.
func ReadEvents(body io.Reader) Events {
	lines := bufio.NewScanner(body)
	lines.Buffer(nil, maxEvent)
	return Events{lines}
}

// Next waits for an event. A subscription never ends without an error.
func (r Events) Next() (e Event, err error) {
	for r.lines.Scan() {
		switch field, value, _ := bytes.Cut(r.lines.Bytes(), []byte(": ")); string(field) {
		case "event":
			e.Name = string(value)
		case "data":
			if err = json.Unmarshal(value, &e); err != nil {
				return e, r.broken(err)
			} else if e.Name == "error" {
				err = errors.New(e.Detail)
			}
			return e, err
		}
	}
	return e, r.broken(io.ErrUnexpectedEOF)
}

func (r Events) broken(err error) error {
	return fmt.Errorf("the subscription broke off, because the node has gone or the subscriber was too slow: %w", cmp.Or(r.lines.Err(), err))
}
