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

func copyAccessList(from, to *os.File, sameGroup bool) (copied bool, err error) {
	names, err := attributesOf(from)
	if err != nil {
		return false, err
	}
	if !slices.Contains(names, accessList) {
		return false, removeAccessList(to) // the directory's default would add readers
	}
	list, err := readAttribute(from, accessList)
	if err != nil {
		return false, os.NewSyscallError("read the access list", err)
	}
	if !sameGroup {
		narrowGroup(list)
	}
	err = unix.Fsetxattr(int(to.Fd()), accessList, list, 0)
	return err == nil, os.NewSyscallError("set the access list", err)
}

func removeAccessList(file *os.File) error {
	names, err := attributesOf(file)
	if slices.Contains(names, accessList) {
		return os.NewSyscallError("remove the inherited access list", unix.Fremovexattr(int(file.Fd()), accessList))
	}
	return err
}

// narrowGroup leaves the file's group and the others only the rights that they and all named groups have.
func narrowGroup(list []byte) {
	const (
		header, entry, rights      = 4, 8, 2                // two sizes, and an offset in an entry
		owner, user, group, others = 0x01, 0x02, 0x04, 0x20 // the tags that begin entries
	)
	common := byte(0o7)
	for i := header; i+entry <= len(list); i += entry {
		if list[i] != owner && list[i] != user {
			common &= list[i+rights]
		}
	}
	for i := header; i+entry <= len(list); i += entry {
		if list[i] == group || list[i] == others {
			list[i+rights] = common
		}
	}
}

func attributesOf(file *os.File) ([]string, error) {
	list, err := readSized(func(into []byte) (int, error) { return unix.Flistxattr(int(file.Fd()), into) })
	if err != nil && !errors.Is(err, errors.ErrUnsupported) {
		return nil, fmt.Errorf("list attributes: %w", err)
	}
	return strings.FieldsFunc(string(list), func(r rune) bool { return r == 0 }), nil
}

func copyAttribute(from, to *os.File, name string) error {
	value, err := readAttribute(from, name)
	if err == nil {
		err = unix.Fsetxattr(int(to.Fd()), name, value, 0)
	}
	if err != nil {
		return fmt.Errorf("attribute %s: %w", name, err)
	}
	return nil
}

func readAttribute(from *os.File, name string) ([]byte, error) {
	return readSized(func(into []byte) (int, error) { return unix.Fgetxattr(int(from.Fd()), name, into) })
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
