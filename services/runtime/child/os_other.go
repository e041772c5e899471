//go:build !linux

package child

import (
	"context"
	"errors"
	"os"
	"syscall"
)

// Other systems have no limits and no confinement. The files for Linux document these functions.

const Continue, ChildEnded = syscall.Signal(0), syscall.Signal(0) // no signal

func attributes(bool) *syscall.SysProcAttr                  { return nil }
func KillGroup(leader *os.Process)                          { leader.Kill() }
func (p *Process) Memory() int64                            { return 0 }
func (p *Process) Exceeds(int64) bool                       { return false }
func (p *Process) Ports() []int                             { return nil }
func LimitData(int64) error                                 { return nil }
func LimitFiles(int64) error                                { return nil }
func CanConfine() bool                                      { return false }
func (c *Confinement) Apply() error                         { return errors.New("builds need Linux") }
func Adopt() error                                          { return nil }
func Children() []int                                       { return nil }
func SignalDescendants(map[int]bool, ...syscall.Signal) int { return 0 }
func Reap(func(int) bool)                                   {}
func (p *Process) Pause(context.Context) error              { return errors.New("that needs Linux") }
func (p *Process) Resume()                                  {}
func Lock(context.Context, string) (*os.File, error)        { return nil, errors.New("volumes need Linux") }
