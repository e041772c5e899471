// Package engine asks the Docker engine which containers exist, why one has ended, and what an image declares.
//
// Containers are not descendants of their node, and outlive it. So only the engine's answer shows that one is gone,
// and an [Owner] finds those of its node by their labels.
package engine

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os/exec"
	"strings"
	"time"

	"github.com/erwik/erwik/services/runtime/child"
)

const (
	// commandTime bounds a command that does some work, such as a pull.
	commandTime = 3 * time.Minute
	// questionTime bounds one that only reads the engine's state.
	questionTime = 30 * time.Second
)

// ErrUnavailable means that a start has found no engine.
var ErrUnavailable = errors.New("the Docker engine is not available")

// IsOutage reports whether err is a failure of the engine, which says nothing about a program.
func IsOutage(err error) bool { return errors.Is(err, ErrUnavailable) || errors.Is(err, ErrInDoubt) }

// Do runs docker with args, and returns what it prints.
func Do(ctx context.Context, args ...string) (string, error) {
	return within(ctx, commandTime, args...)
}

func within(ctx context.Context, limit time.Duration, args ...string) (string, error) {
	ctx, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	var out strings.Builder
	err := Read(ctx, args, func(output io.Reader) error {
		_, err := io.Copy(&out, output)
		return err
	})
	return strings.TrimSpace(out.String()), err
}

// Read runs docker with args, and lends its output to use. Only ctx bounds it.
func Read(ctx context.Context, args []string, use func(output io.Reader) error) error {
	var complaint bytes.Buffer
	cmd := exec.CommandContext(ctx, "docker", args...)
	cmd.Env, cmd.Stderr, cmd.WaitDelay = child.DockerEnv(), &complaint, time.Second
	output, err := cmd.StdoutPipe()
	if err != nil {
		return err
	}
	if err := cmd.Start(); err != nil {
		return err
	}
	useErr := use(output)
	if useErr != nil {
		cmd.Process.Kill()
	}
	io.Copy(io.Discard, output) // such as the padding of an archive
	err = cmd.Wait()
	if err == nil || useErr != nil && complaint.Len() == 0 {
		return useErr
	}
	return fmt.Errorf("docker %s: %w: %.200s", args[0], cmp.Or(context.Cause(ctx), err), bytes.TrimSpace(complaint.Bytes()))
}

// inspect returns the engine's description of each of names, in their order. kind is "image" or "container".
func inspect[T any](ctx context.Context, kind string, names ...string) (all []T, err error) {
	if len(names) == 0 {
		return nil, nil
	}
	text, err := within(ctx, questionTime, append([]string{kind, "inspect", "--"}, names...)...)
	if err != nil {
		return nil, err
	}
	if err := json.Unmarshal([]byte(text), &all); err != nil {
		return nil, fmt.Errorf("docker inspect: %w", err)
	}
	if len(all) != len(names) {
		return nil, fmt.Errorf("docker inspect: got %d descriptions, want %d", len(all), len(names))
	}
	return all, nil
}
