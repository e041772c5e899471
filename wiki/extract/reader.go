// Package extract reads the text of documents in a child process, so that no
// document can crash the node or use up its memory.
//
// The child is this program, whose main must hand [Argument] to [Main]. It starts
// with the first document, and ends when it is idle or its parent is gone. It asks
// the parent for the ranges of a file that it needs, and writes no content to disk.
package extract

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"time"

	"github.com/erwik/erwik/internal/lib/doctext"
)

const (
	maxReadTime    = 2 * time.Minute
	maxReadMemory  = 256 << 20
	maxCompileTime = 10 * time.Minute
	// maxCompileMemory bounds Go's memory while PDFium is compiled.
	maxCompileMemory = 384 << 20
	// compilePause follows a failed compilation, or each PDF would pay for another.
	compilePause = time.Hour
	// maxIdle is how long a child waits for another document.
	maxIdle = 10 * time.Second
	// codeRoom is the spare room that it takes to store compiled code.
	codeRoom = 64 << 20

	// MinMemoryForPDFs is what a machine needs to compile PDFium beside a node.
	MinMemoryForPDFs = 640 << 20
)

var errClosed = errors.New("the reader of documents is closed")

// Config describes the surroundings of a [Reader]. All fields are optional.
type Config struct {
	// CodeDir is where the compiled code of PDFium is kept, in a folder "pdfium"
	// that no other reader uses. If it is empty, each child compiles again.
	CodeDir string
	// Spare returns the bytes that background work may write to CodeDir.
	Spare func() int64
	// Memory is the bytes that node and child have together. If it is 0, the
	// reader asks the machine and its container.
	Memory int64
}

// limits bound one task of the child.
type limits struct {
	time   time.Duration
	memory int64
}

// Reader reads documents, one at a time. Its methods may be called concurrently.
type Reader struct {
	cfg                Config
	argument           string
	reading, compiling limits
	idleTime           time.Duration
	life               context.Context // Close ends it
	end                context.CancelFunc

	turn         chan struct{} // whoever has filled it owns the fields below
	child        *process      // nil if none runs
	idle         *time.Timer   // ends the child
	compileErr   error         // of the last compilation
	compileAgain time.Time     // until when compileErr stands
}

// New returns a reader. It starts nothing, and writes nothing.
func New(cfg Config) *Reader {
	if cfg.Memory == 0 {
		cfg.Memory = machineMemory(os.DirFS("/"))
	}
	r := &Reader{
		cfg:       cfg,
		argument:  Argument,
		reading:   limits{maxReadTime, maxReadMemory},
		compiling: limits{maxCompileTime, maxCompileMemory},
		idleTime:  maxIdle,
		turn:      make(chan struct{}, 1),
	}
	r.life, r.end = context.WithCancel(context.Background())
	return r
}

// LeavesOutPDFs reports whether the memory is below [MinMemoryForPDFs].
func (r *Reader) LeavesOutPDFs() bool { return r.cfg.Memory < MinMemoryForPDFs }

// Extract returns the text of file, which has size bytes. Package doctext
// describes its errors. It reads file on the caller's goroutine, so a read
// that blocks must end with ctx.
func (r *Reader) Extract(ctx context.Context, format doctext.Format, file io.ReaderAt, size int64) (doctext.Text, error) {
	if format == doctext.PDF && r.LeavesOutPDFs() {
		return doctext.Text{}, doctext.PDFsLeftOut
	}
	if size <= 0 {
		return doctext.Text{}, doctext.NoText
	}
	select {
	case r.turn <- struct{}{}:
	case <-ctx.Done():
		return doctext.Text{}, ctx.Err()
	}
	defer r.endTurn()
	if err := r.ensureChild(ctx); err != nil {
		return doctext.Text{}, err
	}
	if format == doctext.PDF {
		if err := r.ensurePDFium(ctx); err != nil {
			return doctext.Text{}, err
		}
	}
	return r.ask(ctx, order{Task: taskRead, Format: format, Size: size}, r.reading, file)
}

// Close interrupts the document that is being read, and waits for the child's end.
func (r *Reader) Close() error {
	r.end()
	r.turn <- struct{}{}
	defer r.endTurn()
	r.stopChild()
	return nil
}

// endTurn lets the next caller in, and starts the child's idle time anew.
func (r *Reader) endTurn() {
	if r.idle != nil {
		r.idle.Stop()
	}
	if r.child != nil {
		r.idle = time.AfterFunc(r.idleTime, func() {
			r.turn <- struct{}{}
			defer r.endTurn()
			r.stopChild()
		})
	}
	<-r.turn
}

func (r *Reader) stopChild() {
	if r.child != nil {
		r.child.stop()
		r.child = nil
	}
}

// interrupted returns an error if ctx has ended or the reader is closed.
func (r *Reader) interrupted(ctx context.Context) error {
	if ctx.Err() == nil && r.life.Err() != nil {
		return errClosed
	}
	return ctx.Err()
}

// ensureChild leaves a child that has just answered, so that a document is not
// blamed for one that died earlier or cannot start.
func (r *Reader) ensureChild(ctx context.Context) error {
	if r.child != nil && r.greet(ctx) {
		return nil
	}
	if err := r.interrupted(ctx); err != nil {
		return err
	}
	child, err := startProcess(r.life, r.argument)
	if err != nil {
		return fmt.Errorf("start the reader of documents: %w", err)
	}
	r.child = child
	if r.greet(ctx) {
		return nil
	}
	return cmp.Or(r.interrupted(ctx), fmt.Errorf("the reader of documents ended at its start: %v", child.cmd.ProcessState))
}

// greet reports whether the child answers, and stops it if not.
func (r *Reader) greet(ctx context.Context) bool {
	_, err := r.ask(ctx, order{Task: taskGreet}, limits{maxReadTime, maxReadMemory}, nil)
	return err == nil
}

// ensurePDFium has the child load or compile PDFium, unless it has done so.
func (r *Reader) ensurePDFium(ctx context.Context) error {
	if r.child.hasPDFium {
		return nil
	}
	if time.Now().Before(r.compileAgain) {
		return r.compileErr
	}
	hasRoom := r.cfg.Spare == nil || r.cfg.Spare() >= codeRoom
	_, err := r.ask(ctx, order{Task: taskCompile, CodeDir: r.cfg.CodeDir, HasRoom: hasRoom}, r.compiling, nil)
	if err == nil {
		r.child.hasPDFium = true
	} else if r.interrupted(ctx) == nil {
		r.compileErr = err
		r.compileAgain = time.Now().Add(compilePause)
	}
	return err
}

// ask has the child carry out o within the limits, and serves it ranges of file.
// A child that does not reach its result is stopped.
func (r *Reader) ask(ctx context.Context, o order, within limits, file io.ReaderAt) (doctext.Text, error) {
	limited, cancel := context.WithTimeout(ctx, within.time)
	defer cancel()
	spare := context.AfterFunc(limited, r.child.kill)
	o.Memory = within.memory
	result, err := r.child.exchange(o, file)
	if spare() && !errors.Is(err, errChildEnded) {
		if err != nil {
			return doctext.Text{}, err
		}
		return result.Text, result.err()
	}
	r.stopChild()
	if err := r.interrupted(ctx); err != nil {
		return doctext.Text{}, err
	}
	if limited.Err() != nil {
		return doctext.Text{}, doctext.Time
	}
	// The child survives panics. So it has met its own limit, or that of the system.
	return doctext.Text{}, doctext.Memory
}
