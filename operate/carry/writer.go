package carry

import (
	"crypto/ed25519"
	"encoding/json"
	"errors"
	"slices"

	"github.com/erwik/erwik/operate/carry/envelope"
	"github.com/erwik/erwik/operate/carry/medium"
	"github.com/erwik/erwik/storage"
)

var errLimit = errors.New("--max is reached")

func isOutOfRoom(err error) bool { return errors.Is(err, medium.ErrFull) || errors.Is(err, errLimit) }

// writer seals and numbers the files of one visit, as long as they fit.
type writer struct {
	stick          *stick
	key            ed25519.PrivateKey
	header         header
	limit, written int64
	spare          []*file // old ones, which give way if the stick is full
	passing        []*file // those of others, which give way after that
	files          []*file // written or reused
}

func (w *writer) write(k kind, chunks chunkList, body []byte, moreReaders ...storage.NodeID) error {
	h := w.header
	h.Kind, h.Chunks = k, chunks
	text, err := json.Marshal(h)
	if err != nil {
		return err
	}
	data, err := envelope.Seal(w.key, append(h.readers(), moreReaders...), text, body)
	if err != nil {
		return err
	}
	if int64(len(data)) > w.limit-w.written {
		return errLimit
	}
	f := &file{name: medium.NewName(envelope.PublicKey(w.key)), header: h, size: len(data)}
	if err := w.add(f.name, data); err != nil {
		return err
	}
	w.files = append(w.files, f)
	w.header.Number++
	w.written += int64(len(data))
	return nil
}

func (w *writer) add(name string, data []byte) error {
	for {
		err := w.stick.add(name, data)
		yielding := &w.spare
		if len(w.spare) == 0 {
			yielding = &w.passing
		}
		if !errors.Is(err, medium.ErrFull) || len(*yielding) == 0 {
			return err
		}
		if err := w.stick.remove((*yielding)[0]); err != nil {
			return err
		}
		*yielding = (*yielding)[1:]
	}
}

// reuse counts a spare file as written, if the limit allows it.
func (w *writer) reuse(f *file) bool {
	if int64(f.size) > w.limit-w.written {
		return false
	}
	w.written += int64(f.size)
	w.files = append(w.files, f)
	w.spare = slices.DeleteFunc(w.spare, func(other *file) bool { return other == f })
	return true
}

// takeBack frees the room of the files of a kind. Chunks stay as spare ones.
func (w *writer) takeBack(k kind) error {
	w.written -= w.sizeOf(k)
	taken := slices.DeleteFunc(slices.Clone(w.files), func(f *file) bool { return f.Kind != k })
	w.files = slices.DeleteFunc(w.files, func(f *file) bool { return f.Kind == k })
	if k == kindChunks {
		w.spare = append(w.spare, taken...)
		return nil
	}
	return w.stick.remove(taken...)
}

func (w *writer) sizeOf(k kind) (size int64) {
	for _, f := range w.files {
		if f.Kind == k {
			size += int64(f.size)
		}
	}
	return size
}

// item is a frame of commits, or a chunk.
type item struct {
	data    []byte
	commits int
	chunk   storage.ChunkID
}

// parts gathers items into files. Call flush at the end.
type parts struct {
	out     *writer
	kind    kind
	written func(item)
	items   []item
	size    int
}

func (w *writer) parts(k kind, written func(item)) *parts {
	return &parts{out: w, kind: k, written: written}
}

func (p *parts) add(i item) error {
	p.items = append(p.items, i)
	p.size += len(i.data)
	if p.size < partSize && len(p.items) < maxItems {
		return nil
	}
	return p.flush()
}

func (p *parts) flush() error {
	items := p.items
	p.items, p.size = nil, 0
	if len(items) == 0 {
		return nil
	}
	return p.write(items)
}

// write halves a part that does not fit, so that the last room is used.
func (p *parts) write(items []item) error {
	var body []byte
	var chunks chunkList
	for _, i := range items {
		body = appendItem(body, i.data)
		if p.kind == kindChunks {
			chunks = append(chunks, i.chunk)
		}
	}
	err := p.out.write(p.kind, chunks, body)
	if half := len(items) / 2; half > 0 && isOutOfRoom(err) {
		if err := p.write(items[:half]); err != nil {
			return err
		}
		return p.write(items[half:])
	}
	if err != nil {
		return err
	}
	for _, i := range items {
		p.written(i)
	}
	return nil
}
