package https

import (
	"io"
	"net/http"
	"slices"
	"sync"
	"time"
)

// A client must take writeStep bytes of a response within stallTime.
const (
	writeStep = 16 << 10
	stallTime = 5 * time.Minute
)

// PaceStreams makes deadlines mean the same in HTTP/2 as in HTTP/1, for which handlers are written:
// one that passes between two reads or writes does no harm, and it can be set from any goroutine at any time.
// It also ends a response whose client stops reading that stream, which the connection would not notice.
func PaceStreams(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.ProtoMajor != 2 {
			next.ServeHTTP(w, r)
			return
		}
		control := http.NewResponseController(w)
		s := &stream{ResponseWriter: w, read: deadline{apply: control.SetReadDeadline}}
		s.write = deadline{apply: control.SetWriteDeadline, otherwise: stallTime}
		if r.ContentLength == 0 {
			r.Body = http.NoBody
		} else {
			r.Body = streamBody{r.Body, &s.read}
		}
		defer func() {
			s.read.release()
			s.write.release()
			_ = control.SetWriteDeadline(time.Now().Add(stallTime)) // for the server's last flush
		}()
		next.ServeHTTP(s, r)
	})
}

// deadline is in force only during a read or write. It has its own timer, because each change of net/http's is a
// message to the goroutine of the connection.
type deadline struct {
	otherwise time.Duration // for each operation while at is zero; 0 means no limit

	mu     sync.Mutex
	apply  func(time.Time) error // nil once the handler has returned, when net/http would panic
	at     time.Time
	active bool
	due    time.Time // of the running operation; zero means never
	timer  *time.Timer
}

func (d *deadline) set(at time.Time) { d.change(func() { d.at = at }) }
func (d *deadline) begin()           { d.change(func() { d.active = true }) }
func (d *deadline) end()             { d.change(func() { d.active = false }) }
func (d *deadline) release()         { d.change(func() { d.apply = nil }) }

func (d *deadline) change(edit func()) {
	d.mu.Lock()
	defer d.mu.Unlock()
	edit()
	d.due = d.at
	if !d.active || d.apply == nil {
		d.due = time.Time{}
	} else if d.due.IsZero() && d.otherwise > 0 {
		d.due = time.Now().Add(d.otherwise)
	}
	d.enforce()
}

// enforce ends an operation that is overdue, or else sets the timer. The caller holds mu.
func (d *deadline) enforce() {
	if d.due.IsZero() {
		if d.timer != nil {
			d.timer.Stop()
		}
		return
	}
	switch left := time.Until(d.due); {
	case left <= 0:
		_ = d.apply(d.due) // HTTP/2 streams always have deadlines
	case d.timer == nil:
		d.timer = time.AfterFunc(left, d.expire)
	default:
		d.timer.Reset(left)
	}
}

func (d *deadline) expire() {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.enforce()
}

type stream struct {
	http.ResponseWriter
	read, write deadline
}

func (s *stream) Write(b []byte) (written int, err error) {
	if len(b) == 0 {
		return s.ResponseWriter.Write(b)
	}
	defer s.write.end()
	for step := range slices.Chunk(b, writeStep) {
		s.write.begin()
		n, err := s.ResponseWriter.Write(step)
		if written += n; err != nil {
			return written, err
		}
	}
	return written, nil
}

func (s *stream) FlushError() error {
	s.write.begin()
	defer s.write.end()
	return http.NewResponseController(s.ResponseWriter).Flush()
}

func (s *stream) Flush()                              { _ = s.FlushError() }
func (s *stream) SetReadDeadline(at time.Time) error  { s.read.set(at); return nil }
func (s *stream) SetWriteDeadline(at time.Time) error { s.write.set(at); return nil }
func (s *stream) Unwrap() http.ResponseWriter         { return s.ResponseWriter }

type streamBody struct {
	io.ReadCloser
	deadline *deadline
}

func (b streamBody) Read(p []byte) (int, error) {
	b.deadline.begin()
	defer b.deadline.end()
	return b.ReadCloser.Read(p)
}
