package doctor

import (
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"strings"
	"syscall"
	"testing"

	"github.com/erwik/erwik/internal/lib/cause"
	"github.com/erwik/erwik/storage"
)

func TestAdviceFollowsTheErrorNotItsText(t *testing.T) {
	misleading := errors.New("connection refused: tls: timeout: no such host: is banned")
	dial := func(err error) error { return &net.OpError{Op: "dial", Err: os.NewSyscallError("connect", err)} }
	for want, err := range map[string]error{
		"read its log":        misleading,
		"replace its binary":  cause.Mark(cause.Mark(misleading, cause.ErrLacksCapability), cause.ErrHandshake),
		"but erwik does not":  dial(syscall.ECONNREFUSED),
		"that it is on":       dial(syscall.EHOSTUNREACH),
		"firewalls allow":     cause.Mark(context.DeadlineExceeded, cause.ErrHandshake),
		"does not resolve":    &net.DNSError{IsTimeout: true},
		"network bans":        cause.Mark(cause.Mark(misleading, cause.ErrHandshake), cause.ErrTurnedAway),
		"or a proxy answers":  cause.Mark(misleading, cause.ErrHandshake),
		"has lost its data":   cause.Mark(cause.Mark(misleading, cause.ErrOtherKey), cause.ErrHandshake),
		"with that --token":   cause.Mark(misleading, cause.ErrJoinRefused),
		"on the other node":   cause.Mark(cause.Mark(misleading, cause.ErrJoinRefused), cause.ErrPeerFull),
		"some space here":     storage.ErrDiskFull,
		"without its address": storage.ErrBanned,
		"ask the operators":   cause.Mark(cause.Mark(misleading, cause.ErrJoinRefused), cause.ErrBanned),
	} {
		if got := joinAdvice(fmt.Errorf("join: %w", err)); !strings.Contains(got, want) {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestLowNodeIsNotAskedToRecover(t *testing.T) {
	for _, diskFull := range []bool{false, true} {
		got := recoverAdvice(diskFull)
		if !strings.Contains(got, "erwik network recover") || strings.Contains(got, "on another node") != diskFull {
			t.Errorf("disk full is %v: %q", diskFull, got)
		}
	}
}
