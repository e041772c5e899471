package pandoc

import (
	"bufio"
	"context"
	_ "embed"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
)

//go:embed serve.lua
var serveScript string

// Session converts texts of one format. It starts a process when it needs one, and another only after a text has
// cost the first its life. It is used by one goroutine, which closes it.
type Session struct {
	program *Program
	format  string
	process *process
	cpu     clock
}

// process is a pandoc that runs serve.lua.
type process struct {
	cmd      *exec.Cmd
	script   string
	input    io.WriteCloser
	output   io.ReadCloser
	lines    *bufio.Reader
	messages *capped
}

// NewSession returns a session for a format whose reader opens no files, such as "mediawiki". In older versions of
// pandoc, nothing else would keep it from that.
func (p *Program) NewSession(format string) *Session {
	return &Session{program: p, format: format}
}

// ToHTML converts a text without control characters other than tabs and line feeds. The error is a [*Refusal] if the
// text is at fault, or the time is used up.
type ToHTML func(text string) (string, error)

// Page lets convert turn the parts of one page into HTML. They share the CPU time [Timeout].
func (s *Session) Page(ctx context.Context, convert func(ToHTML)) {
	ctx, stop := withLimit(ctx, s.cpu.read)
	defer stop()
	convert(func(text string) (string, error) { return s.toHTML(ctx, text) })
}

func (s *Session) toHTML(ctx context.Context, text string) (string, error) {
	if s.process == nil {
		if err := s.start(ctx); err != nil {
			return "", err
		}
	}
	text += "\n"
	return s.exchange(ctx, fmt.Sprintf("%s %d\n%s", s.format, len(text), text))
}

// Close ends the process.
func (s *Session) Close() {
	if s.process != nil {
		_ = s.end() // it reports the kill
	}
}

func (s *Session) start(ctx context.Context) (err error) {
	p := &process{}
	if p.script, err = s.program.script(serveScript); err != nil {
		return err
	}
	// The process outlives the call; exchange ends it if a context ends during one.
	args := []string{"--quiet", "--from=commonmark", "--to=html", "--lua-filter", p.script, p.script}
	p.cmd, p.messages = s.program.command(context.WithoutCancel(ctx), args...)
	if p.input, err = p.cmd.StdinPipe(); err != nil {
		return err
	}
	if p.output, err = p.cmd.StdoutPipe(); err != nil {
		return err
	}
	if err := p.cmd.Start(); err != nil {
		return fmt.Errorf("start pandoc: %w", err)
	}
	p.lines = bufio.NewReader(p.output)
	s.process = p
	s.cpu.process.Store(p.cmd.Process)
	if _, err := s.exchange(ctx, ""); err != nil { // it greets
		return fmt.Errorf("start pandoc: %v", err) // no refusal, as no text is at fault
	}
	return nil
}

func (s *Session) exchange(ctx context.Context, request string) (string, error) {
	p := s.process
	disarm := context.AfterFunc(ctx, p.closePipes)
	status, text, err := p.ask(request)
	inTime := disarm()
	if err != nil || !inTime {
		exit := s.end()
		if errors.Is(err, errTooLong) {
			return "", err
		}
		return "", failure(ctx, errors.Join(exit, err), p.messages)
	}
	if status != "ok" {
		return "", &Refusal{Why: "pandoc cannot read it: " + oneLine(lastPart(text))}
	}
	return text, nil
}

// lastPart returns a message of pandoc without the source that some versions put before it.
func lastPart(message string) string {
	if at := strings.LastIndex(message, "unexpected "); at >= 0 {
		message = message[at:]
	}
	message, _, _ = strings.Cut(message, "\n")
	message, _, _ = strings.Cut(message, `\nexpecting`)
	return message
}

func (s *Session) end() error {
	p := s.process
	s.process = nil
	s.cpu.process.Store(nil)
	p.closePipes()
	_ = p.cmd.Process.Kill() // it may have ended
	err := p.cmd.Wait()
	return errors.Join(err, os.RemoveAll(filepath.Dir(p.script)))
}

// closePipes interrupts ask.
func (p *process) closePipes() {
	p.input.Close()
	p.output.Close()
}

func (p *process) ask(request string) (status, text string, err error) {
	if _, err := io.WriteString(p.input, request); err != nil {
		return "", "", err
	}
	header, err := p.lines.ReadSlice('\n')
	if err != nil {
		return "", "", err
	}
	var size uint
	if _, err := fmt.Sscan(string(header), &status, &size); err != nil {
		return "", "", fmt.Errorf("response %.40q: %w", header, err)
	}
	if size > maxOutput {
		return "", "", errTooLong
	}
	body := make([]byte, size)
	_, err = io.ReadFull(p.lines, body)
	return status, strings.ReplaceAll(string(body), "\r", "\n"), err
}
