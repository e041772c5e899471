package carry

import (
	"cmp"
	"context"
	"crypto/ed25519"
	"encoding/json"
	"errors"
	"fmt"
	"slices"

	"github.com/erwik/erwik/operate/carry/envelope"
	"github.com/erwik/erwik/operate/carry/medium"
	"github.com/erwik/erwik/storage"
)

// file is a file on the stick.
type file struct {
	name   string
	writer storage.NodeID // zero if the header has not opened
	header
	err   error // why it cannot be used
	size  int   // known once the body was read
	taken bool  // this node has all that it holds
}

// stick is a medium with the verified headers of its files.
type stick struct {
	ctx    context.Context
	medium medium.Medium
	opener *envelope.Opener
	files  []*file // each delivery in its order, the oldest first
	count  int     // of the files that are there now
}

func scan(ctx context.Context, m medium.Medium, keys ...ed25519.PrivateKey) (*stick, error) {
	opener, err := envelope.NewOpener(keys...)
	if err != nil {
		return nil, err
	}
	names, err := m.List()
	if err != nil {
		return nil, fmt.Errorf("read the stick: %w", err)
	}
	s := &stick{ctx: ctx, medium: m, opener: opener, count: len(names)}
	for _, name := range names {
		f := &file{name: name}
		f.err = s.readHeader(f)
		if ctx.Err() != nil {
			return nil, context.Cause(ctx)
		}
		s.files = append(s.files, f)
	}
	slices.SortFunc(s.files, func(a, b *file) int {
		return cmp.Or(cmp.Compare(a.Counter, b.Counter), a.writer.Compare(b.writer), cmp.Compare(a.Number, b.Number))
	})
	return s, nil
}

func (s *stick) readHeader(f *file) error {
	start, err := s.medium.Read(f.name, envelope.StartSize)
	if err != nil {
		return err
	}
	letter, err := s.opener.Header(start)
	if err != nil {
		return err
	}
	var h header
	if json.Unmarshal(letter.Header, &h) != nil {
		return envelope.ErrDamaged
	}
	f.writer, f.header = letter.Writer, h
	return nil
}

// body returns the verified body of a file, or notes why there is none.
func (s *stick) body(f *file) (body []byte, ok bool) {
	if f.err = context.Cause(s.ctx); f.err != nil {
		return nil, false
	}
	data, err := s.medium.Read(f.name, envelope.MaxFile)
	if err != nil {
		f.err = err
		return nil, false
	}
	letter, err := s.opener.Open(data)
	if err != nil || letter.Writer != f.writer {
		f.err = envelope.ErrDamaged
		return nil, false
	}
	f.size = len(data)
	return letter.Body, true
}

// parseBody is body, for a file that must also parse.
func parseBody[T any](s *stick, f *file, parse func([]byte) (T, error)) (parsed T, ok bool) {
	body, ok := s.body(f)
	if !ok {
		return parsed, false
	}
	parsed, err := parse(body)
	if err != nil {
		f.err = envelope.ErrDamaged
	}
	return parsed, err == nil
}

// untaken returns the usable files of a kind that this node is not done with.
func (s *stick) untaken(k kind) []*file {
	return slices.DeleteFunc(slices.Clone(s.files), func(f *file) bool { return f.err != nil || f.taken || f.Kind != k })
}

func (s *stick) add(name string, data []byte) error {
	if s.ctx.Err() != nil {
		return context.Cause(s.ctx)
	}
	if s.count >= medium.MaxFiles {
		return medium.ErrFull
	}
	err := s.medium.Write(name, data)
	if err == nil {
		s.count++
	}
	return err
}

func (s *stick) remove(files ...*file) error {
	for _, f := range files {
		if s.ctx.Err() != nil {
			return context.Cause(s.ctx)
		}
		if err := s.medium.Remove(f.name); err != nil {
			return err
		}
		s.count--
	}
	return nil
}

func (f *file) isDamaged() bool { return errors.Is(f.err, envelope.ErrDamaged) }
