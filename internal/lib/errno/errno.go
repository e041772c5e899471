// Package errno classifies system errors on every platform. Windows has error codes of its own,
// and never returns the POSIX values that package syscall defines for it.
package errno

import (
	"errors"
	"runtime"
	"slices"
	"syscall"
)

// class is a set of error codes with one meaning.
type class struct{ posix, windows []syscall.Errno }

var (
	diskFull = class{
		posix:   []syscall.Errno{syscall.ENOSPC, syscall.EDQUOT},
		windows: []syscall.Errno{39, 112, 1295}, // HANDLE_DISK_FULL, DISK_FULL, DISK_QUOTA_EXCEEDED
	}
	unavailable = class{
		posix: []syscall.Errno{syscall.EROFS, syscall.EMFILE, syscall.ENFILE, syscall.ENOMEM, syscall.EAGAIN},
		// TOO_MANY_OPEN_FILES, NOT_ENOUGH_MEMORY, OUTOFMEMORY, WRITE_PROTECT, SHARING_VIOLATION,
		// LOCK_VIOLATION, NO_SYSTEM_RESOURCES
		windows: []syscall.Errno{4, 8, 14, 19, 32, 33, 1450},
	}
	inUse = class{
		windows: []syscall.Errno{32, 33}, // SHARING_VIOLATION, LOCK_VIOLATION
	}
	unreachable = class{
		posix:   []syscall.Errno{syscall.EHOSTUNREACH, syscall.ENETUNREACH, syscall.ETIMEDOUT},
		windows: []syscall.Errno{10051, 10060, 10065}, // WSAENETUNREACH, WSAETIMEDOUT, WSAEHOSTUNREACH
	}
	refused = class{
		posix:   []syscall.Errno{syscall.ECONNREFUSED},
		windows: []syscall.Errno{1225, 10061}, // CONNECTION_REFUSED, WSAECONNREFUSED
	}
)

func (c class) contains(goos string, err error) bool {
	is := func(code syscall.Errno) bool { return errors.Is(err, code) }
	return slices.ContainsFunc(c.posix, is) || goos == "windows" && slices.ContainsFunc(c.windows, is)
}

// IsDiskFull reports whether a disk or a quota is exhausted.
func IsDiskFull(err error) bool { return diskFull.contains(runtime.GOOS, err) }

// IsUnavailable reports whether a file is locked or read-only, or memory or descriptors ran out.
func IsUnavailable(err error) bool { return unavailable.contains(runtime.GOOS, err) }

// IsInUse reports whether Windows refuses a file because a program has it open.
func IsInUse(err error) bool { return inUse.contains(runtime.GOOS, err) }

// IsRefused reports whether nothing listens at an address.
func IsRefused(err error) bool { return refused.contains(runtime.GOOS, err) }

// IsUnreachable reports whether no answer comes from a machine.
func IsUnreachable(err error) bool { return unreachable.contains(runtime.GOOS, err) }
