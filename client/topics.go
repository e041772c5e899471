package client

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"log"
	"net/http"
	"net/url"
	"time"

	"github.com/erwik/erwik/internal/lib/message"
)

// Publish sends a message. If its subject is kept, it is on disk when Publish returns nil.
func Publish(ctx context.Context, subject string, data []byte) error {
	_, err := fetch(ctx, http.MethodPost, "topics/"+url.PathEscape(subject), bytes.NewReader(data))
	return err
}

// Request sends a message, and returns the first reply. It waits for at most a minute.
func Request(ctx context.Context, subject string, data []byte) ([]byte, error) {
	return fetch(ctx, http.MethodPost, "requests/"+url.PathEscape(subject)+"?timeout=1m", bytes.NewReader(data))
}

// Keep makes the mesh keep the messages of a subject, which may have wildcards. maxBytes is per node; 0 means 64 MiB.
func Keep(ctx context.Context, subject string, age time.Duration, maxBytes int64) error {
	body := fmt.Appendf(nil, `{"for": %q, "max_bytes": %d}`, age, maxBytes)
	_, err := fetch(ctx, http.MethodPut, "retention/"+url.PathEscape(subject), bytes.NewReader(body))
	return err
}

// Topics returns the kept subjects.
func Topics(ctx context.Context) (subjects []string, err error) {
	list, err := fetchJSON[struct{ Items []struct{ Subject string } }](ctx, http.MethodGet, "topics", nil)
	for _, topic := range list.Items {
		subjects = append(subjects, topic.Subject)
	}
	return subjects, err
}

// Message is a received message.
type Message struct {
	Subject string
	Data    []byte
	Header  map[string][]string
	Reply   string // if this is a request, Publish the reply there
	Cursor  string // in a replay, the From that continues after this message
}

// SubscribeOptions are the options of [Subscribe]. Queue and From exclude each other.
type SubscribeOptions struct {
	Queue string // a queue group, of which one member gets each message
	From  string // "start" or a cursor, to replay kept messages first
	// Warn is told, during Next, that a replay may lack messages. Nil uses package log.
	Warn func(text string, unreachedNodes []string)
}

// Subscription receives messages. One goroutine may call Next.
type Subscription struct {
	body   io.Closer
	events message.Events
	warn   func(string, []string)
}

// Subscribe receives the messages of a subject, which may have wildcards, until Close or the end of ctx.
func Subscribe(ctx context.Context, subject string, options SubscribeOptions) (*Subscription, error) {
	query := url.Values{"queue": {options.Queue}, "from": {options.From}}
	response, err := send(ctx, http.MethodGet, apiPrefix+"topics/"+url.PathEscape(subject)+"?"+query.Encode(), nil)
	if err != nil {
		return nil, fmt.Errorf("subscribe to %s: %w", subject, err)
	}
	if options.Warn == nil {
		options.Warn = func(text string, _ []string) { log.Printf("replay of %s: %s", subject, text) }
	}
	return &Subscription{response.Body, message.ReadEvents(response.Body), options.Warn}, nil
}

// Next waits for a message. After an error, subscribe again.
func (s *Subscription) Next() (Message, error) {
	for {
		switch e, err := s.events.Next(); {
		case err != nil:
			return Message{}, err
		case e.Name == "message":
			return Message{e.Subject, e.Payload(), e.Headers, e.Reply, e.Cursor}, nil
		case e.Name == "warning":
			s.warn(e.Detail, e.Unreached)
		}
	}
}

// Close ends the subscription.
func (s *Subscription) Close() error { return s.body.Close() }

const apiPrefix = "/-/api/v1/"

func fetch(ctx context.Context, method, path string, body io.Reader) ([]byte, error) {
	response, err := send(ctx, method, apiPrefix+path, body)
	if err != nil {
		return nil, err
	}
	defer response.Body.Close()
	return io.ReadAll(response.Body)
}

func fetchJSON[T any](ctx context.Context, method, path string, body io.Reader) (value T, err error) {
	text, err := fetch(ctx, method, path, body)
	if err == nil {
		err = json.Unmarshal(text, &value)
	}
	return value, err
}
