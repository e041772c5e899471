package extract

import (
	"bytes"
	"context"
	"errors"
	"math"
	"os"
	"os/exec"
	"strings"
	"testing"
	"testing/fstest"
	"time"

	"github.com/erwik/erwik/internal/lib/doctext"
	"github.com/erwik/erwik/internal/lib/timing"
)

func TestMain(m *testing.M) {
	if len(os.Args) == 2 && os.Args[1] == Argument {
		os.Exit(Main())
	}
	os.Exit(m.Run())
}

func newReader(t *testing.T) *Reader {
	r := New(Config{CodeDir: t.TempDir(), Memory: MinMemoryForPDFs})
	r.idleTime = time.Hour
	t.Cleanup(func() { r.Close() })
	return r
}

func extractString(t *testing.T, r *Reader, format doctext.Format, content string) (doctext.Text, error) {
	return r.Extract(t.Context(), format, strings.NewReader(content), int64(len(content)))
}

func mustWork(t *testing.T, r *Reader) {
	t.Helper()
	if got, err := extractString(t, r, doctext.Plain, "snow"); err != nil || got.Parts[0] != "snow" {
		t.Fatalf("got %q, %v, want snow", got.Parts, err)
	}
}

// endless is a file of letters that calls itself before each read.
type endless func() error

func (before endless) ReadAt(p []byte, _ int64) (int, error) {
	if err := before(); err != nil {
		return 0, err
	}
	return copy(p, bytes.Repeat([]byte("a"), len(p))), nil
}

func TestHugeFileIsReadInPart(t *testing.T) {
	read := 0
	file := endless(func() error {
		read += blockSize
		return nil
	})
	got, err := newReader(t).Extract(t.Context(), doctext.Plain, file, 5<<30)
	if err != nil || !got.Truncated || len(got.Parts[0]) > doctext.MaxText || read > 2*doctext.MaxText {
		t.Errorf("got truncated %v, %v after %d bytes; want the truncated beginning", got.Truncated, err, read)
	}
}

func TestErrorOfFilePassesThrough(t *testing.T) {
	r := newReader(t)
	mustWork(t, r)
	first := r.child
	want := errors.New("a chunk is missing")
	for _, format := range []doctext.Format{doctext.Plain, doctext.Word} {
		if _, got := r.Extract(t.Context(), format, endless(func() error { return want }), 100); got != want {
			t.Errorf("%s: got %v, want %v", format, got, want)
		}
	}
	mustWork(t, r)
	if r.child != first {
		t.Error("got a second child, want one for all files")
	}
}

func TestReaderOutlivesLimits(t *testing.T) {
	r := newReader(t)
	usual := r.reading
	for want, tight := range map[error]limits{doctext.Time: {0, maxReadMemory}, doctext.Memory: {maxReadTime, 1}} {
		r.reading = tight
		if _, got := extractString(t, r, doctext.Plain, "snow"); got != want {
			t.Errorf("got %v, want %v", got, want)
		}
		r.reading = usual
		mustWork(t, r)
	}
}

func TestFailedCompilationIsNotRepeatedAtOnce(t *testing.T) {
	r := newReader(t)
	for _, r.compiling.time = range []time.Duration{0, maxCompileTime} {
		if _, got := extractString(t, r, doctext.PDF, "%PDF"); got != doctext.Time {
			t.Errorf("got %v, want %v", got, doctext.Time)
		}
	}
	mustWork(t, r)
}

func TestCancelAndClose(t *testing.T) {
	r := newReader(t)
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	file := endless(func() error {
		cancel()
		return nil
	})
	if _, got := r.Extract(ctx, doctext.Plain, file, 100); got != context.Canceled {
		t.Errorf("got %v, want %v", got, context.Canceled)
	}
	mustWork(t, r)
	r.Close()
	if _, got := extractString(t, r, doctext.Plain, "snow"); got != errClosed || r.child != nil {
		t.Errorf("got %v, want %v and no child", got, errClosed)
	}
}

func TestChildIsReplacedAndEndsWhenIdle(t *testing.T) {
	r := newReader(t)
	mustWork(t, r)
	r.child.stop()
	r.idleTime = 0
	mustWork(t, r)
	timing.Until(t, "the child ends", func() bool {
		r.turn <- struct{}{}
		defer func() { <-r.turn }()
		return r.child == nil
	})
}

func TestChildEndsWithItsInput(t *testing.T) {
	if output, err := exec.Command(os.Args[0], Argument).Output(); err != nil || len(output) > 0 {
		t.Errorf("got %q, %v, want a silent end", output, err)
	}
}

func TestProgramWithoutEntryBlamesNoDocument(t *testing.T) {
	r := newReader(t)
	r.argument = Argument + "-unknown"
	_, err := extractString(t, r, doctext.Plain, "snow")
	if _, isFailure := errors.AsType[doctext.Failure](err); err == nil || isFailure {
		t.Errorf("got %v, want an error that is no failure of the document", err)
	}
}

func TestSmallMachineLeavesOutPDFs(t *testing.T) {
	r := newReader(t)
	r.cfg.Memory--
	if _, got := extractString(t, r, doctext.PDF, "%PDF"); got != doctext.PDFsLeftOut {
		t.Errorf("got %v, want %v", got, doctext.PDFsLeftOut)
	}
	mustWork(t, r)
}

func TestMachineMemory(t *testing.T) {
	root := fstest.MapFS{}
	for _, added := range []struct {
		file, text string
		want       int64
	}{
		{"proc/self/cgroup", "4:memory:/docker/1\n0::/a/b\n", math.MaxInt64},
		{"proc/meminfo", "MemTotal:     8388608 kB\n", 8 << 30},
		{"sys/fs/cgroup/a/b/memory.max", "max\n", 8 << 30},
		{"sys/fs/cgroup/a/memory.max", "2000\n", 2000},
		{"sys/fs/cgroup/memory/memory.limit_in_bytes", "1000\n", 1000},
	} {
		root[added.file] = &fstest.MapFile{Data: []byte(added.text)}
		if got := machineMemory(root); got != added.want {
			t.Errorf("with %s: got %d, want %d", added.file, got, added.want)
		}
	}
}
