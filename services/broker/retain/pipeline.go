package retain

import (
	"cmp"
	"errors"
	"time"

	"github.com/erwik/erwik/internal/lib/bandwidth"
	"github.com/erwik/erwik/internal/lib/jsonline"
	"github.com/erwik/erwik/services/broker/journal"
)

// maxUnconfirmed bounds the batches of a copy that are on their way. Waiting for each would cost it a round trip.
const maxUnconfirmed = 32

// sentBatch is a batch whose acknowledgement is due.
type sentBatch struct {
	last  uint64
	bytes int
}

// sendBatches returns when the neighbor has synced all messages up to a sequence number. The caller has the turn.
func (s *Store) sendBatches(h *held, sequence uint64) error {
	c := h.copier
	if c.copied >= sequence {
		return nil
	}
	c.conn.SetWriteDeadline(time.Time{}) // a missing acknowledgement ends a write that is stuck
	unconfirmed := make(chan sentBatch, maxUnconfirmed)
	written := make(chan error, 1)
	go func() {
		defer close(unconfirmed)
		written <- s.writeBatches(h, sequence, unconfirmed)
	}()
	var err error
	for batch := range unconfirmed {
		if err != nil {
			continue
		}
		if err = c.confirm(batch); err != nil {
			c.conn.Close()
		}
	}
	return cmp.Or(err, <-written)
}

func (s *Store) writeBatches(h *held, sequence uint64, unconfirmed chan<- sentBatch) error {
	c := h.copier
	for c.reader.After < sequence {
		entries, err := c.reader.Next()
		if errors.Is(err, journal.ErrDamaged) {
			s.cfg.Logger.Error("kept messages cannot be copied", "origin", h.ID, "err", err)
		} else if err != nil {
			return err
		}
		c.sent = max(c.sent, c.reader.After)
		batch := journal.Pack(entries)
		unconfirmed <- sentBatch{last: c.reader.After, bytes: len(batch)}
		if err := jsonline.Send(c.conn, batch); err != nil {
			return err
		}
	}
	return nil
}

// confirm waits for the acknowledgement of a batch, and allows for the time that a modest link needs for it.
func (c *copier) confirm(batch sentBatch) error {
	transfer := bandwidth.Rate{Bytes: bandwidth.Wide}.Time(int64(batch.bytes))
	c.conn.SetReadDeadline(time.Now().Add(exchangeTime + transfer))
	ack, err := jsonline.Receive[copyAck](c.conn)
	if err = cmp.Or(ack.refusal(), err); err != nil {
		return err
	}
	c.copied = batch.last
	return nil
}
