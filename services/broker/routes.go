package broker

import (
	"cmp"
	"context"
	"errors"
	"net/http"
	"time"

	"github.com/nats-io/nats.go"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/internal/route"
	"github.com/erwik/erwik/services/broker/bus"
)

const (
	maxWaiting     = 128
	maxRequestTime = time.Minute
)

// Routes returns the HTTP API of messages.
func (b *Broker) Routes() []route.Route {
	const topic, retention = route.V1 + "topics/{subject:.+}", route.V1 + "retention/{subject:.+}"
	payload := []route.Body{{MediaType: "*/*", Optional: true}}
	rows := []route.Route{
		{Method: "GET", Path: route.V1 + "topics", Summary: "Lists the kept subjects.", Handler: route.Returns(b.serveList)},
		{Method: "POST", Path: topic, Summary: "Publishes the body as a message.", Handler: route.Returns(b.servePublish).Accepts(payload)},
		{Method: "GET", Path: topic, Summary: "Streams the messages of a subject.", Limit: route.Unlimited,
			Query: []route.Param{
				route.String("queue", "Share the messages with the other members of this queue group."),
				route.String("from", "Replay kept messages: start, or a cursor."),
			},
			Handler: route.Handler{Response: route.Media("text/event-stream"), Serve: b.serveSubscription}},
		{Method: "POST", Path: route.V1 + "requests/{subject:.+}", Summary: "Publishes the body, and returns the first reply.",
			Query:   []route.Param{route.String("timeout", "How long to wait; 5s by default.")},
			Handler: route.Handler{Request: payload, Response: route.Media("application/octet-stream"), Serve: b.serveRequest}},
		{Method: "PUT", Path: retention, Summary: "Keeps the messages of a subject.", Handler: route.JSON(b.serveKeep)},
		{Method: "DELETE", Path: retention, Summary: "Stops keeping the messages of a subject.", Handler: route.NoContent(b.serveUnkeep)},
	}
	for i := range rows {
		rows[i].Permission = authz.Edit
	}
	rows = append(rows, route.Route{
		Method: "POST", Path: route.V1 + "dead-letters/{service}/resend", Summary: "Gives a service its kept dead letters again.",
		Query:      []route.Param{route.String("orphans", "With true, give it this node's copies of the messages of removed nodes instead.")},
		Permission: authz.Admin, Limit: route.Unlimited, Handler: route.Returns(b.serveResend),
	})
	for i := range rows {
		if b == nil {
			rows[i].Handler.Serve = func(route.Call) error { return errOff }
		}
	}
	return rows
}

func (b *Broker) serveList(c route.Call) (api.List[api.Topic], error) {
	var topics []api.Topic
	for _, rule := range b.rules.all() {
		if c.Principal().CheckSubscribe(rule.Pattern) == nil {
			topics = append(topics, b.describe(rule))
		}
	}
	return api.ListOf(topics, ""), nil
}

func (b *Broker) serveKeep(c route.Call, r api.Retention) (api.Topic, error) {
	rule, err := parseRule(c.Var("subject"), r)
	if err = cmp.Or(err, c.Principal().CheckSubscribe(rule.Pattern)); err == nil {
		err = b.putRule(c.Context(), rule)
	}
	return b.describe(rule), err
}

func (b *Broker) serveUnkeep(c route.Call) error {
	if err := c.Principal().CheckSubscribe(c.Var("subject")); err != nil {
		return err
	}
	return b.deleteRule(c.Context(), c.Var("subject"))
}

func readMessage(c route.Call) (m *nats.Msg, err error) {
	m = &nats.Msg{Subject: c.Var("subject"), Header: nats.Header{}}
	if err := c.Principal().CheckPublish(m.Subject); err != nil {
		return nil, err
	}
	if hops := c.R.Header.Get(api.HopsHeader); hops != "" {
		m.Header.Set(api.HopsHeader, hops)
	}
	copyTrace(m.Header, c.R.Header)
	m.Data, err = c.BodyOr(bus.MaxMessage, errMessageSize)
	return m, err
}

func (b *Broker) servePublish(c route.Call) (api.Published, error) {
	m, err := readMessage(c)
	if err != nil {
		return api.Published{}, err
	}
	return b.publish(c.Context(), m)
}

func (b *Broker) serveRequest(c route.Call) error {
	timeout, err := time.ParseDuration(cmp.Or(c.Query("timeout"), "5s"))
	if err != nil || timeout <= 0 || timeout > maxRequestTime {
		return api.BadRequest("timeout", "want a time such as 5s, up to %s", maxRequestTime)
	}
	m, err := readMessage(c)
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(c.Context(), timeout)
	defer cancel()
	defer context.AfterFunc(b.streams, cancel)()
	switch reply, err := b.request(ctx, m); {
	case errors.Is(err, nats.ErrNoResponders):
		return api.Refuse(http.StatusNotFound, "no_responders", "start a subscriber", "nobody subscribes to %s", m.Subject)
	case errors.Is(err, context.DeadlineExceeded):
		return api.Refuse(http.StatusGatewayTimeout, "no_reply", "try again", "no reply came within %s", timeout)
	case err != nil:
		return cmp.Or(context.Cause(b.streams), err)
	case reply.Header.Get(api.ErrorHeader) != "":
		return api.Refuse(http.StatusBadGateway, "service_failed", "see erwik logs", "%.300s", reply.Header.Get(api.ErrorHeader))
	default:
		c.Download()
		c.W.Write(reply.Data)
		return nil
	}
}

func (b *Broker) request(ctx context.Context, m *nats.Msg) (*nats.Msg, error) {
	if err := b.waiting.acquire("open requests and asynchronous calls"); err != nil {
		return nil, err
	}
	defer b.waiting.release()
	if m.Size()-len(m.Subject) > bus.MaxMessage {
		return nil, errMessageSize
	}
	return b.asking.RequestMsgWithContext(ctx, m)
}
