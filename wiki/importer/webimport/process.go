package webimport

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"sync"
	"time"

	"github.com/erwik/erwik/internal/lib/ownprocess"
)

// lookEvery is how often the free space is checked while a child unpacks.
const lookEvery = 20 * time.Millisecond

// runChild runs the importer once, and notes its progress.
func (s *Service) runChild(ctx context.Context, o order) (*report, error) {
	g, err := openGate(&s.cfg, s.current().sender)
	if err != nil {
		return nil, err
	}
	defer g.close()
	o.URL, o.Key, o.Memory = g.url, g.key, s.cfg.Memory

	ctx, cancel := context.WithCancelCause(ctx)
	var watching sync.WaitGroup
	watching.Go(func() { cancel(s.watchLimits(ctx)) })
	defer watching.Wait()
	defer cancel(nil)

	cmd, output, err := s.start(ctx, o)
	if err != nil {
		return nil, err
	}
	last := s.follow(output)
	err = cmd.Wait()
	switch {
	case last.Report != nil:
		return last.Report, nil
	case ctx.Err() != nil:
		return nil, context.Cause(ctx)
	case cmd.ProcessState.ExitCode() == exitMemory:
		return nil, errTooLarge
	case last.IsEmpty:
		return nil, errEmpty
	case last.HasBadNames:
		return nil, errNames
	case last.Error != "":
		return nil, errors.New(last.Error)
	}
	return nil, fmt.Errorf("the importer ended without a report: %v", err)
}

// watchLimits returns why a child must end.
func (s *Service) watchLimits(ctx context.Context) error {
	look, late := time.Tick(lookEvery), time.After(maxRun)
	for s.cfg.Room() > 0 {
		select {
		case <-look:
		case <-late:
			return errTooLarge
		case <-ctx.Done():
			return nil
		}
	}
	return errNoRoom
}

// start gives a new child its order. Its input stays open for as long as it may run.
func (s *Service) start(ctx context.Context, o order) (*exec.Cmd, io.Reader, error) {
	program, err := ownprocess.Program()
	if err != nil {
		return nil, nil, err
	}
	cmd := exec.CommandContext(ctx, program, Argument)
	cmd.Dir = filepath.Join(s.cfg.Dir, sourceFolder)
	temporary := filepath.Join(s.cfg.Dir, temporaryFolder)
	cmd.Env = []string{"PATH=" + os.Getenv("PATH"), "TMPDIR=" + temporary, "TMP=" + temporary}
	input, err := cmd.StdinPipe()
	if err != nil {
		return nil, nil, err
	}
	output, err := cmd.StdoutPipe()
	if err != nil {
		return nil, nil, err
	}
	cmd.Cancel, cmd.WaitDelay = input.Close, time.Second // a kill alone would leave pandoc running
	if err := cmd.Start(); err != nil {
		return nil, nil, err
	}
	_ = json.NewEncoder(input).Encode(o) // it fails only if the child has ended, which Wait reports
	return cmd, output, nil
}

// follow reads the messages of a child, and returns the last one.
func (s *Service) follow(output io.Reader) (last message) {
	for messages := json.NewDecoder(output); ; {
		var m message
		if messages.Decode(&m) != nil {
			return last
		}
		last = m
		s.update(func(now *status) { now.Progress = m.Progress })
	}
}
