package broker

import (
	"context"
	"errors"
	"maps"
	"net/http"
	"time"

	"github.com/nats-io/nats.go"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/subject"
	"github.com/erwik/erwik/internal/lib/task"
	"github.com/erwik/erwik/services/broker/bus"
	"github.com/erwik/erwik/services/broker/journal"
	"github.com/erwik/erwik/services/broker/retain"
)

var errMessageSize = errTooLarge(bus.MaxMessage)

func errTooLarge(limit int64) error {
	return api.Refuse(http.StatusRequestEntityTooLarge, "too_large", "store it with erwik kv put, and send its URI",
		"the message is too large: the limit is %d bytes, with headers", limit)
}

// publish sends a message, once it is on disk if its subject is kept.
func (b *Broker) publish(ctx context.Context, m *nats.Msg) (api.Published, error) {
	receipt, err := b.keep(m)
	if err == nil {
		err = b.out.PublishMsg(m)
	}
	p := api.Published{Subject: m.Subject, Origin: receipt.Origin, Sequence: receipt.Sequence}
	if err != nil || p.Origin == "" {
		return p, err
	}
	if p.Copies, err = b.kept.Copy(ctx, receipt); err != nil {
		err = api.Refuse(http.StatusServiceUnavailable, "not_copied", "publish it again; subscribers may get it twice",
			"the message is on this node's disk only: %v", err)
	}
	return p, err
}

// publishPatiently is publish for what must not be lost. It waits while the disk refuses the message, until ctx ends.
func (b *Broker) publishPatiently(ctx context.Context, m *nats.Msg) error {
	for {
		p, err := b.publish(b.ctx, m)
		refused, _ := errors.AsType[*api.Error](err)
		switch {
		case err == nil || p.Sequence > 0: // its second copy follows
			return nil
		case refused == nil || refused.Status != http.StatusInsufficientStorage:
			return err
		case !task.Sleep(ctx, maxOutagePause):
			return errClosed
		}
	}
}

// keep checks the size of a message, and syncs it if its subject is kept.
func (b *Broker) keep(m *nats.Msg) (retain.Receipt, error) {
	rule, kept := b.rules.covering(m.Subject)
	switch size := int64(m.Size() - len(m.Subject)); {
	case size > bus.MaxMessage:
		return retain.Receipt{}, errMessageSize
	case !kept:
		return retain.Receipt{}, nil
	case size > rule.Bytes:
		return retain.Receipt{}, errTooLarge(rule.Bytes)
	}
	receipt, err := b.kept.Keep(rule, entryOf(m))
	if errors.Is(err, retain.ErrDiskFull) {
		err = api.Refuse(http.StatusInsufficientStorage, "disk_full", "free some space, or use another node", "%v", err)
	}
	return receipt, err
}

// post publishes as a NATS client does: if the subject is kept, the disk follows a moment later.
func (b *Broker) post(m *nats.Msg) {
	if err := b.out.PublishMsg(m); err != nil {
		b.bus.Drop(m.Subject + ": " + err.Error())
	} else if _, kept := b.rules.covering(m.Subject); kept {
		b.capture(m)
	}
}

func entryOf(m *nats.Msg) journal.Entry {
	e := journal.Entry{Time: time.Now(), Subject: m.Subject, Header: m.Header, Data: m.Data}
	if subject.Covers(subject.Inboxes, m.Reply) {
		e.Header = nats.Header{}
		maps.Copy(e.Header, m.Header)
		e.Header[inboxHeader] = []string{m.Reply}
	}
	return e
}

func (b *Broker) capture(m *nats.Msg) {
	if !b.rules.captured.put(m) {
		b.bus.Drop("messages to keep arrive faster than the disk takes them")
		b.deliverUnkept([]*nats.Msg{m})
	}
	if subject.Covers(subject.Inboxes, m.Reply) && b.cfg.Upstream == "" && b.bus.Subscribers(m.Subject) == 1 {
		b.bus.NoResponders(m.Reply) // the server took the capture for a responder
	}
}

func (b *Broker) keepCaptured(ctx context.Context) {
	for box := b.rules.captured; ; box.done() {
		select {
		case <-box.ready:
			b.keepAll(box.take())
		case <-ctx.Done():
			return
		}
	}
}

func (b *Broker) keepAll(messages []*nats.Msg) {
	batches := map[retain.Rule][]*nats.Msg{}
	var unkept []*nats.Msg
	for _, m := range messages {
		if rule, kept := b.rules.covering(m.Subject); kept {
			batches[rule] = append(batches[rule], m)
		} else {
			unkept = append(unkept, m)
		}
	}
	for rule, batch := range batches {
		if _, err := b.kept.Keep(rule, api.Map(batch, entryOf)...); err != nil {
			b.bus.Drop("keep " + rule.Pattern + ": " + err.Error())
			unkept = append(unkept, batch...)
		}
	}
	if len(unkept) > 0 && b.ctx.Err() == nil {
		b.deliverUnkept(unkept)
	}
}

// reply responds to a request, but only to an inbox: the node has rights that the sender lacks.
func (b *Broker) reply(request *nats.Msg, header nats.Header, data []byte) {
	if subject.Covers(subject.Inboxes, request.Reply) {
		b.post(&nats.Msg{Subject: request.Reply, Header: header, Data: data})
	}
}

// refuseJetStream responds to JetStream calls, which would wait for their timeout while anybody subscribes to ">".
func (b *Broker) refuseJetStream() error {
	const refusal = `{"error":{"code":503,"err_code":10076,` +
		`"description":"JetStream not enabled: use erwik topic keep and erwik kv, or erwik serve --nats-upstream"}}`
	if b.cfg.Upstream != "" {
		return nil
	}
	_, err := b.in.QueueSubscribe("$JS.>", bus.LocalQueue+"jetstream", func(m *nats.Msg) { b.reply(m, nil, []byte(refusal)) })
	return err
}
