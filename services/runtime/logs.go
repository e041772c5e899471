package runtime

import (
	"bytes"
	"context"
	"fmt"
	"maps"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"
	"unicode"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/rpc"
)

// gatherTime bounds the wait for the lines of another node.
const gatherTime = 10 * time.Second

// logs holds the last lines of each service on this node, in memory. The times of a service's lines increase strictly.
type logs struct {
	copy *logCopy

	mu    sync.Mutex
	lines map[string][]api.LogLine
}

// add takes a line of no instance, such as one of a build.
func (l *logs) add(service, version, text string) { l.addFrom(service, version, "", text) }

func (l *logs) addFrom(service, version, instance, text string) {
	l.copy.write(service, version, instance, text)
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.lines == nil {
		l.lines = make(map[string][]api.LogLine)
	}
	lines, now := l.lines[service], time.Now().UTC()
	if lines == nil && len(l.lines) >= maxDeployments {
		delete(l.lines, slices.MinFunc(slices.Collect(maps.Keys(l.lines)), func(a, b string) int {
			return lastTime(l.lines[a]).Compare(lastTime(l.lines[b]))
		}))
	}
	if lines != nil && !now.After(lastTime(lines)) {
		now = lastTime(lines).Add(1)
	}
	l.lines[service] = append(lines[max(0, len(lines)+1-maxLogLines):], api.LogLine{Time: now, Version: version, Text: text})
}

func lastTime(lines []api.LogLine) time.Time { return lines[len(lines)-1].Time }

// after returns the lines after a time in Unix nanoseconds.
func (l *logs) after(service string, after int64) []api.LogLine {
	l.mu.Lock()
	defer l.mu.Unlock()
	return slices.DeleteFunc(slices.Clone(l.lines[service]), func(line api.LogLine) bool { return line.Time.UnixNano() <= after })
}

// gatherLogs merges the lines of all hosts. The cursor has a time for each of them, so their clocks need not agree.
func (r *Runtime) gatherLogs(ctx context.Context, service string, cursor url.Values) api.Logs {
	ctx, cancel := context.WithTimeout(ctx, gatherTime)
	defer cancel()
	hosts := slices.Collect(maps.Values(r.hosts()))
	type gathered struct {
		reply
		err error
	}
	replies := rpc.AskAll(hosts, func(h *hostView) gathered {
		after, _ := strconv.ParseInt(cursor.Get(h.id.Short()), 10, 64)
		a, err := r.ask(ctx, h.id, request{Op: opLogs, Service: service, After: after}, nil)
		return gathered{a, err}
	})
	all := api.Logs{Items: []api.LogLine{}}
	for n, h := range hosts {
		if replies[n].err != nil {
			all.Unreached = append(all.Unreached, h.name)
		}
		for _, line := range replies[n].Lines {
			line.Node = h.name
			all.Items = append(all.Items, line)
			cursor.Set(h.id.Short(), strconv.FormatInt(line.Time.UnixNano(), 10))
		}
	}
	slices.SortStableFunc(all.Items, func(a, b api.LogLine) int { return a.Time.Compare(b.Time) })
	all.Next = cursor.Encode()
	return all
}

// lineWriter splits output into printable lines, and drops what exceeds their length or rate, or tells of
// a health check.
type lineWriter struct {
	mu        sync.Mutex
	emit      func(text string)
	line      []byte
	second    time.Time
	count     int // of lines in this second
	total     int // of bytes
	exhausted bool
	check     checkLine
}

func newLineWriter(emit func(text string)) *lineWriter { return &lineWriter{emit: emit} }

// floodPause lets the output of a flood pile up in its pipe, so that dropping it takes little of the node's time.
const floodPause = 2 * time.Millisecond

func (w *lineWriter) Write(p []byte) (int, error) {
	if w.split(p) {
		<-time.After(floodPause)
	}
	return len(p), nil
}

func (w *lineWriter) split(p []byte) (flood bool) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if time.Since(w.second) >= time.Second {
		w.second, w.count = time.Now(), 0
	}
	w.total += len(p)
	for part := range bytes.Lines(p) {
		w.line = append(w.line, part[:min(len(part), maxLogLine+1-len(w.line))]...)
		if part[len(part)-1] == '\n' {
			w.flush()
		}
	}
	return w.count > maxLogRate || len(w.line) > maxLogLine
}

func (w *lineWriter) flush() {
	if cause, fatal := bytes.CutPrefix(w.line, []byte("fatal error: ")); fatal && bytes.Contains(cause, []byte(" memory")) {
		w.exhausted = true
	}
	if w.count++; w.count <= maxLogRate {
		if text := string(bytes.TrimRight(w.line, "\r\n")); !w.check.take(text) {
			w.emit(clip(text, maxLogLine))
		}
	} else if w.count == maxLogRate+1 {
		w.emit(fmt.Sprintf("erwik: more than %d lines in a second; the rest is dropped", maxLogRate))
	}
	w.line = w.line[:0]
}

// Close emits an unfinished line.
func (w *lineWriter) Close() {
	w.mu.Lock()
	defer w.mu.Unlock()
	if len(w.line) > 0 {
		w.flush()
	}
}

// note adds a line of erwik's own, which is never dropped.
func (w *lineWriter) note(format string, args ...any) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.emit(clip("erwik: "+fmt.Sprintf(format, args...), maxLogLine))
}

func (w *lineWriter) written() int {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.total
}

// outOfMemory reports whether a Go runtime has said so. Its exit status does not tell.
func (w *lineWriter) outOfMemory() bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.exhausted
}

// clip shortens a text, and replaces what a terminal would interpret.
func clip(text string, size int) string {
	if len(text) > size {
		text = text[:size] + "…"
	}
	return strings.Map(func(r rune) rune {
		if r != '\t' && unicode.IsControl(r) {
			return ' '
		}
		return r
	}, strings.ToValidUTF8(text, "?"))
}
