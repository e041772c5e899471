package pull

import (
	"cmp"
	"context"
	"slices"

	"github.com/erwik/erwik/cluster/internal/batch"
	"github.com/erwik/erwik/storage"
)

// Delivery is a pull without a connection, in which nobody can ask again. Package cluster describes its methods.
type Delivery struct {
	Store  *storage.Store
	Packer *batch.Packer
}

// Write emits the commits of some spans.
func (d Delivery) Write(spans []storage.Span, frameSize int, prepare func(storage.Record) (storage.Record, bool), emit func([]byte, int) error) error {
	encode := func(dst []byte, r storage.Record, content func(storage.Hash) ([]byte, bool)) []byte {
		r, asDelta := prepare(r)
		return batch.AppendRecord(dst, r, func(base storage.Hash) ([]byte, bool) {
			if !asDelta || d.Store.Erased().Has(base) {
				return nil, false
			}
			return content(base)
		})
	}
	var unpacked []byte
	var commits int
	var failed error
	flush := func() {
		if commits > 0 && failed == nil {
			failed = emit(d.Packer.Pack(nil, unpacked), commits)
		}
		unpacked, commits = unpacked[:0], 0
	}
	err := d.Store.Sweep(spans, encode, func(record []byte) bool {
		if len(unpacked)+len(record) > min(frameSize, batch.TargetSize) {
			flush()
		}
		if record != nil {
			unpacked = append(unpacked, record...)
			commits++
		}
		return failed == nil
	})
	flush()
	return cmp.Or(err, failed)
}

// Read stores the commits of some frames. A malformed frame counts as one commit that is left.
func (d Delivery) Read(ctx context.Context, frames [][]byte, withStubs bool) (stored, left int, err error) {
	r := &deliveryReader{store: d.Store, recent: batch.NewCache()}
	var held []storage.Delta
	heldBytes := 0
	for i, frame := range frames {
		deltas, size, err := d.parse(frame)
		if err != nil {
			r.left++
		}
		for _, delta := range slices.DeleteFunc(deltas, r.has) {
			if delta.Erased && !withStubs {
				r.left++
			} else {
				held = append(held, delta)
			}
		}
		heldBytes += size + heldCommit*len(deltas)
		if i > 0 && i < len(frames)-1 && heldBytes < maxHeldBytes { // the first frame has the admissions
			continue
		}
		if err := r.storeAll(ctx, held); err != nil {
			return r.stored, r.left, err
		}
		held, heldBytes = nil, 0
	}
	return r.stored, r.left, nil
}

func (d Delivery) parse(frame []byte) (deltas []storage.Delta, size int, err error) {
	unpacked, err := d.Packer.Unpack(nil, frame)
	if err != nil {
		return nil, 0, err
	}
	deltas, err = batch.ParseDeltas(unpacked)
	return deltas, len(unpacked), err
}

type deliveryReader struct {
	store        *storage.Store
	recent       *batch.Cache
	stored, left int
}

// has spares a repeated delivery the work of expanding its deltas.
func (r *deliveryReader) has(d storage.Delta) bool {
	if r.store.Position(d.Log).Sequence < d.Sequence {
		return false
	}
	tip, err := r.store.TipAt(storage.LogPlace{Log: d.Log, Sequence: d.Sequence})
	return err == nil && tip == d.Hash
}

func (r *deliveryReader) storeAll(ctx context.Context, deltas []storage.Delta) error {
	for len(deltas) > 0 {
		stored, err := r.store.ReceiveBulk(ctx, deltas)
		r.stored += stored
		if err != nil {
			return err
		}
		if deltas, err = r.storeSome(ctx, deltas[stored:]); err != nil {
			return err
		}
	}
	return nil
}

// storeSome stores the first commits, of any kind, and returns the rest.
func (r *deliveryReader) storeSome(ctx context.Context, deltas []storage.Delta) ([]storage.Delta, error) {
	var records []storage.Record
	size, count := 0, 0
	for ; count < min(len(deltas), storeRecords) && size < storeBytes; count++ {
		record, err := batch.Expand(deltas[count], r.content)
		if err != nil { // other logs may go on
			r.left++
			continue
		}
		r.recent.Add(record)
		records = append(records, record)
		size += len(record.Content)
	}
	got, err := r.store.Receive(ctx, records)
	r.stored += got.Accepted
	r.left += got.Pending
	for _, refused := range got.Refused {
		r.left += refused
	}
	return deltas[count:], err
}

// content also returns a base that is hidden, but not yet destroyed.
func (r *deliveryReader) content(h storage.Hash) ([]byte, bool) {
	if content, found := r.recent.Get(h); found {
		return content, true
	}
	record, err := r.store.Record(h)
	return record.Content, err == nil && !record.Erased
}
