//go:build linux || darwin

package filesys

import (
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"

	"golang.org/x/sys/unix"
)

const (
	// accessList is the attribute in which Linux keeps that of a file.
	accessList = "system.posix_acl_access"
	// maxAttribute bounds a value, and the list of names, in bytes. It is the limit of Linux.
	maxAttribute = 64 << 10
)

// copyExtended copies the extended attributes other than the access list.
func copyExtended(from, to *os.File) error {
	names, err := attributesOf(from)
	for _, name := range names {
		switch name {
		case accessList:
		case "security.capability", "security.ima", "security.evm": // they trust the old content
		default:
			err = errors.Join(err, copyAttribute(from, to, name))
		}
	}
	return err
}

func copyAccessList(from, to *os.File) error {
	names, err := attributesOf(from)
	if err != nil {
		return err
	}
	if slices.Contains(names, accessList) {
		return copyAttribute(from, to, accessList)
	}
	inherited, err := attributesOf(to)
	if slices.Contains(inherited, accessList) { // the directory's default would add readers
		return os.NewSyscallError("remove the inherited access list", unix.Fremovexattr(int(to.Fd()), accessList))
	}
	return err
}

func attributesOf(file *os.File) ([]string, error) {
	list, err := readSized(func(into []byte) (int, error) { return unix.Flistxattr(int(file.Fd()), into) })
	if err != nil && !errors.Is(err, errors.ErrUnsupported) {
		return nil, fmt.Errorf("list attributes: %w", err)
	}
	return strings.FieldsFunc(string(list), func(r rune) bool { return r == 0 }), nil
}

func copyAttribute(from, to *os.File, name string) error {
	value, err := readSized(func(into []byte) (int, error) { return unix.Fgetxattr(int(from.Fd()), name, into) })
	if err == nil {
		err = unix.Fsetxattr(int(to.Fd()), name, value, 0)
	}
	if err != nil {
		return fmt.Errorf("attribute %s: %w", name, err)
	}
	return nil
}

// readSized makes a system call that tells the size of its result if it gets no buffer.
func readSized(call func(into []byte) (int, error)) ([]byte, error) {
	size, err := call(nil)
	if err != nil || size == 0 {
		return nil, err
	}
	if size > maxAttribute {
		return nil, unix.E2BIG
	}
	result := make([]byte, size)
	size, err = call(result)
	if err != nil {
		return nil, err
	}
	return result[:size], nil
}
