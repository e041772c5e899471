// Package pandoc runs the program of that name, which converts other markup to HTML.
//
// Every process has limits on memory and CPU time, an empty environment and an empty folder of its own, and ends
// with the context of the call. A [Session] converts any number of texts in one process.
package pandoc

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"time"

	"github.com/erwik/erwik/internal/lib/lazyregexp"
)

const (
	// maxMemory bounds the heap of one process, in bytes.
	maxMemory = 1 << 30
	// maxOutput bounds the HTML of one text, in bytes.
	maxOutput = 4 << 20
	// maxMessage is how much of an error message is kept, in bytes.
	maxMessage = 300
)

const advice = `install pandoc 2.17 or later, for example with "apt install pandoc" or from https://pandoc.org/installing.html`

// ErrMissing means that PATH has no pandoc that is recent enough.
var ErrMissing = errors.New("the conversion needs the program pandoc")

// Refusal is the error for a text that pandoc cannot convert. It can still convert others.
type Refusal struct {
	Why  string
	Slow bool // it ran out of time
}

// Error returns the reason.
func (r *Refusal) Error() string { return r.Why }

// Program is an installed pandoc. It is safe for concurrent use.
type Program struct {
	// Memory, unless it is 0, replaces maxMemory. Set it before the first conversion.
	Memory int64

	path string
	dir  string // in which it runs
}

// Find looks for pandoc on PATH. The caller closes the program.
func Find(ctx context.Context) (*Program, error) {
	path, err := exec.LookPath("pandoc")
	if err != nil {
		return nil, fmt.Errorf("%w, which is not on PATH; %s", ErrMissing, advice)
	}
	dir, err := os.MkdirTemp("", "erwik-pandoc-")
	if err != nil {
		return nil, err
	}
	p := &Program{path: path, dir: dir}
	if err := p.checkVersion(ctx); err != nil {
		return nil, errors.Join(err, p.Close())
	}
	return p, nil
}

// Close removes the program's folder, once its sessions are closed.
func (p *Program) Close() error { return os.RemoveAll(p.dir) }

var versionLine = lazyregexp.New(`^\S+ ((\d+)\.(\d+)\S*)`)

func (p *Program) checkVersion(ctx context.Context) error {
	output, err := p.run(ctx, nil, "--version")
	if ctx.Err() != nil {
		return ctx.Err()
	}
	if err != nil {
		return fmt.Errorf("%w, but %s does not work: %v; %s", ErrMissing, p.path, err, advice)
	}
	version := versionLine.FindStringSubmatch(output)
	if version == nil {
		return fmt.Errorf("%w, but %s names no version; %s", ErrMissing, p.path, advice)
	}
	major, _ := strconv.Atoi(version[2])
	minor, _ := strconv.Atoi(version[3])
	if major < 2 || major == 2 && minor < 17 {
		return fmt.Errorf("%w, but %s has version %s; %s", ErrMissing, p.path, version[1], advice)
	}
	return nil
}

// command prepares a process, whose messages go to the returned buffer.
func (p *Program) command(ctx context.Context, args ...string) (*exec.Cmd, *capped) {
	limits := []string{"+RTS", "-M" + strconv.FormatInt(cmp.Or(p.Memory, maxMemory), 10), "-RTS", "--sandbox", "--data-dir", p.dir}
	cmd := exec.CommandContext(ctx, p.path, append(limits, args...)...)
	messages := &capped{room: maxMessage}
	cmd.Dir = p.dir
	cmd.Env = []string{"HOME=" + p.dir, "PATH=" + os.Getenv("PATH")} // PATH is for a script that wraps pandoc
	cmd.Stderr = messages
	cmd.WaitDelay = time.Second
	return cmd, messages
}

// script writes a Lua program to a new file, and returns its path.
func (p *Program) script(source string) (string, error) {
	dir, err := os.MkdirTemp(p.dir, "")
	if err != nil {
		return "", err
	}
	path := filepath.Join(dir, "script.lua")
	return path, os.WriteFile(path, []byte(source), 0o600)
}

// Convert returns the HTML of a document, after a Lua filter has changed it. The error is a [*Refusal] if the
// document is at fault, or needs more CPU time than [Timeout].
func (p *Program) Convert(ctx context.Context, document io.Reader, filter string, args ...string) (string, error) {
	path, err := p.script(filter)
	if err != nil {
		return "", err
	}
	defer os.RemoveAll(filepath.Dir(path))
	return p.run(ctx, document, append([]string{"--quiet", "--to=html", "--lua-filter", path}, args...)...)
}

func (p *Program) run(ctx context.Context, input io.Reader, args ...string) (string, error) {
	var cpu clock
	ctx, stop := withLimit(ctx, cpu.read)
	defer stop()
	cmd, messages := p.command(ctx, args...)
	output := &capped{room: maxOutput}
	cmd.Stdin, cmd.Stdout = input, output
	if err := cmd.Start(); err != nil {
		return "", failure(ctx, err, messages)
	}
	cpu.process.Store(cmd.Process)
	if err := cmd.Wait(); err != nil {
		return "", failure(ctx, err, messages)
	}
	if output.overflow {
		return "", errTooLong
	}
	return output.text.String(), nil
}

var errTooLong = &Refusal{Why: "the converted text is too long"}

// failure explains why a process has ended.
func failure(ctx context.Context, err error, messages *capped) error {
	_, exited := errors.AsType[*exec.ExitError](err)
	switch {
	case errors.Is(context.Cause(ctx), context.DeadlineExceeded):
		return &Refusal{Why: "pandoc took too long", Slow: true}
	case ctx.Err() != nil:
		return ctx.Err()
	case exited:
		return &Refusal{Why: oneLine(fmt.Sprintf("pandoc ended with %v: %s", err, messages.text.String()))}
	}
	return fmt.Errorf("run pandoc: %w", err)
}

func oneLine(message string) string {
	message = message[:min(len(message), maxMessage)]
	return strings.Join(strings.Fields(strings.ToValidUTF8(message, "")), " ")
}

// capped keeps the beginning of what is written to it.
type capped struct {
	text     bytes.Buffer
	room     int
	overflow bool
}

func (c *capped) Write(b []byte) (int, error) {
	n := min(len(b), c.room)
	c.text.Write(b[:n])
	c.room -= n
	c.overflow = c.overflow || n < len(b)
	return len(b), nil
}
